package io.cyxcloud.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.jobs.copy.CopyContext;
import io.cyxcloud.jobs.copy.FileCopier;
import io.cyxcloud.jobs.copy.FileStamp;
import io.cyxcloud.runtime.process.PinnedFile;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.MirrorPlan;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs transfers against a bucket in memory. */
class TransfersTest {
    private static final Remote BUCKET = new Remote("bucket", "");
    private static final String ANNOTATED =
            "<AnnotationList><Annotations><E><AnnotationName>n</AnnotationName></E></Annotations></AnnotationList>";

    private final Map<String, String> objects = new ConcurrentSkipListMap<>();
    private final AtomicReference<String> textAtCommit = new AtomicReference<>("");
    private final AtomicReference<FileChange> atRead = new AtomicReference<>(() -> {});
    private final String listedTime = IsoTime.format(System.currentTimeMillis() + 1_800_000);
    private final List<String> objectRequests = new CopyOnWriteArrayList<>();
    private final AtomicReference<UnaryOperator<String>> etags =
            new AtomicReference<>(TransfersTest::md5);
    private final Map<String, String> annotations = new ConcurrentHashMap<>();
    private final Map<String, String> tags = new ConcurrentHashMap<>();
    private final AtomicBoolean verifies = new AtomicBoolean();
    private final AtomicBoolean deniesAnnotating = new AtomicBoolean();
    private final AtomicReference<String> unreadableKey = new AtomicReference<>("none");
    private final StringWriter errors = new StringWriter();
    private final TransferProgress progress =
            new TransferProgress(new PrintWriter(errors), false, 2, 0);

    /** Gives objects ETags that look like their MD5s but are not, as Amazon's SSE-KMS does. */
    private final AtomicBoolean isEncrypted = new AtomicBoolean();

    private final HttpServer server;
    private final S3Endpoint endpoint;
    private final Transfers transfers;
    private final Path tree;
    private final Path file;
    private final Path cache;

    private interface FileChange {
        void apply() throws IOException;
    }

