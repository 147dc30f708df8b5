package io.cyxcloud.testkit.cluster;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.trace.v1.Span;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Receives spans over OTLP/HTTP and keeps the most recent ones in memory. Thread-safe. */
public final class FakeOtlpCollector implements AutoCloseable {
    /** A span and the role that exported it. */
    public record ReceivedSpan(String role, Span span) {
        public String name() {
            return span.getName();
        }

        /** Returns a string attribute, or an empty string if it is absent. */
        public String attribute(String key) {
            return span.getAttributesList().stream()
                    .filter(one -> one.getKey().equals(key))
                    .map(one -> one.getValue().getStringValue())
                    .findFirst()
                    .orElse("");
        }
    }

    private static final int SPANS_MAX = 10_000;

    private final Deque<ReceivedSpan> spans = new ArrayDeque<>();
    private final HttpServer server;

    public FakeOtlpCollector() throws IOException {
        this.server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/traces", this::receive);
        server.start();
    }

    /** Returns the value for {@code traces.endpoint}. */
    public String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/v1/traces";
    }

    /** Returns the spans received so far. */
    public synchronized List<ReceivedSpan> spans() {
        return List.copyOf(spans);
    }

    private synchronized void add(ReceivedSpan span) {
        if (spans.size() == SPANS_MAX) {
            spans.removeFirst();
        }
        spans.addLast(span);
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            ExportTraceServiceRequest.parseFrom(exchange.getRequestBody())
                    .getResourceSpansList()
                    .stream()
                    .flatMap(process -> process.getScopeSpansList().stream())
                    .forEach(role -> {
                        String name = role.getScope().getName();
                        role.getSpansList().forEach(span -> add(new ReceivedSpan(name, span)));
                    });
            exchange.sendResponseHeaders(200, -1);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
