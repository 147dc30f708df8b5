package io.cyxcloud.tools.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a transfer does with the entries of a local tree. None sends a request. */
class LocalTreeTest {
    private static final TransferLocation BUCKET = TransferLocation.parse("s3://bucket");

    private final S3Endpoint endpoint =
            new S3Endpoint(
                    new S3Connection(
                            URI.create("http://127.0.0.1:1"),
                            "us-east-1",
                            S3Endpoint.keyPair("key", "secret"),
                            null));
    private final Transfers transfers = new Transfers(endpoint);
    private final StringWriter errors = new StringWriter();
    private final Path tree;
    private final Path outside;

    LocalTreeTest(@TempDir Path root) throws IOException {
        tree = Files.createDirectory(root.resolve("tree"));
        outside = Files.createDirectory(root.resolve("outside"));
        Files.writeString(outside.resolve("file"), "text");
    }

    @AfterEach
    void close() {
        endpoint.close();
    }

    @Test
    void linksAreFollowed() throws IOException {
        Path link = Files.createSymbolicLink(tree.resolve("link"), outside);
        Files.createSymbolicLink(tree.resolve("alias"), outside.resolve("file"));

        assertThat(list(link)).extracting(TransferItem::name).containsExactly("file");
        assertThat(list(tree)).extracting(TransferItem::name).containsExactly("alias", "link/file");
        assertThat(list(tree)).extracting(TransferItem::sizeBytes).containsOnly(4L);
    }

    @Test
    void aBackslashIsPartOfTheName() throws IOException {
        Files.createFile(tree.resolve("a\\b"));
        Files.createFile(Files.createDirectory(tree.resolve("a")).resolve("b"));

        assertThat(list(tree)).extracting(TransferItem::name).containsExactly("a/b", "a\\b");
    }

    @Test
    void aLoopIsAnError() throws IOException {
        Files.createSymbolicLink(tree.resolve("loop"), tree);

        assertThatThrownBy(() -> list(tree)).hasMessageContaining("a directory that contains it");
    }

    @Test
    void entriesWithoutContentAreFailedCopies() throws IOException {
        Files.createSymbolicLink(tree.resolve("broken"), outside.resolve("absent"));
        try (var socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                TransferProgress progress = progress()) {
            socket.bind(UnixDomainSocketAddress.of(tree.resolve("socket")));

            transfers.copy(new Local(tree), BUCKET, list(tree), progress);

            assertThat(progress.outcome().copied()).isZero();
        }
        assertThat(errors.toString())
                .contains("broken is a broken link", "socket is not a regular file");
    }

    @Test
    void eachUndecodableNameIsAFailedTransfer() throws IOException {
        for (String name : List.of("a%E8", "a%E9", "d%E9/b")) {
            Path file = Path.of(URI.create(tree.toUri() + name));
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
        List<TransferItem> items = list(tree);
        assertThat(items).extracting(TransferItem::label).containsExactly("a%E8", "a%E9", "d%E9/b");

        try (TransferProgress progress = progress()) {
            transfers.copy(new Local(tree), BUCKET, items, progress);
            new Moves(transfers, false).move(new Local(tree), BUCKET, items, progress);
        }

        assertThat(errors.toString().lines()).hasSize(6).allMatch(one -> one.endsWith("rename it"));
        assertThat(list(tree)).isEqualTo(items);
    }

    @Test
    void aParentAfterALinkIsThatOfItsTarget() throws IOException {
        Path link = Files.createSymbolicLink(tree.resolve("link"), outside);
        Path other = Files.createDirectory(tree.resolve("outside")).resolve("file");
        Files.createFile(other);
        Path named = link.resolve("../outside");

        transfers.delete(new Local(named), list(named));

        assertThat(other).exists();
        assertThat(outside).isEmptyDirectory();
    }

    @Test
    void nothingIsDeletedBehindALink() throws IOException {
        Path link = Files.createSymbolicLink(tree.resolve("link"), outside);
        Path first = Files.createFile(tree.resolve("first"));
        List<TransferItem> items = list(tree);

        assertThatThrownBy(() -> transfers.delete(new Local(tree), items))
                .hasMessageContaining("nothing was deleted");
        try (TransferProgress progress = progress()) {
            assertThatThrownBy(() ->
                            new Moves(transfers, false)
                                    .move(new Local(tree), BUCKET, items, progress))
                    .hasMessageContaining("nothing was deleted");
        }
        assertThat(List.of(first, outside.resolve("file"))).allMatch(Files::exists);

        transfers.delete(new Local(link), list(link));
        assertThat(outside).isEmptyDirectory();
    }

    private List<TransferItem> list(Path directory) throws IOException {
        return List.copyOf(transfers.list(new Local(directory), BUCKET));
    }

    private TransferProgress progress() {
        return new TransferProgress(new PrintWriter(errors), false, 2, 0);
    }
}
