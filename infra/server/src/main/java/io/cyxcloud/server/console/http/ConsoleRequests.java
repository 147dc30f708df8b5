package io.cyxcloud.server.console.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.server.console.ConsoleApi;
import io.cyxcloud.server.console.core.ConsoleAccessLevel;
import io.cyxcloud.server.console.core.EventFilter;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * Routes console requests. Assets and sign-in are handled on the event loop, and API queries on a
 * bounded number of virtual threads. Everything except assets and sign-in requires a session.
 */
final class ConsoleRequests implements Handler<HttpServerRequest> {
    static final String COOKIE = "cyx-session";

    private static final Logger LOG = LoggerFactory.getLogger(ConsoleRequests.class);
    private static final String API = "/api";
    private static final String SESSION = "/api/session";
    private static final String EVENTS = "/api/events";
    private static final Set<String> HEALTH_PATHS =
            Set.of("/api/status", "/api/series", "/api/history");

    /** Allows only resources from this server, and no inline scripts or styles. */
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'";

    private final Vertx vertx;
    private final ConsoleApi api;
    private final SignIn signIn;
    private final Assets assets;
    private final Semaphore requestPermits = new Semaphore(ConsoleLimits.REQUESTS_IN_FLIGHT_MAX);

    ConsoleRequests(Vertx vertx, ConsoleApi api, SignIn signIn, Assets assets) {
        this.vertx = vertx;
        this.api = api;
        this.signIn = signIn;
        this.assets = assets;
    }

    @Override
    public void handle(HttpServerRequest request) {
        request.response()
                .putHeader("Content-Security-Policy", CONTENT_SECURITY_POLICY)
                .putHeader("X-Content-Type-Options", "nosniff")
                .putHeader("Referrer-Policy", "no-referrer")
                .putHeader("Cross-Origin-Resource-Policy", "same-origin")
                .putHeader("Cache-Control", "no-store");
        String path = request.path();
        ConsoleAccessLevel accessLevel =
                accessLevel(request)
                        .orElse(null); // Read once, because the session may expire at any time.
        if (path == null || !path.startsWith(API + "/")) {
            asset(request, path == null ? "" : path);
        } else if (path.equals(SESSION)) {
            session(request);
        } else if (!request.method().equals(HttpMethod.GET)) {
            fail(request, 405, "only GET is allowed");
        } else if (accessLevel == null) {
            fail(request, 401, "sign in first");
        } else if (accessLevel == ConsoleAccessLevel.HEALTH && !HEALTH_PATHS.contains(path)) {
            fail(request, 403, "this key pair can only view cluster health");
        } else if (!requestPermits.tryAcquire()) {
            fail(request, 503, "too many concurrent requests");
        } else {
            Context context = vertx.getOrCreateContext();
            Map<String, String> parameters = parameters(request);
            Thread.ofVirtual()
                    .name("console-request")
                    .start(() -> {
                        try {
                            if (path.equals(EVENTS)) {
                                EventFilter filter = api.filter(parameters);
                                context.runOnContext(_ -> stream(context, request, filter));
                            } else {
                                respond(context, request, path.substring(API.length()), parameters);
                            }
                        } catch (RuntimeException e) {
                            respondWithError(context, request, e);
                        } finally {
                            requestPermits.release();
                        }
                    });
        }
    }

    private void respond(
            Context context,
            HttpServerRequest request,
            String path,
            Map<String, String> parameters) {
        Optional<JsonNode> found = api.query(path, parameters);
        String text = found.map(JsonNode::toString).orElse("");
        context.runOnContext(_ -> {
            if (found.isPresent()) {
                json(request, 200, text);
            } else {
                fail(request, 404, "not found");
            }
        });
    }

    private static void respondWithError(
            Context context, HttpServerRequest request, RuntimeException e) {
        int status;
        String reason;
        switch (e) {
            case IllegalArgumentException invalid -> {
                status = 400;
                reason = String.valueOf(invalid.getMessage());
            }
            case MetadataUnavailableException unavailable -> {
                status = 503;
                reason = "metadata is unavailable: " + unavailable.getMessage();
            }
            case LogUnavailableException unavailable -> {
                status = 503;
                reason = "the event log is unavailable: " + unavailable.getMessage();
            }
            default -> {
                LOG.error("{} failed", request.path(), e);
                status = 500;
                reason = "internal error; see the console's log for details";
            }
        }
        context.runOnContext(_ -> fail(request, status, reason));
    }

    private void asset(HttpServerRequest request, String path) {
        Optional<Assets.Asset> asset = assets.at(path);
        boolean read =
                request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
        if (asset.isEmpty()) {
            fail(request, 404, "not found");
        } else if (!read) {
            fail(request, 405, "only GET is allowed");
        } else {
            Buffer bytes = asset.get().bytes();
            HttpServerResponse response =
                    request.response()
                            .putHeader("Content-Type", asset.get().type())
                            .putHeader("Content-Length", String.valueOf(bytes.length()));
            var _ = request.method().equals(HttpMethod.HEAD) ? response.end() : response.end(bytes);
        }
    }