    TransfersTest(@TempDir Path tree, @TempDir Path cache) throws IOException {
        this.cache = cache;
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
        transfers.close();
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

        new Moves(transfers, false).move(new Local(tree), BUCKET, items(new Local(tree)), progress);

        assertThat(objects).containsExactly(Map.entry("key", "new"));
        assertThat(tree).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMoveKeepsAWriteThatFollowsTheUpload(boolean isNameTaken) throws IOException {
        Files.writeString(file, "old");
        // The upload of such an object is followed by a read, just before the deletion.
        isEncrypted.set(true);
        try (FileChannel writer = FileChannel.open(file, WRITE)) {
            atRead.set(() -> {
                writer.write(UTF_8.encode("newer"));
                if (isNameTaken) {
                    Files.writeString(file, "other");
                }
            });

            new Moves(transfers, false)
                    .move(new Local(tree), BUCKET, items(new Local(tree)), progress);
        }

        List<TransferItem> left = items(new Local(tree));
        assertThat(left).hasSize(isNameTaken ? 2 : 1);
        assertThat(file).hasContent(isNameTaken ? "other" : "newer");
        assertThat(tree.resolve(left.getLast().name())).hasContent("newer");
        assertThat(errors.toString()).contains("changed during the move", left.getLast().name());
        assertThat(progress.outcome().copied()).isZero();
    }

    @Test
    void aMoveKeepsAFileThatIsCreatedJustBeforeTheDeletion() throws IOException {
        Files.writeString(file, "old");
        isEncrypted.set(true);
        atRead.set(() -> Files.writeString(file, "new"));

        new Moves(transfers, false).move(new Local(tree), BUCKET, items(new Local(tree)), progress);

        assertThat(objects).containsExactly(Map.entry("key", "old"));
        assertThat(items(new Local(tree))).hasSize(1);
        assertThat(file).hasContent("new");
    }

    @Test
    void aLongNameAndARelativeLinkAreMoved() throws IOException {
        Path target = Files.writeString(cache.resolve("target"), "1");
        Files.createSymbolicLink(tree.resolve("n".repeat(255)), tree.relativize(target));

        new Moves(transfers, false).move(new Local(tree), BUCKET, items(new Local(tree)), progress);

        assertThat(tree).isEmptyDirectory();
        assertThat(target).hasContent("1");
    }

    @Test
    void allHardLinksOfAFileAreMoved() throws IOException {
        Files.write(file, new byte[600_000]);
        for (int i = 0; i < 20; i++) {
            Files.createLink(tree.resolve("link" + i), file);
        }

        new Moves(transfers, false).move(new Local(tree), BUCKET, items(new Local(tree)), progress);

        assertThat(errors.toString()).isEmpty();
        assertThat(objects).hasSize(21);
    }

    @Test
    void aBrokenLinkIsNeverUpToDate() throws IOException {
        Files.createSymbolicLink(file, Path.of("abc"));
        objects.put("key", "abc");

        assertThat(plan(new Local(tree), BUCKET).copies()).hasSize(1);
    }

    @Test
    void noTransferOverwritesItsOwnSource() throws IOException {
        objects.putAll(Map.of("a/x", "1", "a/b/x", "2"));
        Remote outer = new Remote("bucket", "a");
        Remote inner = new Remote("bucket", "a/b");
        List<TransferItem> items = items(outer);

        assertThatThrownBy(() -> transfers.copy(outer, inner, items, progress))
                .hasMessageContaining("overlap at s3://bucket/a/b/x");
        assertThatThrownBy(() -> new Moves(transfers, false).move(outer, inner, items, progress))
                .hasMessageContaining("overlap");
        assertThatThrownBy(() -> plan(outer, inner)).hasMessageContaining("overlap");
        assertThatThrownBy(() -> plan(inner, outer)).hasMessageContaining("overlap");
        assertThat(plan(outer, new Remote("bucket", "ab")).copies()).hasSize(2);
    }

    @Test
    void twoObjectsAreNotMovedToOneFileThroughALink() throws IOException {
        objects.putAll(Map.of("a/x", "1", "b/x", "2"));
        Files.createSymbolicLink(tree.resolve("b"), Files.createDirectory(tree.resolve("a")));
        List<TransferItem> items = items(BUCKET);

        assertThatThrownBy(() ->
                        new Moves(transfers, false).move(BUCKET, new Local(tree), items, progress))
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMirrorUploadsEveryChangeOfTheSameSize(boolean encrypted) throws IOException {
        isEncrypted.set(encrypted);
        Path older = Files.writeString(Files.createDirectory(tree.resolve("b")).resolve("k"), "2");
        Path newer = Files.writeString(Files.createDirectory(tree.resolve("a")).resolve("k"), "1");
        Files.setLastModifiedTime(older, Files.getLastModifiedTime(newer));
        Local source = new Local(tree.resolve("a"));
        assertThat(mirror(source, BUCKET)).isOne();
        assertUnchanged(source, BUCKET);

        Files.move(tree.resolve("a"), tree.resolve("c"));
        Files.move(tree.resolve("b"), tree.resolve("a"));
        assertThat(mirror(source, BUCKET)).as("a renamed directory").isOne();
        assertThat(objects).containsEntry("k", "2");

        rewrite(newer, "3");
        assertThat(mirror(source, BUCKET)).as("a restored time").isOne();
        assertThat(objects).containsEntry("k", "3");

        objects.put("k", "4");
        assertThat(mirror(source, BUCKET)).as("a late commit, or another client").isOne();
        assertThat(objects).containsEntry("k", "3");
        assertUnchanged(source, BUCKET);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMirrorDownloadsEveryChangeOfTheSameSize(boolean encrypted) throws IOException {
        isEncrypted.set(encrypted);
        for (String text : List.of("1", "2")) {
            objects.put("key", text);
            assertThat(mirror(BUCKET, new Local(tree))).isOne();
            assertUnchanged(BUCKET, new Local(tree));
        }

        rewrite(file, "3");

        assertThat(mirror(BUCKET, new Local(tree))).isOne();
        assertThat(file).hasContent("2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMirrorCopiesEveryChangeOfTheSameSize(boolean encrypted) throws IOException {
        isEncrypted.set(encrypted);
        Remote source = new Remote("bucket", "a");
        Remote target = new Remote("bucket", "b");
        objects.putAll(Map.of("a/k", "1", "b/k", "1"));
        assertThat(mirror(source, target)).isZero();

        for (String changed : List.of("b/k", "a/k")) {
            objects.put(changed, "2");
            assertThat(mirror(source, target)).isOne();
            assertThat(objects.get("b/k")).isEqualTo(objects.get("a/k"));
            assertUnchanged(source, target);
        }
    }

    @Test
    void equalEtagsThatAreNoDigestsProveNothing() throws IOException {
        etags.set(_ -> "1");
        objects.putAll(Map.of("a/k", "1", "b/k", "2"));

        assertThat(plan(new Remote("bucket", "a"), new Remote("bucket", "b")).copies()).hasSize(1);
    }

    @Test
    void anEtagIsComputedWithoutARequest() throws IOException {
        objects.put("key", "x".repeat((32 << 20) + 1));
        Files.writeString(file, objects.get("key"));
        String part = md5("x".repeat(16 << 20));
        byte[] ofParts =
                MessageDigests.of("MD5").digest(HexFormat.of().parseHex(part + part + md5("x")));

        for (String etag :
                List.of(md5(Files.readString(file)), HexFormat.of().formatHex(ofParts) + "-3")) {
            etags.set(_ -> etag);
            assertThat(plan(new Local(tree), BUCKET).copies()).isEmpty();
        }
        assertThat(objectRequests).isEmpty();
    }

    @Test
    void aMirrorFailsUntilACopyHasItsAnnotations() throws IOException {
        Remote source = new Remote("bucket", "a");
        Remote target = new Remote("bucket", "b");
        objects.put("a/k", "1");
        annotations.put("a/k", "text");
        deniesAnnotating.set(true);
        for (int run = 0; run < 2; run++) {
            Mirror mirror = new Mirror(transfers, source, target, cache, Instant.now(), false);
            assertThat(mirror.apply(mirror.plan().withoutSurplus(), progress)).isFalse();
            mirror.save();
            assertThat(objects).containsEntry("b/k", "1");
        }

        deniesAnnotating.set(false);
        assertThat(mirror(source, target)).isOne();
        assertThat(annotations).containsEntry("b/k", "text");
        assertUnchanged(source, target);
    }

    @Test
    void aKilledMirrorLeavesNoRecordOfTheCopyThatItReplaced() throws IOException {
        Remote source = new Remote("bucket", "a");
        Remote target = new Remote("bucket", "b");
        objects.put("a/k", "1");
        annotations.put("a/k", "text");
        assertThat(mirror(source, target)).isOne();
        objects.remove("b/k");
        annotations.remove("b/k");

        deniesAnnotating.set(true);
        Mirror killed = new Mirror(transfers, source, target, cache, Instant.now(), false);
        assertThat(killed.apply(killed.plan(), progress)).isFalse();
        assertThat(objects).containsEntry("b/k", "1");

        deniesAnnotating.set(false);
        assertThat(mirror(source, target)).isOne();
        assertThat(annotations).containsEntry("b/k", "text");
    }

    @Test
    void aMirrorAcceptsAnUnreadableCopyUnlessItNeedsAnnotations() throws IOException {
        Remote source = new Remote("bucket", "a");
        Remote target = new Remote("bucket", "b");
        objects.putAll(Map.of("a/k", "1", "b/k", "1"));
        unreadableKey.set("b/k");
        assertThat(plan(source, target).copies()).isEmpty();

        assertThat(
                        new Mirror(transfers, source, target, cache, Instant.now(), true)
                                .plan()
                                .copies())
                .as("a run that verifies")
                .hasSize(1);

        annotations.put("a/k", "text");
        assertThat(plan(source, target).copies()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void verifyingCopiesAddedChangedAndRemovedAttributes(boolean isTag) throws IOException {
        Map<String, String> values = isTag ? tags : annotations;
        Remote source = new Remote("bucket", "a");
        Remote target = new Remote("bucket", "b");
        objects.put("a/k", "1");
        assertThat(mirror(source, target)).isOne();

        for (String value : List.of("added", "changed", "")) {
            values.compute("a/k", (_, _) -> value.isEmpty() ? null : value);
            verifies.set(false);
            assertUnchanged(source, target);

            verifies.set(true);
            assertThat(mirror(source, target)).as(value).isOne();
            assertThat(values.getOrDefault("b/k", "")).isEqualTo(value);
            assertThat(mirror(source, target)).isZero();
        }
    }

    @Test
    void verifyingComparesARecordedFileAgain() throws IOException {
        etags.set(_ -> "1");
        Files.writeString(file, "1");
        assertThat(mirror(new Local(tree), BUCKET)).isOne();
        objects.put("key", "2");
        assertUnchanged(new Local(tree), BUCKET);

        verifies.set(true);
        assertThat(mirror(new Local(tree), BUCKET)).isOne();
    }

    @Test
    void aFileThatHasJustChangedIsComparedAgain() throws IOException {
        isEncrypted.set(true);
        objects.put("key", "1");
        Instant now = FileStamp.read(Files.writeString(file, "1")).changed().toInstant();

        for (int run = 0; run < 2; run++) {
            Mirror mirror = new Mirror(transfers, new Local(tree), BUCKET, cache, now, false);
            assertThat(mirror.plan().copies()).isEmpty();
            mirror.save();
        }

        assertThat(objectRequests).containsExactly("GET", "GET");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMirrorFindsAWriteToAMappedPageThatWasDirty(boolean isPresent) throws IOException {
        assumeThat(Files.getFileStore(tree).type()).isNotEqualTo("tmpfs");
        if (isPresent) {
            objects.put("key", "1");
        }
        try (FileChannel channel = FileChannel.open(Files.writeString(file, "0"), READ, WRITE)) {
            MappedByteBuffer page = channel.map(FileChannel.MapMode.READ_WRITE, 0, 1);
            page.put(0, (byte) '1');
            // The next write may fall into the same tick of the clock.
            Files.setLastModifiedTime(file, FileTime.fromMillis(1));
            assertThat(mirror(new Local(tree), BUCKET)).isEqualTo(isPresent ? 0 : 1);

            page.put(0, (byte) '2');

            assertThat(mirror(new Local(tree), BUCKET)).isOne();
            assertThat(objects).containsEntry("key", "2");
        }
    }

    @Test
    void aDamagedCacheIsReplacedAndAnUnusedOneRemoved() throws IOException {
        Path unused =
                Files.setLastModifiedTime(
                        Files.createFile(cache.resolve("x")), FileTime.fromMillis(1));
        isEncrypted.set(true);
        Files.writeString(file, "1");
        assertThat(mirror(new Local(tree), BUCKET)).isOne();
        assertThat(unused).doesNotExist();
        try (Stream<Path> files = Files.list(cache)) {
            Files.write(files.findFirst().orElseThrow(), new byte[] {-1, 0});
        }

        assertThat(mirror(new Local(tree), BUCKET)).isZero();
        assertUnchanged(new Local(tree), BUCKET);
    }

    @Test
    void twoObjectsInOneFileAreAFailure() throws IOException {
        objects.putAll(Map.of("a/x", "1", "b/x", "2"));
        Files.createSymbolicLink(tree.resolve("b"), Files.createDirectory(tree.resolve("a")));

        assertThatThrownBy(() -> transfers.copy(BUCKET, new Local(tree), items(BUCKET), progress))
                .hasMessageContaining("no longer has the content");
        assertThatThrownBy(() -> mirror(BUCKET, new Local(tree)))
                .hasMessageContaining("no longer has the content");
    }

    @Test
    void deletingWhatALinkLeadsToIsAFailure() throws IOException {
        objects.put("key", "1");
        Files.createSymbolicLink(file, Files.writeString(tree.resolve("surplus"), "1"));

        assertThatThrownBy(() -> mirror(BUCKET, new Local(tree)))
                .hasMessageContaining("no longer has the content");
        assertThat(mirror(BUCKET, new Local(tree))).isOne();
        assertThat(file).hasContent("1");
    }

    @ParameterizedTest
    @ValueSource(ints = {0600, 0440, 0755, 0666, 06755})
    void aDownloadKeepsTheModeButNoSpecialBits(int mode) throws IOException {
        objects.put("key", "new");
        Files.setAttribute(Files.writeString(file, "old"), "unix:mode", mode);

        assertThat(mirror(BUCKET, new Local(tree))).isOne();

        assertThat(file).hasContent("new");
        assertThat((int) Files.getAttribute(file, "unix:mode") & 07777).isEqualTo(mode & 0777);
        assertUnchanged(BUCKET, new Local(tree));
    }

    @Test
    void aLinkInPlaceOfThePartialFileIsNotFollowed(@TempDir Path outside) throws IOException {
        objects.put("key", "new");
        Files.setAttribute(Files.writeString(file, "old"), "unix:mode", 0666);
        Path other = Files.writeString(outside.resolve("other"), "private");
        FileStamp before = FileStamp.read(other);
        atRead.set(() -> {
            try (var partials = Files.newDirectoryStream(tree, ".*.part")) {
                for (Path partial : partials) {
                    Files.delete(partial);
                    Files.createSymbolicLink(partial, other);
                }
            }
        });

        assertThatThrownBy(() ->
                        transfers.copy(
                                new Remote("bucket", "key"),
                                new Local(file),
                                items(BUCKET).iterator().next(),
                                progress))
                .hasMessageContaining("another program");

        assertThat(FileStamp.read(other)).isEqualTo(before);
        assertThat(file).hasContent("old");
    }

    @Test
    void aFileInPlaceOfALinkGrantsNoMoreThanItsTarget(@TempDir Path outside) throws IOException {
        objects.put("key", "new");
        Path other = Files.writeString(outside.resolve("other"), "old");
        Files.createSymbolicLink(file, Files.setAttribute(other, "unix:mode", 0640));

        assertThat(mirror(BUCKET, new Local(tree))).isOne();

        assertThat((int) Files.getAttribute(file, "unix:mode") & 07777).isEqualTo(0600);
        assertThat(other).hasContent("old");
    }

    @Test
    @Tag("faults")
    void aDownloadKeepsTheGroupAndTheAclOnlyOfAnOwnFile() throws Exception {
        objects.putAll(Map.of("key", "new", "foreign", "new"));
        var _ =
                shell(
                        "echo | tee key foreign; chmod 660 *; chown 5 foreign; chgrp 6 *; setfacl -m u:7:r,g::- key");
        String before = shell("getfacl key");

        assertThat(mirror(BUCKET, new Local(tree))).isEqualTo(2);

        assertThat(shell("getfacl key")).isEqualTo(before);
        assertThat(shell("stat -c '%u %g %a' foreign")).isEqualTo("0 0 600\n");
    }

    @ParameterizedTest
    @Tag("faults")
    @ValueSource(
            strings = {
                "ln -s $0 d; chown -h 5 d",
                "ln -s $0 d; chown 5 .",
                "ln -s $0 $0/next; chown -h 5 $0/next; ln -s $0/next d"
            })
    void anotherUsersLinkLeadsOnlyToThatUsersFiles(String plant, @TempDir Path outside)
            throws Exception {
        Path secret = Files.writeString(outside.resolve("secret"), "old");
        var _ = shell(plant.replace("$0", outside.toString()));
        var item = List.of(new TransferItem("d/secret", 3, 0, ""));
        objects.putAll(Map.of("d/secret", "new", "d/below/key", "new"));

        transfers.copy(BUCKET, new Local(tree), items(BUCKET), progress);
        transfers.copy(new Local(tree), BUCKET, item, progress);
        assertThatThrownBy(() -> PinnedFile.delete(tree.resolve("d/secret")))
                .hasMessageContaining("another user controls the link");

        assertThat(errors.toString().lines().filter(line -> line.contains("another user")))
                .hasSize(3);
        assertThat(secret).hasContent("old");
        assertThat(outside.resolve("below")).doesNotExist();
        assertThat(objects).containsEntry("d/secret", "new");

        Files.setAttribute(outside, "unix:uid", 5);
        transfers.copy(BUCKET, new Local(tree), items(BUCKET), progress);
        assertThat(secret).hasContent("new");
    }

    @Test
    void aLinkInPlaceOfADirectoryDoesNotRedirectADownload(@TempDir Path outside)
            throws IOException {
        objects.put("d/key", "new");
        Path directory = Files.createDirectory(tree.resolve("d"));
        Path other = Files.writeString(outside.resolve("key"), "old");
        atRead.set(() -> {
            try (var partials = Files.newDirectoryStream(directory, ".*.part")) {
                for (Path partial : partials) {
                    Files.createLink(outside.resolve(partial.getFileName()), partial);
                    Files.move(directory, tree.resolve("moved"));
                    Files.createSymbolicLink(directory, outside);
                    atRead.set(() -> {});
                }
            }
        });

        assertThatThrownBy(() -> transfers.copy(BUCKET, new Local(tree), items(BUCKET), progress))
                .hasMessageContaining("no longer has the content");

        assertThat(other).hasContent("old");
        assertThat(tree.resolve("moved/key")).hasContent("new");
    }

    @Test
    @Tag("faults")
    void anotherUsersLinkNeverLeadsThroughProc(@TempDir Path outside) throws Exception {
        objects.put("key", "1");
        Files.setAttribute(Files.writeString(outside.resolve("own"), "1"), "unix:uid", 5);
        var _ = shell("ln -s /proc/self/root%s/own key; chown -h 5 key".formatted(outside));
        Mirror mirror = new Mirror(transfers, new Local(tree), BUCKET, cache, Instant.now(), false);

        assertThat(mirror.apply(mirror.plan(), progress)).isFalse();
        assertThat(errors.toString()).contains("another user controls the link " + file);

        var _ = shell("chown -h 0 key");
        assertThat(mirror(new Local(tree), BUCKET)).isZero();
    }

    @Test
    void aLoopOfLinksIsAFailedCopy() throws IOException {
        objects.put("key/below", "1");
        Files.createSymbolicLink(file, file);

        transfers.copy(BUCKET, new Local(tree), items(BUCKET), progress);

        assertThat(errors.toString()).contains(file + "/below: too many levels");
    }

    private String shell(String script) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder("sh", "-ec", script)
                        .directory(tree.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    void aDownloadReplacesNoPipe() throws Exception {
        objects.put("key", "1");
        var _ = shell("mkfifo key");

        transfers.copy(BUCKET, new Local(tree), items(BUCKET), progress);

        assertThat(errors.toString()).contains("not a regular file");
        assertThat(Files.isRegularFile(file)).isFalse();
    }

    @Test
    void aFileWithoutASizeIsNotUploadedEmpty() throws IOException {
        Files.createSymbolicLink(file, Path.of("/proc/version"));

        transfers.copy(new Local(tree), BUCKET, items(new Local(tree)), progress);

        assertThat(errors.toString()).contains("reports no size");
        assertThat(objects).isEmpty();
    }

    @Test
    void deletingAnotherHardLinkIsNoFailure() throws IOException {
        objects.put("key", "1");
        Files.createLink(tree.resolve("surplus"), Files.writeString(file, "1"));

        assertThat(mirror(BUCKET, new Local(tree))).isZero();
    }

    @Test
    void aFileAndADirectorySwapNames() throws IOException {
        objects.putAll(Map.of("x/deep/y", "1", "z", "2"));
        assertThat(mirror(BUCKET, new Local(tree))).isEqualTo(2);
        objects.clear();
        objects.putAll(Map.of("x", "3", "z/q", "4"));

        assertThat(mirror(BUCKET, new Local(tree))).isEqualTo(2);

        assertThat(tree.resolve("x")).hasContent("3");
        assertThat(tree.resolve("z/q")).hasContent("4");
    }

    @Test
    void withoutDeletionOnlyThePartialFilesOfKilledDownloadsAreRemoved() throws IOException {
        objects.put("x", "1");
        Path kept =
                Files.writeString(Files.createDirectory(tree.resolve("x")).resolve(".a.part"), "2");
        Path partial = Files.writeString(tree.resolve("." + UUID.randomUUID() + ".part"), "3");
        Mirror mirror =
                new Mirror(
                        transfers,
                        BUCKET,
                        new Local(tree),
                        cache,
                        Instant.now().plusSeconds(1),
                        false);

        assertThat(mirror.apply(mirror.plan().withoutSurplus(), progress)).isFalse();

        assertThat(kept).hasContent("2");
        assertThat(partial).doesNotExist();
    }

    @Test
    void aKilledDownloadBehindALinkIsRemoved(@TempDir Path outside) throws IOException {
        objects.put("link/x", "1");
        Files.createSymbolicLink(tree.resolve("link"), outside);
        Path partial = Files.createFile(outside.resolve("." + UUID.randomUUID() + ".part"));

        assertThat(mirror(BUCKET, new Local(tree))).isOne();

        assertThat(partial).doesNotExist();
        assertThat(outside.resolve("x")).hasContent("1");
    }

    @Test
    void nothingIsDeletedAfterAFailedCopy() throws IOException {
        objects.put("key/below", "1");
        Files.createSymbolicLink(file, Path.of("unmounted"));
        Mirror mirror = new Mirror(transfers, new Local(tree), BUCKET, cache, Instant.now(), false);
        MirrorPlan plan = mirror.plan();

        assertThat(mirror.apply(plan, progress)).isFalse();
        assertThat(objects).containsOnlyKeys("key/below");
    }

    /** Mirrors with deletion, long after the last change, and returns the number of copies. */
    private int mirror(TransferLocation source, TransferLocation target) throws IOException {
        Instant later = Instant.now().plusSeconds(3_600);
        Mirror mirror = new Mirror(transfers, source, target, cache, later, verifies.get());
        MirrorPlan plan = mirror.plan();
        assertThat(mirror.apply(plan, progress)).as(errors::toString).isTrue();
        mirror.save();
        return plan.copies().size();
    }

    private void assertUnchanged(TransferLocation source, TransferLocation target)
            throws IOException {
        objectRequests.clear();
        assertThat(mirror(source, target)).isZero();
        assertThat(objectRequests).isEmpty();
    }

    private MirrorPlan plan(TransferLocation source, TransferLocation target) throws IOException {
        return new Mirror(transfers, source, target, cache, Instant.now(), false).plan();
    }

    private String etag(String key) {
        return etags.get().apply((isEncrypted.get() ? key : "") + objects.getOrDefault(key, ""));
    }

    private static String md5(String text) {
        return HexFormat.of().formatHex(MessageDigests.of("MD5").digest(text.getBytes(UTF_8)));
    }

    /** Replaces a file's content and keeps its inode and its time, as {@code cp -p} can. */
    private static void rewrite(Path file, String text) throws IOException {
        FileStamp before = FileStamp.read(file);
        do {
            Files.setLastModifiedTime(Files.writeString(file, text), before.modified());
        } while (FileStamp.read(file).changed().equals(before.changed()));
    }

    private List<TransferItem> items(TransferLocation source) throws IOException {
        return List.copyOf(transfers.list(source, endpoint, _ -> true));
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String key = exchange.getRequestURI().getPath().replaceFirst("^/bucket/?", "");
            String query = Objects.toString(exchange.getRequestURI().getQuery(), "");
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            String method = exchange.getRequestMethod();
            boolean annotates = method.equals("PUT") && query.startsWith("annotation");
            if (key.equals(unreadableKey.get()) || (annotates && deniesAnnotating.get())) {
                exchange.sendResponseHeaders(403, -1);
                return;
            }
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
            if (!key.isEmpty()) {
                objectRequests.add(method);
                if (method.equals("GET")) {
                    atRead.get().apply();
                }
            }
            String from = exchange.getRequestHeaders().getFirst("x-amz-copy-source");
            if (from != null) {
                objects.put(key, objects.getOrDefault(from.replaceFirst("^/?bucket/", ""), ""));
                response = "<Copied><ETag>%s</ETag></Copied>".formatted(etag(key));
                String tagging = exchange.getRequestHeaders().getFirst("x-amz-tagging");
                tags.compute(key, (_, _) -> tagging == null ? null : tagging.replace("t=", ""));
                annotations.remove(key);
            } else if (annotates) {
                annotations.put(key, body);
            } else if (query.contains("annotationName")) {
                response = annotations.getOrDefault(key, "");
            } else if (query.startsWith("annotation")) {
                response = annotations.containsKey(key) ? ANNOTATED : "<AnnotationList/>";
            } else if (query.startsWith("tagging")) {
                response =
                        tags.containsKey(key)
                                ? "<Tagging><TagSet><Tag><Key>t</Key><Value>%s</Value></Tag></TagSet></Tagging>"
                                        .formatted(tags.get(key))
                                : "";
            }
            var headers = exchange.getResponseHeaders();
            if (!query.startsWith("annotation")) {
                headers.set("ETag", etag(key));
                headers.set("Last-Modified", "Mon, 04 Mar 2019 05:06:07 GMT");
            }
            headers.set("Content-Length", Integer.toString(response.length()));
            boolean hasBody = !method.equals("HEAD") && !response.isEmpty();
            exchange.sendResponseHeaders(200, hasBody ? response.length() : -1);
            if (hasBody) {
                exchange.getResponseBody().write(response.getBytes(UTF_8));
            }
        }
    }

    /** Every object is newer than any file, but not than the start of {@link #mirror}. */
    private String listing(String query) {
        String prefix = query.replaceFirst(".*prefix=([^&]*).*|.*", "$1");
        return objects.entrySet().stream()
                .filter(one -> one.getKey().startsWith(prefix))
                .map(one ->
                        "<Contents><Key>%s</Key><ETag>%s</ETag><Size>%d</Size><LastModified>%s</LastModified></Contents>"
                                .formatted(
                                        one.getKey(),
                                        etag(one.getKey()),
                                        one.getValue().length(),
                                        listedTime))
                .collect(Collectors.joining("", "<R><IsTruncated>false</IsTruncated>", "</R>"));
    }
}
