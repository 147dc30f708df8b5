package io.cyxcloud.infra.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /metrics}, {@code /healthz} and {@code /readyz} over plain HTTP. The JDK's built-in server is sufficient for a request every few seconds and has almost no overhead. Thread-safe.
 */
final class AdminServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final int BACKLOG = 16;

    /**
 * Further concurrent requests get 503.
 */
    private static final int REQUESTS_IN_FLIGHT_MAX = 8;

    private static final String PLAIN = "text/plain; charset=utf-8";

    static {
        // The JDK server can only be configured through system properties. Nothing else in these processes uses it.
        System.setProperty("jdk.httpserver.maxConnections", "64");
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        System.setProperty("sun.net.httpserver.maxRspTime", "30");
    }

    private record Answer(int status, String type, String text) {}

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore room = new Semaphore(REQUESTS_IN_FLIGHT_MAX);

    /**
 * Starts the server, which is listening when the constructor returns.
 * @param port 0 selects a free port
 * @throws BindException if the address cannot be bound
 */
    AdminServer(String host, int port, Meters meters, Vitals vitals) throws IOException {
        server = HttpServer.create(new InetSocketAddress(host, port), BACKLOG);
        server.setExecutor(threads);
        answer("/metrics", () -> new Answer(200, Meters.CONTENT_TYPE, meters.scrape()));
        answer(
                "/healthz",
                () ->
                        vitals.failure()
                                .map(why -> new Answer(503, PLAIN, why + "\n"))
                                .orElse(new Answer(200, PLAIN, "alive\n")));
        answer(
                "/readyz",
                () -> {
                    Map<String, String> complaints = vitals.complaints();
                    return complaints.isEmpty()
                            ? new Answer(200, PLAIN, "ready\n")
                            : new Answer(503, PLAIN, lines(complaints));
                });
        server.start();
    }

    InetSocketAddress address() {
        return server.getAddress();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private static String lines(Map<String, String> complaints) {
        return complaints.entrySet().stream()
                .map(one -> one.getKey() + ": " + one.getValue() + "\n")
                .collect(Collectors.joining());
    }

    private void answer(String path, Supplier<Answer> question) {
        server.createContext(
                path,
                exchange -> {
                    try (exchange) {
                        if (!exchange.getRequestURI().getPath().equals(path)) {
                            send(exchange, new Answer(404, PLAIN, "/metrics, /healthz, /readyz\n"));
                        } else if (!exchange.getRequestMethod().equals("GET")) {
                            send(exchange, new Answer(405, PLAIN, "GET\n"));
                        } else {
                            send(exchange, found(question));
                        }
                    } catch (IOException e) {
                        LOG.debug("failed to respond to {}: {}", path, e.toString());
                    }
                });
    }

    private Answer found(Supplier<Answer> question) {
        if (!room.tryAcquire()) {
            return new Answer(503, PLAIN, "too many concurrent requests\n");
        }
        try {
            return question.get();
        } catch (RuntimeException e) {
            LOG.error("metrics or health request failed", e);
            return new Answer(500, PLAIN, e + "\n");
        } finally {
            room.release();
        }
    }

    private static void send(HttpExchange exchange, Answer answer) throws IOException {
        byte[] body = answer.text.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", answer.type);
        exchange.sendResponseHeaders(answer.status, body.length);
        exchange.getResponseBody().write(body);
    }
}
