package io.cyxcloud.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves objects out of a store in memory, which treats conditions and versions in several ways. */
class SourceDeletionTest {
    private static final String ENABLED = "<Status>Enabled</Status>";

    enum Condition {
        HONORED,
        IGNORED,
        REJECTED
    }

    /** The content is also the ETag. */
    private record Version(String key, String id, boolean marker, String content) {}

    /** Newest first. */
    private final List<Version> versions = new CopyOnWriteArrayList<>();

    /** Methods with the beginnings of their queries. */
    private final Set<String> denied = ConcurrentHashMap.newKeySet();

    private final StringWriter errors = new StringWriter();
    private final TransferProgress progress =
            new TransferProgress(new PrintWriter(errors), false, 1, 0);
    private final HttpServer server;
    private final S3Endpoint endpoint;
    private final Path tree;
    private volatile Condition condition = Condition.IGNORED;
    private boolean acceptsLoss;
    private volatile String versioning = "";
    private volatile Runnable atRead = () -> {};
    private volatile Runnable beforeDeletion = () -> {};
    private volatile Runnable afterDeletion = () -> {};

    SourceDeletionTest(@TempDir Path tree) throws IOException {
        this.tree = tree;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        endpoint =
                new S3Endpoint(
                        new S3Connection(url, "us-east-1", S3Endpoint.keyPair("k", "s"), null));
    }

