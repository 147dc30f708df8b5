package io.cyxcloud.console.http;

import io.cyxcloud.admin.AdminService;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Routes the console's requests, and sets the security headers of every response. */
final class ConsoleRequests implements Handler<HttpServerRequest> {
    /** Messages for the errors that the router itself raises, by HTTP status. */
    private static final Map<Integer, String> ROUTING_ERRORS =
            Map.of(
                    400,
                    "malformed request",
                    404,
                    "not found",
                    405,
                    "this method is not allowed for this path",
                    413,
                    "request body is too large");

    /** Allows only resources from this server, and no inline scripts or styles. */
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " media-src 'self'; frame-src 'self'; connect-src 'self'; base-uri 'none';"
                    + " form-action 'none'; frame-ancestors 'none'";

    private final Router router;

    ConsoleRequests(
            Vertx vertx,
            Authenticator authenticator,
            AdminService admin,
            List<ConsoleExtension> extensions) {
        this.router = Router.router(vertx);
        SessionRoutes.add(
                router,
                authenticator,
                admin,
                extensions.stream()
                        .flatMap(extension -> extension.signInMethod().stream())
                        .toList());
        new AdminRoutes(vertx, authenticator, admin).addTo(router);
        extensions.forEach(extension -> extension.addRoutes(vertx, router, authenticator));
        Assets.addRoutes(router);
        ROUTING_ERRORS.forEach((status, reason) ->
                router.errorHandler(status, call -> JsonCalls.fail(call, status, reason)));
        router.errorHandler(
                500,
                call ->
                        JsonCalls.fail(
                                call,
                                Objects.requireNonNullElseGet(
                                        call.failure(), IllegalStateException::new)));
    }

    /** Sets the security headers before routing, so that the router's own errors have them too. */
    @Override
    public void handle(HttpServerRequest request) {
        request.response()
                .putHeader("Content-Security-Policy", CONTENT_SECURITY_POLICY)
                .putHeader("X-Content-Type-Options", "nosniff")
                .putHeader("Referrer-Policy", "no-referrer")
                .putHeader("Cross-Origin-Resource-Policy", "same-origin")
                .putHeader("Cache-Control", "no-store");
        router.handle(request);
    }

    Router router() {
        return router;
    }
}
