package io.cyxcloud.runtime.metrics;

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
 * Serves {@code /metrics}, {@code /healthz} and {@code /readyz} over plain HTTP. The JDK's built-in
 * server is sufficient for a request every few seconds and has almost no overhead. Thread-safe.
 */
final class AdminServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final int BACKLOG = 16;

    /** Further concurrent requests get 503. */
    private static final int REQUESTS_IN_FLIGHT_MAX = 8;

    private static final String PLAIN = "text/plain; charset=utf-8";

    static {
        // The JDK server can only be configured through system properties. Nothing else in these
        // processes uses it.
        System.setProperty("jdk.httpserver.maxConnections", "64");
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        System.setProperty("sun.net.httpserver.maxRspTime", "30");
    }

    private record AdminResponse(int status, String type, String text) {}

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore permits = new Semaphore(REQUESTS_IN_FLIGHT_MAX);

    /**
     * Starts the server, which is listening when the constructor returns.
     *
     * @param port 0 selects a free port
     * @throws BindException if the address cannot be bound
     */
    AdminServer(String host, int port, ProcessMeters meters, HealthChecks health)
            throws IOException {
        server = HttpServer.create(new InetSocketAddress(host, port), BACKLOG);
        server.setExecutor(threads);
        route(
                "/metrics",
                () -> new AdminResponse(200, ProcessMeters.CONTENT_TYPE, meters.scrape()));
        route(
                "/healthz",
                () ->
                        health.failure()
                                .map(reason -> new AdminResponse(503, PLAIN, reason + "\n"))
                                .orElse(new AdminResponse(200, PLAIN, "alive\n")));
        route(
                "/readyz",
                () -> {
                    Map<String, String> problems = health.problems();
                    return problems.isEmpty()
                            ? new AdminResponse(200, PLAIN, "ready\n")
                            : new AdminResponse(503, PLAIN, lines(problems));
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

    private static String lines(Map<String, String> problems) {
        return problems.entrySet().stream()
                .map(one -> one.getKey() + ": " + one.getValue() + "\n")
                .collect(Collectors.joining());
    }

    private void route(String path, Supplier<AdminResponse> handler) {
        server.createContext(
                path,
                exchange -> {
                    try (exchange) {
                        if (!exchange.getRequestURI().getPath().equals(path)) {
                            send(
                                    exchange,
                                    new AdminResponse(404, PLAIN, "/metrics, /healthz, /readyz\n"));
                        } else if (!exchange.getRequestMethod().equals("GET")) {
                            send(exchange, new AdminResponse(405, PLAIN, "GET\n"));
                        } else {
                            send(exchange, invoke(handler));
                        }
                    } catch (IOException e) {
                        LOG.debug("failed to respond to {}: {}", path, e.toString());
                    }
                });
    }

    private AdminResponse invoke(Supplier<AdminResponse> handler) {
        if (!permits.tryAcquire()) {
            return new AdminResponse(503, PLAIN, "too many concurrent requests\n");
        }
        try {
            return handler.get();
        } catch (RuntimeException e) {
            LOG.error("metrics or health request failed", e);
            return new AdminResponse(500, PLAIN, e + "\n");
        } finally {
            permits.release();
        }
    }

    private static void send(HttpExchange exchange, AdminResponse response) throws IOException {
        byte[] body = response.text.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", response.type);
        exchange.sendResponseHeaders(response.status, body.length);
        exchange.getResponseBody().write(body);
    }
}
