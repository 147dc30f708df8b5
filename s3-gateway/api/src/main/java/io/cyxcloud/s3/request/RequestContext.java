package io.cyxcloud.s3.request;

import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.s3.auth.core.AccessKeyLimiter;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.SigningMethod;
import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.ErrorDetails;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects facts about a request for reporting when it ends, whether or not it succeeds. A value is
 * null if the request was rejected before the value was known. Not thread-safe.
 */
public final class RequestContext {
    private final String requestId;
    private final AtomicInteger policyEvaluations = new AtomicInteger();
    private final Consumer<Map<String, String>> keepAlive;
    private Map<String, String> corsHeaders = Map.of();
    private @Nullable Operation operation;
    private @Nullable Resource resource;
    private @Nullable RequestHead head;
    private @Nullable Credential sender;
    private @Nullable Runnable end;
    private int signatureVersion;
    private String denial = "";
    private String otherOperation = "";

    /** Creates the context of a request that needs no keep-alive bytes. */
    public RequestContext(String requestId) {
        this(requestId, _ -> {});
    }

    /**
     * Creates the context of a client's request.
     *
     * @param keepAlive implements {@link #keepAlive}
     */
    public RequestContext(String requestId, Consumer<Map<String, String>> keepAlive) {
        this.requestId = requestId;
        this.keepAlive = keepAlive;
    }

    /**
     * Announces that the rest of the operation may take long. If it does, the client receives
     * status 200 and whitespace meanwhile, and any error in the body. Call it after the request is
     * validated and its body is read.
     *
     * @param headers the reply's headers, as far as they are known. Others become trailers, which
     *     most clients ignore.
     */
    public void keepAlive(Map<String, String> headers) {
        Map<String, String> all = new TreeMap<>(headers);
        all.putAll(corsHeaders);
        keepAlive.accept(all);
    }

    /** Records the CORS headers that any response to this request has. */
    public void setCorsHeaders(Map<String, String> headers) {
        corsHeaders = headers;
    }

    /** Returns the request id that is sent in the response. */
    public String requestId() {
        return requestId;
    }

    public @Nullable Operation operation() {
        return operation;
    }

    /** Names a call of another API than S3. It labels metrics, so it must be from a fixed set. */
    public void setOperation(String api, String name) {
        otherOperation = api + ":" + name;
    }

    /** Returns the operation's name for the access log; empty if it is unknown. */
    public String operationName() {
        return operation == null ? otherOperation : operation.text();
    }

    public @Nullable Resource resource() {
        return resource;
    }

    /**
     * Returns the authenticated sender, or null if the request is anonymous or not yet
     * authenticated.
     */
    public @Nullable Credential sender() {
        return sender;
    }

    /**
     * Records the cause of a denial for the access log. The first one that is not empty is kept.
     */
    public void setDenial(String cause) {
        denial = denial.isEmpty() ? cause : denial;
    }

    public String denial() {
        return denial;
    }

    /** Returns the sender's name, which is empty until the request is authenticated. */
    public String user() {
        if (sender != null) {
            return sender.name();
        }
        return operation == null ? "" : RequestOrigin.ANONYMOUS;
    }

    /** Returns how often a permission was evaluated against policies. */
    public int policyEvaluations() {
        return policyEvaluations.get();
    }

    /** Thread-safe, because DeleteObjects authorizes its keys concurrently. */
    public void countPolicyEvaluation() {
        policyEvaluations.incrementAndGet();
    }

    /** Keeps the first operation, because POST Object is dispatched again as PutObject. */
    public void set(Operation value) {
        operation = operation == null ? value : operation;
    }

    public void set(Resource value) {
        resource = value;
    }

    /** Records the request, and later its normalized form. */
    public void set(RequestHead value) {
        head = value;
    }

    /** Adds the details of the request to an error, as far as they are known. */
    public S3Exception withDetails(S3Exception failure) {
        return head == null
                ? failure
                : ErrorDetails.complete(
                        failure, head, resource == null ? new Resource(null, null) : resource);
    }

    /** Returns 2 or 4, or 0 if there is no authenticated sender. */
    public int signatureVersion() {
        return signatureVersion;
    }

    /** Records the sender of an IAM or STS request, which only Version 4 can sign. */
    public void set(Credential value) {
        sender = value;
        signatureVersion = 4;
    }

    public void set(Authentication signature) {
        if (signature instanceof Authentication.Signed signed) {
            sender = signed.credential();
            signatureVersion = signed.method().version() == SigningMethod.Version.V2 ? 2 : 4;
        }
    }

    /**
     * Counts the request against its sender's limits, only once even if it is dispatched again.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception SlowDown
     */
    public void begin(AccessKeyLimiter limits) {
        if (sender != null && end == null) {
            end = limits.begin(sender.accessKey(), System.nanoTime());
        }
    }

    /** Releases the request's slot in its sender's limits. */
    public void end() {
        if (end != null) {
            end.run();
        }
    }
}
