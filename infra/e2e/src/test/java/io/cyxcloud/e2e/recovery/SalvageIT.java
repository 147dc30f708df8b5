package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.backup.checkpoint.ExportSession;
import io.cyxcloud.backup.files.ClusterFiles;
import io.cyxcloud.e2e.support.AttributedObjects;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/** Checks that a deleted bucket is recovered unchanged from a copy of the disks. */
@ExtendWith(SharedCluster.class)
class SalvageIT {
    private static final String BUCKET = "salvaged";
    private static final String ATTRIBUTED = "salvaged-attributes";
    private static final String FORK = "salvaged-fork";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int PART = 5 << 20;
    private static final int SMALL = 50_000;
    private static final int SMALL_OBJECTS = 200;
    private static final int INLINE_MAX = 16 << 10;

    @TempDir private Path copy;
    @TempDir private Path files;
    private final Random random = new Random(7);
    private final TestCluster cluster;
    private final Path data;
    private final S3AsyncClient s3;
    private final AttributedObjects attributed;

    SalvageIT(TestCluster cluster, S3AsyncClient s3) throws Exception {
        this.cluster = cluster;
        this.data = cluster.directory();
        this.s3 = s3;
        this.attributed = new AttributedObjects(cluster, cluster.credentials());
    }

    @AfterEach
    void close() {
        attributed.close();
    }

    @Test
    void salvagesBucketFromDisks(@TempDir Path secrets) throws Exception {
        s3.createBucket(b -> b.bucket(BUCKET)).join();
        byte[] old = put("twice");
        byte[] now = put("twice");
        byte[] parts = putMultipart("in parts");
        copyRange("in parts", "copied", 100, PART + 100);
        List<byte[]> small = putSmall();
        Map<String, byte[]> forked = putAndFork();
        var samples = attributed.create(ATTRIBUTED);
        copyDisksWithBackup();
        Map<Path, Long> untouched = modificationTimes();
        attributed.delete(ATTRIBUTED);
        Path customerKey =
                Files.writeString(secrets.resolve("key"), AttributedObjects.CUSTOMER_KEY);
        List<String> keys = new ArrayList<>(List.of("twice", "in parts", "copied"));
        IntStream.range(0, SMALL_OBJECTS).forEach(i -> keys.add(i + ""));
        s3.deleteObjects(b ->
                        b.bucket(BUCKET)
                                .delete(d ->
                                        d.objects(
                                                keys.stream()
                                                        .map(key ->
                                                                ObjectIdentifier.builder()
                                                                        .key(key)
                                                                        .build())
                                                        .toList())))
                .join();
        s3.deleteBucket(b -> b.bucket(BUCKET)).join();
        String output =
                Commands.salvage(
                        copy.toString(),
                        "--to",
                        "s3://",
                        "--bucket",
                        BUCKET,
                        "--bucket",
                        ATTRIBUTED,
                        "--customer-key",
                        customerKey.toString(),
                        "--versions",
                        "--key-file",
                        cluster.secrets().keyFile().toString(),
                        "--data",
                        data.toString());
        assertThat(output)
                .contains(
                        "%d versions of %d objects recovered"
                                .formatted(7 + SMALL_OBJECTS, 6 + SMALL_OBJECTS));
        attributed.assertCarried(AttributePath.SALVAGE, samples, ATTRIBUTED);
        for (int i = 0; i < SMALL_OBJECTS; i++) {
            ResponseBytes<GetObjectResponse> restored = get(i + "", null);
            assertThat(restored.asByteArrayUnsafe()).as("%d", i).isEqualTo(small.get(i));
            assertThat(restored.response().metadata()).containsEntry("colour", "blue");
        }
        assertThat(get("in parts", null).asByteArrayUnsafe()).isEqualTo(parts);
        assertThat(get("copied", null).asByteArrayUnsafe())
                .isEqualTo(Arrays.copyOfRange(parts, 100, PART + 100));
        ResponseBytes<GetObjectResponse> newest = get("twice", null);
        assertThat(newest.asByteArrayUnsafe()).isEqualTo(now);
        assertThat(newest.response().contentType()).isEqualTo("text/x-lost");
        assertThat(newest.response().metadata()).containsEntry("colour", "blue");
        assertThat(newest.response().tagCount()).isEqualTo(1);
        ObjectVersion noncurrent =
                s3.listObjectVersions(b -> b.bucket(BUCKET).prefix("twice"))
                        .join()
                        .versions()
                        .getLast();
        assertThat(get("twice", noncurrent.versionId()).asByteArrayUnsafe()).isEqualTo(old);

        Commands.salvage(
                copy.toString(),
                "--to",
                files.toString(),
                "--bucket",
                FORK,
                "--bucket",
                FORK + "-source",
                "--key-file",
                cluster.secrets().keyFile().toString());
        for (String bucket : List.of(FORK, FORK + "-source")) {
            forked.forEach(
                    (key, body) -> assertThat(files.resolve(bucket, key)).hasBinaryContent(body));
        }
        assertThat(modificationTimes()).isEqualTo(untouched);
    }

    private Map<Path, Long> modificationTimes() throws IOException {
        try (var entries = Files.walk(copy)) {
            return entries.collect(
                    Collectors.toMap(path -> path, path -> path.toFile().lastModified()));
        }
    }