    @AfterEach
    void stop() {
        progress.close();
        endpoint.close();
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource({
        "HONORED,''",
        "IGNORED,''",
        "REJECTED,''",
        "IGNORED,<Status>Suspended</Status>",
        "IGNORED,<Status>Enabled</Status><ExcludedPrefixes><Prefix>k</Prefix></ExcludedPrefixes>"
    })
    void anUnsafeSourceIsRefusedBeforeTheCopy(Condition treatment, String setting) {
        put("k", "old");
        condition = treatment;
        versioning = setting;

        assertThatThrownBy(() -> move("k")).hasMessageContaining("use --accept-loss");
        assertThatThrownBy(() -> moveAll("k")).hasMessageContaining("use --accept-loss");

        assertThat(tree).isEmptyDirectory();
        assertThat(versions).extracting(Version::content).containsExactly("old");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET versioning", "GET encoding-type"})
    void whatCannotBeCheckedIsRefused(String request) {
        versioning = ENABLED;
        put("k", "old");
        denied.add(request);

        assertThatThrownBy(() -> move("k")).hasMessageContaining("use --accept-loss");

        assertThat(tree).isEmptyDirectory();
        assertThat(versions).extracting(Version::content).containsExactly("old");
    }

    @Test
    void aFolderWithoutVersionsIsRefusedInAVersionedBucket() {
        put("d/", "old");
        versioning = ENABLED;

        assertThatThrownBy(() -> move("d/")).hasMessageContaining("use --accept-loss");

        assertThat(versions).extracting(Version::content).containsExactly("old");
    }

    @Test
    void withAcceptedLossTheConditionStillKeepsAnOverwrite() throws IOException {
        acceptsLoss = true;
        condition = Condition.HONORED;
        List.of("a", "b", "k").forEach(key -> put(key, "old"));
        beforeDeletion = () -> put("k", "new");

        moveAll("a", "b", "k");

        assertThat(versions).extracting(Version::content).containsExactly("new");
        assertThat(errors.toString()).contains("k was copied, but not deleted");
    }

    @ParameterizedTest
    @EnumSource(Condition.class)
    void withAcceptedLossEveryStoreAllowsAMove(Condition treatment) throws IOException {
        acceptsLoss = true;
        condition = treatment;
        put("k", "old");

        move("k");

        assertThat(versions).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Condition.class)
    void aVersionedSourceKeepsALaterWrite(Condition treatment) throws IOException {
        condition = treatment;
        put("k", "old");
        versioning = ENABLED;
        afterDeletion = () -> put("k", "later");

        move("k");

        assertThat(tree.resolve("copy")).hasContent("old");
        assertThat(versions).extracting(Version::content).containsExactly("later", "", "old");
    }

    @ParameterizedTest
    @CsvSource({"HONORED,new", "HONORED,old", "IGNORED,new", "IGNORED,old", "REJECTED,new"})
    void anOverwriteIsNotHidden(Condition treatment, String content) {
        condition = treatment;
        versioning = ENABLED;
        put("k", "old");
        beforeDeletion = () -> put("k", content);

        assertThatThrownBy(() -> move("k")).hasMessageMatching(".*not (moved|deleted).*");

        assertThat(versions).extracting(Version::content).containsExactly(content, "old");
    }

    @Test
    void aMarkerThatCannotBeCheckedIsRemoved() {
        versioning = ENABLED;
        put("k", "old");
        afterDeletion = () -> denied.add("GET encoding-type");

        assertThatThrownBy(() -> move("k")).hasMessageContaining("marker was removed");

        assertThat(versions).extracting(Version::content).containsExactly("old");
    }

    @Test
    void aMarkerThatCannotBeRemovedIsNamed() {
        versioning = ENABLED;
        put("k", "old");
        beforeDeletion = () -> put("k", "new");
        denied.add("DELETE versionId");

        assertThatThrownBy(() -> move("k"))
                .hasMessageContaining("Remove the delete marker " + versions.getFirst().id());
    }

    @Test
    void nothingIsDeletedOnceVersioningIsSuspended() {
        put("k", "old");
        versioning = ENABLED;
        atRead = () -> versioning = "<Status>Suspended</Status>";

        assertThatThrownBy(() -> move("k")).hasMessageContaining("versioning has changed");

        assertThat(versions).extracting(Version::content).containsExactly("old");
    }

    private void move(String key) throws IOException {
        new Moves(new Transfers(endpoint), acceptsLoss)
                .move(new Remote("b", key), new Local(tree.resolve("copy")), item(key), progress);
    }

    private void moveAll(String... keys) throws IOException {
        List<TransferItem> items = Stream.of(keys).map(SourceDeletionTest::item).toList();
        new Moves(new Transfers(endpoint), acceptsLoss)
                .move(new Remote("b", ""), new Local(tree), items, progress);
    }

    private static TransferItem item(String key) {
        return new TransferItem(key, 3, 0, "old");
    }

    private Version put(String key, String content) {
        return add(key, false, content);
    }

    private Version add(String key, boolean isMarker, String content) {
        String id = versioning.contains(ENABLED) ? UUID.randomUUID().toString() : "null";
        remove(key, id);
        Version version = new Version(key, id, isMarker, content);
        if (!isMarker || !versioning.isEmpty()) {
            versions.addFirst(version);
        }
        return version;
    }

    private void remove(String key, String id) {
        versions.removeIf(one -> one.key().equals(key) && one.id().equals(id));
    }

    private Version newest(String key) {
        return versions.stream()
                .filter(one -> one.key().equals(key))
                .findFirst()
                .orElse(new Version(key, "null", true, ""));
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String key = exchange.getRequestURI().getPath().replaceFirst("^/b/?", "");
            String query = Objects.toString(exchange.getRequestURI().getQuery(), "");
            String request = exchange.getRequestMethod() + " " + query;
            exchange.getResponseHeaders().set("Connection", "close"); // Avoids delayed ACKs.
            if (denied.stream().anyMatch(request::startsWith)) {
                exchange.sendResponseHeaders(403, -1);
            } else if (query.startsWith("versioning")) {
                send(exchange, "<V>" + versioning + "</V>");
            } else if (key.isEmpty()) {
                send(exchange, listing(query.replaceFirst(".*prefix=([^&]*).*", "$1")));
            } else if (request.startsWith("DELETE versionId")) {
                remove(key, query.replace("versionId=", ""));
                exchange.sendResponseHeaders(204, -1);
            } else if (!query.isEmpty()) {
                exchange.sendResponseHeaders(501, -1);
            } else if (request.startsWith("DELETE")) {
                delete(exchange, key);
            } else {
                if (request.startsWith("GET")) {
                    atRead.run();
                }
                exchange.getResponseHeaders().set("ETag", newest(key).content());
                exchange.getResponseHeaders().set("Last-Modified", "Mon, 04 Mar 2019 05:06:07 GMT");
                send(exchange, newest(key).content());
            }
        }
    }

    private void delete(HttpExchange exchange, String key) throws IOException {
        String etag = exchange.getRequestHeaders().getFirst("If-Match");
        if (etag != null && condition == Condition.REJECTED) {
            exchange.sendResponseHeaders(501, -1);
            return;
        }
        if (key.equals("k")) {
            beforeDeletion.run();
        }
        if (etag != null
                && condition == Condition.HONORED
                && !etag.equals('"' + newest(key).content() + '"')) {
            exchange.sendResponseHeaders(412, -1);
            return;
        }
        Version marker = add(key, true, "");
        afterDeletion.run();
        acknowledge(exchange, marker);
    }

    private void acknowledge(HttpExchange exchange, Version version) throws IOException {
        if (versioning.contains(ENABLED) || (version.marker() && !versioning.isEmpty())) {
            exchange.getResponseHeaders().set("x-amz-version-id", version.id());
        }
        exchange.sendResponseHeaders(200, -1);
    }

    private String listing(String key) {
        XmlWriter xml = XmlWriter.document("ListVersionsResult").text("IsTruncated", false);
        for (Version one : versions) {
            if (one.key().equals(key)) {
                xml.open(one.marker() ? "DeleteMarker" : "Version")
                        .text("Key", key)
                        .text("VersionId", one.id())
                        .text("IsLatest", one.equals(newest(key)))
                        .text("ETag", one.content())
                        .text("Size", one.content().length())
                        .text("LastModified", "2019-03-04T05:06:07Z")
                        .close();
            }
        }
        return xml.finish();
    }

    private static void send(HttpExchange exchange, String body) throws IOException {
        boolean isHead = exchange.getRequestMethod().equals("HEAD");
        exchange.getResponseHeaders().set("Content-Length", Integer.toString(body.length()));
        exchange.sendResponseHeaders(200, isHead ? -1 : body.length());
        if (!isHead) {
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }
}
