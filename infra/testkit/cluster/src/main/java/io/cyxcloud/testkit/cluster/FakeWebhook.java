package io.cyxcloud.testkit.cluster;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;

/** An HTTP server that records request bodies, even while it responds with errors. Thread-safe. */
public final class FakeWebhook implements AutoCloseable {
    private final HttpServer server;
    private final List<String> bodies = new CopyOnWriteArrayList<>();
    private volatile int status = 200;

    public FakeWebhook() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        // Read first: a test may change the status as soon as it sees the body.
                        int responseStatus = status;
                        bodies.add(
                                new String(
                                        exchange.getRequestBody().readAllBytes(),
                                        StandardCharsets.UTF_8));
                        exchange.sendResponseHeaders(responseStatus, -1);
                    }
                });
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    /** Sets the HTTP status of later responses. */
    public void respondWith(int status) {
        this.status = status;
    }

    /** Returns the bodies received since the last {@link #clear}, oldest first. */
    public List<String> bodies() {
        return List.copyOf(bodies);
    }

    public void clear() {
        bodies.clear();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