    /** Returns the objects of a fork, which no label names. */
    private Map<String, byte[]> putAndFork() {
        String source = FORK + "-source";
        Map<String, byte[]> objects =
                Map.of("inline", bytes(10), "packed", bytes(SMALL), "stream", bytes(2 << 20));
        s3.createBucket(b -> b.bucket(source)).join();
        objects.forEach((key, body) ->
                s3.putObject(b -> b.bucket(source).key(key), AsyncRequestBody.fromBytes(body))
                        .join());
        Commands.output("bucket", "fork", source, FORK, "--data", data.toString());
        return objects;
    }

    /** Writes objects across the whole range of inline sizes. */
    private List<byte[]> putSmall() {
        List<byte[]> bodies = new ArrayList<>();
        List<CompletableFuture<?>> puts = new ArrayList<>();
        for (int i = 0; i < SMALL_OBJECTS; i++) {
            byte[] body = bytes(i * INLINE_MAX / (SMALL_OBJECTS - 1));
            bodies.add(body);
            puts.add(put(i + "", body));
        }
        puts.forEach(CompletableFuture::join);
        return bodies;
    }

    private byte[] put(String key) {
        byte[] body = bytes(SMALL);
        put(key, body).join();
        return body;
    }

    private CompletableFuture<?> put(String key, byte[] body) {
        return s3.putObject(
                b ->
                        b.bucket(BUCKET)
                                .key(key)
                                .contentType("text/x-lost")
                                .metadata(Map.of("colour", "blue"))
                                .tagging("kind=lost"),
                AsyncRequestBody.fromBytes(body));
    }

    private byte[] putMultipart(String key) {
        byte[] body = bytes(PART + SMALL);
        String upload = s3.createMultipartUpload(b -> b.bucket(BUCKET).key(key)).join().uploadId();
        List<CompletedPart> parts =
                Stream.of(2, 1) // The upload order must not matter.
                        .map(number -> {
                            int from = (number - 1) * PART;
                            int to = Math.min(body.length, number * PART);
                            byte[] part = Arrays.copyOfRange(body, from, to);
                            String etag =
                                    s3.uploadPart(
                                                    b ->
                                                            b.bucket(BUCKET)
                                                                    .key(key)
                                                                    .uploadId(upload)
                                                                    .partNumber(number),
                                                    AsyncRequestBody.fromBytes(part))
                                            .join()
                                            .eTag();
                            return CompletedPart.builder().partNumber(number).eTag(etag).build();
                        })
                        .toList()
                        .reversed();
        s3.completeMultipartUpload(b ->
                        b.bucket(BUCKET)
                                .key(key)
                                .uploadId(upload)
                                .multipartUpload(m -> m.parts(parts)))
                .join();
        return body;
    }

    /** Makes an object of slices, which no label names. */
    private void copyRange(String source, String key, int from, int to) {
        String upload = s3.createMultipartUpload(b -> b.bucket(BUCKET).key(key)).join().uploadId();
        String etag =
                s3.uploadPartCopy(b ->
                                b.sourceBucket(BUCKET)
                                        .sourceKey(source)
                                        .destinationBucket(BUCKET)
                                        .destinationKey(key)
                                        .uploadId(upload)
                                        .partNumber(1)
                                        .copySourceRange("bytes=" + from + "-" + (to - 1)))
                        .join()
                        .copyPartResult()
                        .eTag();
        CompletedPart part = CompletedPart.builder().partNumber(1).eTag(etag).build();
        s3.completeMultipartUpload(b ->
                        b.bucket(BUCKET)
                                .key(key)
                                .uploadId(upload)
                                .multipartUpload(m -> m.parts(part)))
                .join();
    }

    /** Copies the disks while they hold a backup of the log, which this cluster does not write. */
    private void copyDisksWithBackup() throws Exception {
        CyxConfig config = cluster.configuration(PeerRole.OPERATOR).load();
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {});
                ClusterFiles files = ClusterFiles.open(config, context, context.metadata(config));
                ExportSession export =
                        new ExportSession(cluster.kafka(), files, files, _ -> {}, _ -> {})) {
            try {
                assertThat(export.run(false)).isPresent();
                copyDisks();
            } finally {
                for (String name : files.list("logs/")) {
                    files.delete(name);
                }
            }
        }
    }

    /** Copies the disks while the nodes run, which gives the state after a power cut. */
    private void copyDisks() {
        // Background work of earlier tests may add or delete segments during an attempt.
        await().atMost(TIMEOUT)
                .ignoreException(UncheckedIOException.class)
                .until(() -> {
                    List<Path> files = diskFiles();
                    if (!files.equals(diskFiles())) {
                        return false;
                    }
                    files.forEach(this::copy);
                    return true;
                });
    }

    private List<Path> diskFiles() throws IOException {
        try (Stream<Path> tree = Files.walk(data)) {
            return tree.filter(Files::isRegularFile)
                    .filter(file -> file.toString().endsWith(".seg"))
                    .toList();
        }
    }

    private void copy(Path segment) {
        Path target = copy.resolve(data.relativize(segment));
        try {
            Files.createDirectories(target.getParent());
            Files.copy(segment, target, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ResponseBytes<GetObjectResponse> get(String key, @Nullable String version) {
        return s3.getObject(
                        b -> b.bucket(BUCKET).key(key).versionId(version),
                        AsyncResponseTransformer.toBytes())
                .join();
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}
