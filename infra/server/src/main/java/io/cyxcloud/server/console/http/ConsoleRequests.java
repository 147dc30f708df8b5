package io.cyxcloud.server.console.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.server.console.ConsoleApi;
import io.cyxcloud.server.console.core.ConsoleAccessLevel;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console's routes. Assets and sign-in are handled on the event loop, and API queries on a
 * bounded number of virtual threads. Everything except assets and sign-in requires a session.
 */
final class ConsoleRequests implements Handler<HttpServerRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleRequests.class);
    private static final String COOKIE = "cyx-session";
    private static final String API = "/api";
    private static final String SESSION = "/api/session";
    private static final Set<String> HEALTH_PATHS =
            Set.of("/api/status", "/api/series", "/api/history");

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
                    + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'";

    private final Vertx vertx;
    private final ConsoleApi api;
    private final SignIn signIn;
    private final Router router;
    private final Semaphore requestPermits = new Semaphore(ConsoleLimits.REQUESTS_IN_FLIGHT_MAX);

    ConsoleRequests(Vertx vertx, ConsoleApi api, SignIn signIn) {
        this.vertx = vertx;
        this.api = api;
        this.signIn = signIn;
        this.router = Router.router(vertx);
        Assets.addRoutes(router);
        router.post(SESSION).handler(ConsoleRequests::requireJson);
        router.post(SESSION)
                .handler(
                        BodyHandler.create(/* handleFileUploads= */ false)
                                .setBodyLimit(ConsoleLimits.BODY_BYTES_MAX))
                .handler(this::attemptSignIn);
        router.delete(SESSION).handler(this::signOut);
        router.get(SESSION).handler(this::describeSession);
        router.get(API + "/*").handler(this::authorize);
        router.get(API + "/events").handler(this::events);
        router.get(API + "/*").handler(this::query);
        ROUTING_ERRORS.forEach((status, reason) ->
                router.errorHandler(status, call -> fail(call, status, reason)));
        router.errorHandler(500, ConsoleRequests::respondToException);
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

    /** Protects against CSRF: a cross-site form cannot send this content type. */
    private static void requireJson(RoutingContext call) {
        String type = call.request().getHeader("Content-Type");
        if (type == null || !type.startsWith("application/json")) {
            fail(call, 415, "expected JSON");
        } else {
            call.next();
        }
    }

    private void attemptSignIn(RoutingContext call) {
        String address = call.request().remoteAddress().hostAddress();
        byte[] body = Objects.requireNonNullElse(call.body().buffer(), Buffer.buffer()).getBytes();
        switch (signIn.attempt(address == null ? "" : address, body)) {
            case SignIn.Outcome.SignedIn(String token) ->
                    respondWithCookie(call, token, ConsoleLimits.SESSION_MS / 1_000);
            case SignIn.Outcome.Rejected() ->
                    fail(call, 403, "this key pair is not allowed to sign in");
            case SignIn.Outcome.RateLimited() -> {
                call.response().putHeader("Retry-After", "60");
                fail(call, 429, "too many attempts: wait a minute");
            }
            case SignIn.Outcome.Malformed() -> fail(call, 400, "expected a key pair in JSON");
        }
    }

    private void signOut(RoutingContext call) {
        token(call).ifPresent(signIn::end);
        respondWithCookie(call, "", 0);
    }

    private void describeSession(RoutingContext call) {
        accessLevel(call)
                .map(level -> level.name().toLowerCase(Locale.ROOT))
                .ifPresentOrElse(
                        level -> json(call, 200, "{\"shown\":\"%s\"}".formatted(level)),
                        () -> fail(call, 401, "sign in first"));
    }

    /** Checks the normalized path, which is also the one that is routed and queried. */
    private void authorize(RoutingContext call) {
        ConsoleAccessLevel level = accessLevel(call).orElse(null);
        if (level == null) {
            fail(call, 401, "sign in first");
        } else if (level == ConsoleAccessLevel.HEALTH
                && !HEALTH_PATHS.contains(call.normalizedPath())) {
            fail(call, 403, "this key pair can only view cluster health");
        } else {
            call.next();
        }
    }

    private void query(RoutingContext call) {
        String path = call.normalizedPath().substring(API.length());
        Map<String, String> parameters = parameters(call);
        offload(
                call,
                () -> api.query(path, parameters).map(JsonNode::toString),
                found ->
                        found.ifPresentOrElse(text -> json(call, 200, text), () -> call.fail(404)));
    }

    private void events(RoutingContext call) {
        Map<String, String> parameters = parameters(call);
        HttpServerResponse response = call.response();
        // Set the headers first, because an event may arrive before the subscription call returns.
        response.setChunked(true).putHeader("Content-Type", "text/event-stream");
        EventWriter writer =
                new EventWriter(
                        vertx.getOrCreateContext(),
                        response,
                        ConsoleLimits.EVENTS_PENDING_MAX,
                        this::remove);
        offload(
                call,
                () -> api.subscribe(writer, api.filter(parameters)),
                added -> {
                    if (!added) {
                        fail(call, 503, "too many event streams");
                    } else if (response.closed()) {
                        remove(writer);
                    } else {
                        begin(call, writer);
                    }
                });
    }

    private void begin(RoutingContext call, EventWriter writer) {
        HttpServerResponse response = call.response();
        long timer =
                vertx.setPeriodic(
                        ConsoleLimits.STREAM_KEEPALIVE_MS,
                        _ -> {
                            if (accessLevel(call).isPresent()) {
                                writer.keepAlive();
                            } else {
                                writer.onEnd(); // The session has expired.
                            }
                        });
        response.closeHandler(_ -> {
            vertx.cancelTimer(timer);
            remove(writer);
        });
        writer.keepAlive();
    }

    /** Unsubscribes off the event loop, because the call blocks while a feed is being opened. */
    private void remove(EventWriter writer) {
        var _ = Thread.ofVirtual().name("console-events").start(() -> api.unsubscribe(writer));
    }

    /** Runs blocking work on a virtual thread, and passes its result to the event loop. */
    private <T> void offload(RoutingContext call, Supplier<T> work, Consumer<T> respond) {
        if (!requestPermits.tryAcquire()) {
            fail(call, 503, "too many concurrent requests");
            return;
        }
        Context context = vertx.getOrCreateContext();
        Thread.ofVirtual()
                .name("console-request")
                .start(() -> {
                    try {
                        T result = work.get();
                        context.runOnContext(_ -> respond.accept(result));
                    } catch (RuntimeException e) {
                        context.runOnContext(_ -> call.fail(500, e));
                    } finally {
                        requestPermits.release();
                    }
                });
    }

    private static void respondToException(RoutingContext call) {
        switch (call.failure()) {
            case IllegalArgumentException e -> fail(call, 400, String.valueOf(e.getMessage()));
            case MetadataUnavailableException e ->
                    fail(call, 503, "metadata is unavailable: " + e.getMessage());
            case LogUnavailableException e ->
                    fail(call, 503, "the event log is unavailable: " + e.getMessage());
            case null, default -> {
                LOG.error("{} failed", call.request().path(), call.failure());
                fail(call, 500, "internal error; see the console's log for details");
            }
        }
    }

    private Optional<ConsoleAccessLevel> accessLevel(RoutingContext call) {
        return token(call).flatMap(signIn::accessLevel);
    }

    private static Optional<String> token(RoutingContext call) {
        return Optional.ofNullable(call.request().getCookie(COOKIE)).map(Cookie::getValue);
    }

    private static Map<String, String> parameters(RoutingContext call) {
        Map<String, String> parameters = new HashMap<>();
        call.queryParams().forEach((name, value) -> parameters.putIfAbsent(name, value));
        return parameters;
    }

    private static void respondWithCookie(RoutingContext call, String token, long seconds) {
        Cookie cookie =
                Cookie.cookie(COOKIE, token)
                        .setHttpOnly(true)
                        .setSameSite(CookieSameSite.STRICT)
                        .setPath("/")
                        .setMaxAge(seconds);
        var _ = call.response().addCookie(cookie).setStatusCode(204).end();
    }

    private static void json(RoutingContext call, int status, String text) {
        HttpServerResponse response = call.response();
        if (!response.ended() && !response.closed()) {
            var _ =
                    response.setStatusCode(status)
                            .putHeader("Content-Type", "application/json")
                            .end(text);
        }
    }

    private static void fail(RoutingContext call, int status, String reason) {
        json(call, status, JsonNodeFactory.instance.objectNode().put("error", reason).toString());
    }
}