    private void session(HttpServerRequest request) {
        switch (request.method().name()) {
            case "GET" -> {
                ConsoleAccessLevel accessLevel = accessLevel(request).orElse(null);
                if (accessLevel == null) {
                    fail(request, 401, "sign in first");
                } else {
                    String shown = accessLevel.name().toLowerCase(Locale.ROOT);
                    json(request, 200, "{\"shown\":\"%s\"}".formatted(shown));
                }
            }
            case "POST" -> readSignIn(request);
            case "DELETE" -> {
                Cookie cookie = request.getCookie(COOKIE);
                if (cookie != null) {
                    signIn.end(cookie.getValue());
                }
                setCookie(request, "", 0);
                var _ = request.response().setStatusCode(204).end();
            }
            default -> fail(request, 405, "only GET, POST and DELETE are allowed");
        }
    }

    private void readSignIn(HttpServerRequest request) {
        String type = request.getHeader("Content-Type");
        if (type == null || !type.startsWith("application/json")) {
            fail(
                    request,
                    415,
                    "expected JSON"); // CSRF protection: a cross-site form cannot send this content
                                      // type.
            return;
        }
        Buffer body = Buffer.buffer();
        request.handler(piece -> {
            if (body.length() <= ConsoleLimits.BODY_BYTES_MAX) {
                body.appendBuffer(piece);
            }
        });
        request.endHandler(_ -> {
            if (body.length() > ConsoleLimits.BODY_BYTES_MAX) {
                fail(request, 413, "request body is too large");
            } else {
                attemptSignIn(request, body.getBytes());
            }
        });
    }

    private void attemptSignIn(HttpServerRequest request, byte[] body) {
        String address = request.remoteAddress().hostAddress();
        switch (signIn.attempt(address == null ? "" : address, body)) {
            case SignIn.Outcome.SignedIn(String token) -> {
                setCookie(request, token, ConsoleLimits.SESSION_MS / 1_000);
                var _ = request.response().setStatusCode(204).end();
            }
            case SignIn.Outcome.Rejected() ->
                    fail(request, 403, "this key pair is not allowed to sign in");
            case SignIn.Outcome.RateLimited() -> {
                request.response().putHeader("Retry-After", "60");
                fail(request, 429, "too many attempts: wait a minute");
            }
            case SignIn.Outcome.Malformed() -> fail(request, 400, "expected a key pair in JSON");
        }
    }

    private static void setCookie(HttpServerRequest request, String token, long seconds) {
        request.response()
                .addCookie(
                        Cookie.cookie(COOKIE, token)
                                .setHttpOnly(true)
                                .setSameSite(CookieSameSite.STRICT)
                                .setPath("/")
                                .setMaxAge(seconds));
    }

    private void stream(Context context, HttpServerRequest request, EventFilter filter) {
        HttpServerResponse response = request.response();
        if (response.closed()) {
            return;
        }
        // Set the headers first, because an event may arrive before the subscription call returns.
        response.setChunked(true).putHeader("Content-Type", "text/event-stream");
        EventWriter writer =
                new EventWriter(context, response, ConsoleLimits.EVENTS_PENDING_MAX, this::remove);
        Thread.ofVirtual()
                .name("console-events")
                .start(() -> {
                    boolean added;
                    try {
                        added = api.subscribe(writer, filter); // May block while it opens a feed.
                    } catch (RuntimeException e) {
                        respondWithError(context, request, e);
                        return;
                    }
                    context.runOnContext(_ -> {
                        if (!added) {
                            fail(request, 503, "too many event streams");
                        } else if (response.closed()) {
                            remove(writer);
                        } else {
                            begin(request, writer);
                        }
                    });
                });
    }

    private void begin(HttpServerRequest request, EventWriter writer) {
        HttpServerResponse response = request.response();
        long timer =
                vertx.setPeriodic(
                        ConsoleLimits.STREAM_KEEPALIVE_MS,
                        _ -> {
                            if (accessLevel(request).isPresent()) {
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

    private Optional<ConsoleAccessLevel> accessLevel(HttpServerRequest request) {
        Cookie cookie = request.getCookie(COOKIE);
        return cookie == null ? Optional.empty() : signIn.accessLevel(cookie.getValue());
    }

    private static Map<String, String> parameters(HttpServerRequest request) {
        Map<String, String> parameters = new HashMap<>();
        request.params().forEach((name, value) -> parameters.putIfAbsent(name, value));
        return parameters;
    }

    private static void json(HttpServerRequest request, int status, String text) {
        HttpServerResponse response = request.response();
        if (!response.ended() && !response.closed()) {
            var _ =
                    response.setStatusCode(status)
                            .putHeader("Content-Type", "application/json")
                            .end(text);
        }
    }

    private static void fail(HttpServerRequest request, int status, String reason) {
        json(
                request,
                status,
                JsonNodeFactory.instance.objectNode().put("error", reason).toString());
    }
}
