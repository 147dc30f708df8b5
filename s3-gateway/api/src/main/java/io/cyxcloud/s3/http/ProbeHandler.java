package io.cyxcloud.s3.http;

import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.util.Map;

/**
 * Answers health checks, and redirects browsers and admin commands to the console.
 *
 * <p>It takes only unsigned GET and HEAD requests without a query or a body, whose host names no
 * bucket. Buckets named {@code healthz} or {@code minio} therefore stay usable. These requests
 * bypass admission control, because an overloaded gateway is still alive. Responses give no
 * reasons, because the client is anonymous. Thread-safe.
 */
final class ProbeHandler {
    private record Check(Probes.Probe probe, String label) {}

    private final Addressing addressing;
    private final String console;
    private final String scheme;
    private final Map<String, Check> checks;

    /** Creates a handler. A console on the same host uses TLS if the gateway does. */
    ProbeHandler(Probes probes, Addressing addressing, boolean tls) {
        this.scheme = tls ? "https://" : "http://";
        this.addressing = addressing;
        this.console = probes.console();
        Check alive = new Check(probes.isAlive(), "alive");
        Check ready = new Check(probes.isReady(), "ready");
        this.checks =
                Map.of(
                        "/healthz",
                        alive,
                        "/readyz",
                        ready,
                        "/minio/health/live",
                        alive,
                        "/minio/health/ready",
                        ready,
                        "/minio/health/cluster",
                        ready,
                        "/minio/health/cluster/read",
                        new Check(probes.isReadable(), "readable"));
    }

    /** Returns whether {@link #respond} handles this request instead of the S3 API. */
    boolean takes(HttpServerRequest request) {
        if (request.getHeader("Authorization") != null
                || !(request.method().equals(HttpMethod.GET)
                        || request.method().equals(HttpMethod.HEAD))
                || request.query() != null
                || hasBody(request)) {
            return false;
        }
        String host = host(request);
        if (addressing.website(host) != null || addressing.resolve(host, "/").bucket() != null) {
            return false;
        }
        String path = String.valueOf(request.path());
        return checks.containsKey(path)
                || (path.equals(Probes.ADMIN_PATH) && !host.isEmpty() && !console.isEmpty())
                || (path.equals("/")
                        && !host.isEmpty()
                        && !console.isEmpty()
                        && isBrowser(request));
    }

    /** Sends the response to a request that {@link #takes} accepted. Call it on the event loop. */
    Future<Void> respond(HttpServerRequest request, Context context) {
        request.response()
                .putHeader("Cache-Control", "no-store")
                .putHeader("Date", HttpDate.format(System.currentTimeMillis()));
        Check check = checks.get(request.path());
        if (check == null) {
            String location =
                    console.contains("/") ? console : scheme + host(request) + ":" + console + "/";
            return request.response().setStatusCode(307).putHeader("Location", location).end();
        }
        return Future.fromCompletionStage(check.probe().passes(), context)
                .compose(passed -> {
                    String text = (passed ? "" : "not ") + check.label() + "\n";
                    request.response()
                            .setStatusCode(passed ? 200 : 503)
                            .putHeader("Content-Type", "text/plain; charset=utf-8")
                            .putHeader("Content-Length", String.valueOf(text.length()));
                    return request.method().equals(HttpMethod.HEAD)
                            ? request.response().end()
                            : request.response().end(text);
                });
    }

    private static String host(HttpServerRequest request) {
        HostAndPort authority = request.authority();
        return authority == null ? "" : authority.host();
    }

    private static boolean hasBody(HttpServerRequest request) {
        String length = request.getHeader("Content-Length");
        return (length != null && !length.equals("0"))
                || request.getHeader("Transfer-Encoding") != null;
    }

    /** Java's URL connection also accepts HTML by default, so the user agent counts too. */
    private static boolean isBrowser(HttpServerRequest request) {
        return String.valueOf(request.getHeader("Accept")).contains("text/html")
                && String.valueOf(request.getHeader("User-Agent")).startsWith("Mozilla/");
    }
}
