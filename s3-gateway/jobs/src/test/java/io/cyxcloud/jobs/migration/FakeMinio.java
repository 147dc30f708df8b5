package io.cyxcloud.jobs.migration;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * An unversioned bucket with one page of small objects, which responds as MinIO 2025-01 was seen
 * to. Thread-safe.
 */
final class FakeMinio implements AutoCloseable {
    static final String BUCKET = "live";

    private record Stored(String content, long modifiedMs, String tag) {
        String etag() {
            return HexFormat.of()
                    .formatHex(
                            MessageDigests.md5().digest(content.getBytes(StandardCharsets.UTF_8)));
        }
    }

    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, Stored> objects = new ConcurrentSkipListMap<>();
    private final Map<String, String> settings = new ConcurrentHashMap<>();
    private final AtomicLong clockMs = new AtomicLong(1_700_000_000_000L);
    private final List<String> objectRequests = new CopyOnWriteArrayList<>();
    private volatile Runnable onTagging = () -> {};
    private volatile int failure;
    private volatile String serverHeader = "MinIO";
    private volatile String codePrefix = "XMinio";

    FakeMinio() throws IOException {
        server.createContext("/", this::handle);
        server.start();
    }

    RemoteStore store() {
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        return new RemoteStore(endpoint, "us-east-1", "key", "secret", null, null);
    }

    void put(String key, String content) {
        objects.put(key, new Stored(content, clockMs.addAndGet(1_000), ""));
    }

    void tag(String key, String value) {
        objects.computeIfPresent(key, (_, old) -> new Stored(old.content, old.modifiedMs, value));
    }

    void delete(String key) {
        objects.remove(key);
    }

    /** Sets a subresource, or the quota. Without a quota, its admin API denies access. */
    void set(String setting, String document) {
        settings.put(setting, document);
    }

    /** Replaces the Server header, and the prefix of MinIO's own error codes. */
    void disguise(String header, String prefix) {
        serverHeader = header;
        codePrefix = prefix;
    }

    /** Returns the method and the query of each request for a key so far. */
    List<String> requestsFor(String key) {
        return objectRequests.stream()
                .filter(request -> request.startsWith(key + " "))
                .map(request -> request.substring(key.length() + 1))
                .toList();
    }

    /** Runs an action before each request for tags is served. */
    void beforeTagging(Runnable action) {
        onTagging = action;
    }

    /** Fails all requests with a status. */
    void failWith(int status) {
        failure = status;
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String key = path.replaceFirst("^/[^/]*/?", "");
        Map<String, String> query = new TreeMap<>();
        for (String pair :
                Objects.toString(exchange.getRequestURI().getQuery(), "").split("&", 0)) {
            query.put(pair.replaceFirst("=.*", ""), pair.replaceFirst("[^=]*=?", ""));
        }
        query.remove("");
        String prefix = query.getOrDefault("prefix", "");
        String after = query.getOrDefault("start-after", "");
        objectRequests.add(key + " " + exchange.getRequestMethod() + " " + query.keySet());
        if (!key.isEmpty() && query.containsKey("tagging")) {
            onTagging.run();
        }
        Stored object = objects.get(key);
        if (failure != 0) {
            fail(exchange, failure, "Failure");
        } else if (path.startsWith("/minio/")) {
            respond(exchange, settings.get("quota"), 403);
        } else if (key.contains("//") || prefix.contains("//")) {
            fail(exchange, 400, "XMinioInvalidObjectName");
        } else if ((after + "/" + prefix).matches("(.*/)?\\.\\.?(/.*)?")) {
            fail(exchange, 400, codePrefix + "InvalidResourceName");
        } else if (key.equals("sse-c") && !query.containsKey("tagging")) {
            fail(exchange, 400, "InvalidRequest");
        } else if (query.containsKey("list-type")) {
            send(exchange, 200, listing(prefix, after));
        } else if (key.isEmpty()) {
            respond(
                    exchange,
                    query.isEmpty() ? "" : settings.get(query.keySet().iterator().next()),
                    404);
        } else if (object == null) {
            fail(exchange, 404, "NoSuchKey");
        } else if (query.containsKey("tagging")) {
            String tag = "<Tag><Key>t</Key><Value>" + object.tag + "</Value></Tag>";
            send(
                    exchange,
                    200,
                    "<Tagging><TagSet>"
                            + (object.tag.isEmpty() ? "" : tag)
                            + "</TagSet></Tagging>");
        } else {
            exchange.getResponseHeaders().set("ETag", '"' + object.etag() + '"');
            exchange.getResponseHeaders().set("Content-Type", "text/x");
            exchange.getResponseHeaders().set("Last-Modified", HttpDate.format(object.modifiedMs));
            send(exchange, 200, object.content);
        }
    }

    private String listing(String prefix, String after) {
        XmlWriter xml = XmlWriter.document("ListBucketResult").text("IsTruncated", false);
        objects.forEach((key, object) -> {
            if (key.startsWith(prefix) && key.compareTo(after) > 0) {
                xml.open("Contents")
                        .text("Key", key)
                        .text("ETag", object.etag())
                        .text("Size", object.content.length())
                        .text("LastModified", IsoTime.format(object.modifiedMs))
                        .close();
            }
        });
        return xml.finish();
    }

    private void respond(HttpExchange exchange, @Nullable String document, int statusIfNull)
            throws IOException {
        if (document == null) {
            fail(exchange, statusIfNull, "Unavailable");
        } else {
            send(exchange, 200, document);
        }
    }

    private void fail(HttpExchange exchange, int status, String code) throws IOException {
        send(exchange, status, "<Error><Code>" + code + "</Code></Error>");
    }

    private void send(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Server", serverHeader);
            exchange.getResponseHeaders().set("Connection", "close"); // Avoids delayed ACKs.
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.getResponseHeaders().set("Content-Length", Integer.toString(bytes.length));
                exchange.sendResponseHeaders(status, -1);
            } else {
                exchange.sendResponseHeaders(status, bytes.length);
                exchange.getResponseBody().write(bytes);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
