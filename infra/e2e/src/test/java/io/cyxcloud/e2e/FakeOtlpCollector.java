package io.cyxcloud.e2e;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.trace.v1.Span;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Receives spans over OTLP/HTTP and keeps them in memory. */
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

    private final List<ReceivedSpan> spans = new CopyOnWriteArrayList<>();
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
    public List<ReceivedSpan> spans() {
        return List.copyOf(spans);
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            ExportTraceServiceRequest.parseFrom(exchange.getRequestBody())
                    .getResourceSpansList()
                    .stream()
                    .flatMap(process -> process.getScopeSpansList().stream())
                    .forEach(role -> {
                        String name = role.getScope().getName();
                        role.getSpansList()
                                .forEach(span -> spans.add(new ReceivedSpan(name, span)));
                    });
            exchange.sendResponseHeaders(200, -1);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
