package io.cyxcloud.e2e.operations;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.ResponseStream;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.s3.bucket.HeadBucket;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Passes small S3 requests on, and lets a test act before each. It hides bucket ids, so replication
 * takes it for another store.
 */
public final class S3Relay implements AutoCloseable {
    private static final Set<String> OWN_HEADERS =
            Set.of(
                    "authorization",
                    "content-length",
                    "host",
                    "transfer-encoding",
                    "x-amz-content-sha256",
                    "x-amz-date",
                    HeadBucket.ID_HEADER);

    /** Returns the request to pass on. */
    public interface Hook {
        S3Request before(S3Request request) throws IOException;
    }

    private final RawS3Client target;
    private final Hook hook;
    private final HttpServer server;

    public S3Relay(RawS3Client target, Hook hook) throws IOException {
        this.target = target;
        this.hook = hook;
        this.server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private void serve(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        S3Request request = hook.before(parse(exchange));
        try {
            if (body.length > 0) {
                respond(exchange, target.call(request, body), new byte[0]);
            } else {
                try (ResponseStream response = target.open(request)) {
                    respond(exchange, response.headers(), response.readAllBytes());
                }
            }
        } catch (RejectedRequestException e) {
            exchange.sendResponseHeaders(e.status(), -1);
        } finally {
            exchange.close();
        }
    }

    private static S3Request parse(HttpExchange exchange) {
        Map<String, String> headers = new TreeMap<>();
        exchange.getRequestHeaders()
                .forEach((name, values) ->
                        headers.put(name.toLowerCase(Locale.ROOT), values.getFirst()));
        headers.keySet().removeAll(OWN_HEADERS);
        RequestHead head =
                RequestHead.of(
                        exchange.getRequestMethod(),
                        exchange.getRequestURI().toString(),
                        Headers.of(headers));
        Map<String, String> query = new TreeMap<>();
        head.query().parameters().forEach(one -> query.put(one.name(), one.value()));
        String[] path = head.path().split("/", 3);
        return new S3Request(
                head.method(), path[1], path.length > 2 ? path[2] : "", query, headers);
    }

    private static void respond(HttpExchange exchange, Headers headers, byte[] body)
            throws IOException {
        for (String name : headers.names()) {
            if (name.equals("content-length") || !OWN_HEADERS.contains(name)) {
                exchange.getResponseHeaders().put(name, headers.all(name));
            }
        }
        exchange.sendResponseHeaders(200, body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
