package io.cyxcloud.console.http;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.events.json.Json;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes the JSON bodies of the console's requests. Call it on the event loop. */
final class JsonCalls {
    private static final Logger LOG = LoggerFactory.getLogger(JsonCalls.class);

    private JsonCalls() {}

    static BodyHandler bodyReader() {
        return BodyHandler.create(/* handleFileUploads= */ false)
                .setBodyLimit(ConsoleLimits.BODY_BYTES_MAX)
                .setMergeFormAttributes(false);
    }

    static byte[] body(RoutingContext call) {
        return Objects.requireNonNullElse(call.body().buffer(), Buffer.buffer()).getBytes();
    }

    /** Also protects against CSRF, because a cross-site form cannot send this content type. */
    static void requireJson(RoutingContext call) {
        String type = call.request().getHeader("Content-Type");
        if (type == null || !type.startsWith("application/json")) {
            throw new AdminException(415, "send the header Content-Type: application/json");
        }
    }

    static void respond(RoutingContext call, int status, String json) {
        HttpServerResponse response = call.response();
        if (response.ended() || response.closed()) {
            return;
        }
        if (response.headWritten()) {
            var _ = response.reset(); // A complete response would hide the failure.
        } else {
            var _ =
                    response.setStatusCode(status)
                            .putHeader("Content-Type", "application/json")
                            .end(json);
        }
    }

    static void fail(RoutingContext call, int status, String reason) {
        respond(call, status, Json.MAPPER.createObjectNode().put("error", reason).toString());
    }

    /** Responds to an exception. The details of a fault go only to the log. */
    static void fail(RoutingContext call, Throwable failure) {
        AdminException.of(failure)
                .ifPresentOrElse(
                        known -> fail(call, known.status(), String.valueOf(known.getMessage())),
                        () -> {
                            LOG.error("{} failed", call.request().path(), failure);
                            fail(call, 500, "internal error; see the console's log for details");
                        });
    }
}
