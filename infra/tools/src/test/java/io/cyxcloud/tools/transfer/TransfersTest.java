package io.cyxcloud.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.jobs.copy.CopyContext;
import io.cyxcloud.jobs.copy.FileCopier;
import io.cyxcloud.jobs.copy.FileStamp;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs transfers against a bucket in memory. */
class TransfersTest {
    private static final Remote BUCKET = new Remote("bucket", "");

    private final Map<String, String> objects = new ConcurrentSkipListMap<>();
    private final AtomicReference<String> textAtCommit = new AtomicReference<>("");
    private final StringWriter errors = new StringWriter();
    private final TransferProgress progress =
            new TransferProgress(new PrintWriter(errors), false, 2, 0);
    private final HttpServer server;
    private final S3Endpoint endpoint;
    private final Transfers transfers;
    private final Path tree;
    private final Path file;

    TransfersTest(@TempDir Path tree) throws IOException {
        this.tree = tree;
        file = tree.resolve("key");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        endpoint =
                new S3Endpoint(
                        new S3Connection(url, "us-east-1", S3Endpoint.keyPair("k", "s"), null));
        transfers = new Transfers(endpoint);
    }

    @AfterEach
    void stop() {
        progress.close();
        endpoint.close();
        server.stop(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 600_000, 40_000_000})
    void nothingIsStoredIfAFileChangesWhileItIsRead(int sizeBytes) throws IOException {
        Files.write(file, new byte[sizeBytes]);
        var context =
                new CopyContext(
                        _ -> Files.setLastModifiedTime(file, FileTime.fromMillis(1)),
                        (_, _) -> {},
                        new ConcurrentHashMap<>(),
                        1);
        var copier = new FileCopier(endpoint.bucket("bucket"), context);

        assertThatThrownBy(() -> copier.upload(file, "key", ObjectAttributes.DEFAULT, Map.of()))
                .hasMessageContaining("changed during the copy");

        assertThat(objects).isEmpty();
        assertThat(context.uploads()).isEmpty();
    }

    @Test
    void aFileThatChangesDuringTheCommitIsUploadedAgain() throws IOException {
        Files.setLastModifiedTime(Files.writeString(file, "old"), FileTime.fromMillis(1));
        textAtCommit.set("new");

        transfers.copy(new Local(tree), BUCKET, items(new Local(tree)), progress);

        assertThat(objects).containsExactly(Map.entry("key", "new"));
        assertThat(progress.outcome().copied()).isOne();
    }

    @Test
    void aMoveKeepsAChangeThatRestoredTheTime() throws IOException {
        Files.writeString(file, "old");
        textAtCommit.set("new");

        new Moves(transfers).move(new Local(tree), BUCKET, items(new Local(tree)), progress);

        assertThat(objects).containsExactly(Map.entry("key", "new"));
        assertThat(tree).isEmptyDirectory();
    }

    @Test
    void allHardLinksOfAFileAreMoved() throws IOException {
        Files.write(file, new byte[600_000]);
        for (int i = 0; i < 20; i++) {
            Files.createLink(tree.resolve("link" + i), file);
        }

        new Moves(transfers).move(new Local(tree), BUCKET, items(new Local(tree)), progress);

        assertThat(errors.toString()).isEmpty();
        assertThat(objects).hasSize(21);
    }

    @Test
    void aBrokenLinkIsNeverUpToDate() throws IOException {
        Files.createSymbolicLink(file, Path.of("abc"));
        objects.put("key", "abc");

        assertThat(transfers.compare(new Local(tree), BUCKET).copies()).hasSize(1);
    }

