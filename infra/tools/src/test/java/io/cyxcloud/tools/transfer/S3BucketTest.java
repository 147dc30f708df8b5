package io.cyxcloud.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs against an endpoint that returns scripted status codes. */
class S3BucketTest {
    private static final byte[] CONTENT = "content".getBytes(UTF_8);

    private final Queue<Integer> statuses = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private S3Bucket bucket;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        bucket = new S3Bucket(endpoint, "us-east-1", S3Endpoint.keyPair("key", "secret"), "logs");
    }

    @AfterEach
    void stop() {
        bucket.close();
        server.stop(0);
    }

    @Test
    void conditionalWriteRetriesOverloadAndConflicts() throws Exception {
        statuses.addAll(List.of(503, 409, 200, 412));
        assertThat(bucket.putIfAbsent("a b/1", CONTENT)).isTrue();
        assertThat(bucket.putIfAbsent("a b/1", CONTENT)).isFalse();
        assertThat(requests).hasSize(4).containsOnly("PUT /logs/a%20b/1 * content");
    }

    @Test
    void onlyNotFoundMeansAbsent() throws Exception {
        statuses.addAll(List.of(200, 404, 403));
        assertThat(bucket.get("k")).contains(CONTENT);
        assertThat(bucket.get("k")).isEmpty();
        assertThatThrownBy(() -> bucket.get("k"))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("bucket logs", "403");
    }

    @Test
    void unreachableEndpointFails() {
        server.stop(0);
        assertThatThrownBy(() -> bucket.put("k", CONTENT))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Connection refused");
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.add(
                    "%s %s %s %s"
                            .formatted(
                                    exchange.getRequestMethod(),
                                    exchange.getRequestURI(),
                                    exchange.getRequestHeaders().getFirst("If-None-Match"),
                                    new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            int status = statuses.remove();
            boolean hasBody = status == 200 && exchange.getRequestMethod().equals("GET");
            exchange.sendResponseHeaders(status, hasBody ? CONTENT.length : -1);
            if (hasBody) {
                exchange.getResponseBody().write(CONTENT);
            }
        }
    }
}
