package io.cyxcloud.s3.iam;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.audit.AuditEvent;
import io.cyxcloud.events.audit.AuditedCall;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.AuditLog;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Records the change that one IAM request makes. Not thread-safe. */
final class IamAudit {
    private static final Pattern READS = Pattern.compile("(Get|List).*");
    private static final Pattern SECRET = Pattern.compile(".*(Password|Secret).*");

    private final AuditLog log;
    private final IamForm form;
    private final AuditedCall call;
    private AuditEvent.@Nullable ChangeStarted started;

    IamAudit(
            AuditLog log,
            String service,
            IamForm form,
            Credential caller,
            Peer peer,
            String requestId) {
        this.log = log;
        this.form = form;
        String action = form.required("Action");
        this.call =
                new AuditedCall(
                        requestId,
                        caller.name(),
                        caller.arn(),
                        caller.accessKey(),
                        "access-key",
                        peer.address(),
                        action,
                        service + ":" + action);
    }

    /** Runs the request, and records its outcome if it began a change or was denied one. */
    void around(Runnable request) {
        try {
            request.run();
            end(200, "");
        } catch (RuntimeException e) {
            IamError error = e instanceof IamException rejected ? rejected.error() : null;
            if (started == null
                    && error == IamError.ACCESS_DENIED
                    && !READS.matcher(call.operation()).matches()) {
                log.denied(call);
            }
            end(error == null ? 500 : error.status(), String.valueOf(e.getMessage()));
            throw e;
        }
    }

    /** Records the request before its first command, or rejects it with ServiceUnavailable. */
    void begin() {
        if (started != null) {
            return;
        }
        ObjectNode request = Json.MAPPER.createObjectNode();
        for (Query.Parameter parameter : form.parameters().parameters()) {
            request.put(
                    parameter.name(),
                    SECRET.matcher(parameter.name()).matches() ? "(secret)" : parameter.value());
        }
        try {
            started = log.started(call, request.remove(List.of("Action", "Version")).toString());
        } catch (LogUnavailableException e) {
            throw S3Error.SERVICE_UNAVAILABLE.failure(
                    "Nothing was changed, because the audit log is unavailable. Please try again.");
        }
    }

    private void end(int status, String error) {
        if (started != null) {
            log.finished(started, status, error);
        }
    }
}