    @Test
    void noTransferOverwritesItsOwnSource() throws IOException {
        objects.putAll(Map.of("a/x", "1", "a/b/x", "2"));
        Remote outer = new Remote("bucket", "a");
        Remote inner = new Remote("bucket", "a/b");
        List<TransferItem> items = items(outer);

        assertThatThrownBy(() -> transfers.copy(outer, inner, items, progress))
                .hasMessageContaining("overlap at s3://bucket/a/b/x");
        assertThatThrownBy(() -> new Moves(transfers).move(outer, inner, items, progress))
                .hasMessageContaining("overlap");
        assertThatThrownBy(() -> transfers.compare(outer, inner)).hasMessageContaining("overlap");
        assertThatThrownBy(() -> transfers.compare(inner, outer)).hasMessageContaining("overlap");
        assertThat(transfers.compare(outer, new Remote("bucket", "ab")).copies()).hasSize(2);
    }

    @Test
    void twoObjectsAreNotMovedToOneFileThroughALink() throws IOException {
        objects.putAll(Map.of("a/x", "1", "b/x", "2"));
        Files.createSymbolicLink(tree.resolve("b"), Files.createDirectory(tree.resolve("a")));
        List<TransferItem> items = items(BUCKET);

        assertThatThrownBy(
                        () -> new Moves(transfers).move(BUCKET, new Local(tree), items, progress))
                .hasMessageContaining("nothing was moved");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "x/y", "x/y/z"})
    void aKeyThatIsAlsoAPrefixIsAClearFailure(String first) throws IOException {
        objects.put(first, "1");
        transfers.copy(BUCKET, new Local(tree), items(BUCKET), progress);
        objects.clear();
        objects.put(first.equals("x") ? "x/y/z" : "x", "2");

        transfers.copy(BUCKET, new Local(tree), items(BUCKET), progress);

        assertThat(tree.resolve(first)).hasContent("1");
        assertThat(errors.toString())
                .contains("x cannot be both a file and a directory")
                .doesNotContain("Exception");
    }

    /** Replaces a file's content and keeps its inode and its time, as {@code cp -p} can. */
    private static void rewrite(Path file, String text) throws IOException {
        FileStamp before = FileStamp.read(file);
        do {
            Files.setLastModifiedTime(Files.writeString(file, text), before.modified());
        } while (FileStamp.read(file).changed().equals(before.changed()));
    }

    private List<TransferItem> items(TransferLocation source) throws IOException {
        return List.copyOf(TransferListing.of(source, endpoint).values());
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String key = exchange.getRequestURI().getPath().replaceFirst("^/bucket/?", "");
            String query = Objects.toString(exchange.getRequestURI().getQuery(), "");
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            String method = exchange.getRequestMethod();
            String response = key.isEmpty() ? listing(query) : objects.getOrDefault(key, "");
            if (query.startsWith("uploads")) {
                response = "<Started><UploadId>1</UploadId></Started>";
            } else if (method.equals("POST") || (method.equals("PUT") && query.isEmpty())) {
                String text = textAtCommit.getAndSet("");
                if (!text.isEmpty()) {
                    rewrite(file, text);
                }
                objects.put(key, body);
            }
            var headers = exchange.getResponseHeaders();
            headers.set("ETag", "e");
            headers.set("Last-Modified", "Mon, 04 Mar 2019 05:06:07 GMT");
            headers.set("Content-Length", Integer.toString(response.length()));
            boolean hasBody = !method.equals("HEAD") && !response.isEmpty();
            exchange.sendResponseHeaders(200, hasBody ? response.length() : -1);
            if (hasBody) {
                exchange.getResponseBody().write(response.getBytes(UTF_8));
            }
        }
    }

    /** Every object is newer than any file. */
    private String listing(String query) {
        String prefix = query.replaceFirst(".*prefix=([^&]*).*|.*", "$1");
        return objects.entrySet().stream()
                .filter(one -> one.getKey().startsWith(prefix))
                .map(one ->
                        "<Contents><Key>%s</Key><ETag>e</ETag><Size>%d</Size><LastModified>2200-01-01T00:00:00.000Z</LastModified></Contents>"
                                .formatted(one.getKey(), one.getValue().length()))
                .collect(Collectors.joining("", "<R><IsTruncated>false</IsTruncated>", "</R>"));
    }
}
