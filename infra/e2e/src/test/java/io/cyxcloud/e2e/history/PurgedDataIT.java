package io.cyxcloud.e2e.history;

import static io.cyxcloud.testkit.cluster.TestBucketClient.content;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.EncryptedBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.e2e.history.DiskSearch.Hit;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.purge.PurgeEvent.StorePurgeRequested;
import io.cyxcloud.events.purge.PurgeState;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** Checks that a completed purge cannot be undone with all of the cluster's disks and its keys. */
@Tag("faults")
@SuppressWarnings("NullAway.Init") // start() sets the fields
class PurgedDataIT {
    private static final String BUCKET = "people";
    private static final List<String> PURGED = List.of("inline", "packed", "multipart");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int PACKED_BYTES = 20_000;
    private static final int NEIGHBOUR_COUNT = 8;
    private static final int SAMPLE_BYTES = 32;

    private final Random random = new Random(Seeds.next());
    private final DiskSearch search = new DiskSearch();
    private Path directory;
    private MachineCluster cluster;
    private TestBucketClient objects;
    private S3AsyncClient s3;
    private CyxConfig config;
    private ProcessContext context;
    private ShardClient shards;

    @BeforeEach
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        open();
        objects.createBucket();
    }

    private void open() throws Exception {
        cluster =
                MachineCluster.start(
                        directory.resolve("data"),
                        4,
                        "log.checkpoints=true",
                        "ingest.packEvery=500ms");
        objects = new TestBucketClient(cluster, BUCKET, 4);
        s3 = objects.client();
        config = cluster.configuration(PeerRole.OPERATOR).load();
        context = ProcessContext.connect(config, false, _ -> {});
        shards = context.shardClient(config);
    }

    @AfterEach
    void stop() throws IOException {
        shards.close();
        context.close();
        objects.close();
        cluster.close();
    }

    @Test
    void noDiskAndNoRecoveryToolYieldsAPurgedObject() throws Exception {
        fillPartitions();
        put("inline", 5_000).join();
        List<String> neighbours = putPack();
        putMultipart();
        for (String key : PURGED) {
            addNeedles(key, storedBody(key));
        }
        annotate("packed", 100);
        annotate("multipart", PACKED_BYTES);

        objects.put("deleted", PACKED_BYTES);
        long beforeDeleteMs =
                context.metadata(config).object(bucket(), "deleted").orElseThrow().sinceMs();
        await().until(() -> System.currentTimeMillis() > beforeDeleteMs);
        objects.delete("deleted");
        assertTheSearchFindsEveryCopy();
        // Rows that move leave copies in both partitions' logs, stores and images.
        int partitionCount = 2 * context.metadata(config).objectPartitions();
        cyxcloud("topics", "grow", String.valueOf(partitionCount), "--yes");

        cyxcloud("object", "purge", BUCKET, "inline", "--yes");
        cyxcloud("object", "purge", BUCKET, "packed", "--yes");
        assertThat(cyxcloud("purges")).contains("inline", "2 pending; waiting for the next pass");
        // This disk has a log replica too.
        Disk disk = cluster.disks().get(2);
        AutoCloseable pulled = cluster.pull(disk);
        var purging =
                new FutureTask<>(() ->
                        cyxcloud(
                                "object",
                                "purge",
                                BUCKET,
                                "multipart",
                                "--yes",
                                "--now",
                                "--wait",
                                "--timeout",
                                "240"));
        Thread.ofPlatform().daemon().start(purging);
        await().atMost(TIMEOUT)
                .until(() -> purges().waitingFor().contains("deleted on " + disk.name()));
        assertThat(purging).isNotDone();
        pulled.close();
        assertThat(purging.get()).contains("no disk holds it any more");

        assertThat(search.inFiles(cluster.directory())).isEmpty();
        assertThat(cyxcloud("purges")).contains("0 pending");
        neighbours.forEach(
                key -> assertThat(objects.get(key)).isEqualTo(content(key, PACKED_BYTES)));
        assertThat(context.metadata(config).findAsOf(bucket(), "deleted", beforeDeleteMs).row())
                .isNotNull();
        assertNoToolRecoversThem(neighbours);
        assertAnExportCopiesOnlyNewFiles();
        storeAShardWithoutPlacement();
        assertAPurgeWaitsForAReplacedDisk();
    }

    @Test
    @Tag("long")
    void aPurgeWaitsForALostWriteUntilItIsForgotten() throws Exception {
        int sizeBytes = 2 << 20;
        Path export = directory.resolve("export");
        objects.put("kept", sizeBytes);
        cyxcloud("log", "checkpoint");
        cyxcloud("log", "export", "--to", export.toString());
        put("lost", sizeBytes).join();
        addNeedles("lost", storedBody("lost"));
        List<Disk> disks = cluster.disks();
        stop();
        List<String> recover =
                new ArrayList<>(List.of("recover", "--from=" + export, "--yes", "--accept-loss"));
        for (Disk disk : disks) {
            DirectoryTree.delete(disk.log());
            recover.add(disk.root().toString());
        }
        var _ = Commands.output(recover.toArray(String[]::new));
        open();
        assertThat(objects.keys()).containsExactly("kept");

        cyxcloud("purges", "--now");
        awaitLostWrites(-1);
        long firstOffset = purges().storeRequestOffset();
        put("later", 5_000).join();
        cyxcloud("object", "purge", BUCKET, "later", "--yes", "--now");
        awaitLostWrites(firstOffset);
        assertThat(cyxcloud("purges")).contains("1 pending");
        assertThat(search.inFiles(cluster.directory()))
                .extracting(Hit::needle)
                .contains("lost ciphertext")
                .noneMatch(name -> name.startsWith("later"));

        cyxcloud("purges", "--forget", "lost-writes");
        cyxcloud("purges", "--wait", "--timeout", "240");
        assertThat(search.inFiles(cluster.directory())).isEmpty();
        assertThat(objects.get("kept")).isEqualTo(content("kept", sizeBytes));
    }

    /** Waits until a pass after the given request to the stores has erased everything else. */
    private void awaitLostWrites(long offset) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        this::purges,
                        state ->
                                state.storeRequestOffset() > offset
                                        && state.waitingFor().contains("--forget lost-writes"));
    }

    /** Only images of some size share their files with later checkpoints. */
    private void fillPartitions() {
        Map<String, String> metadata = Map.of("filler", "x".repeat(2_000));
        for (int batch = 0; batch < 5 * context.metadata(config).objectPartitions(); batch++) {
            String prefix = "filler-" + batch + "-";
            IntStream.range(0, 20)
                    .mapToObj(i ->
                            s3.putObject(
                                    b -> b.bucket(BUCKET).key(prefix + i).metadata(metadata),
                                    AsyncRequestBody.empty()))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private void assertAnExportCopiesOnlyNewFiles() throws IOException {
        Path export = directory.resolve("recovered/export");
        cyxcloud("log", "checkpoint");
        cyxcloud("log", "export", "--to", export.toString());
        var files = new EncryptedBackupStore(new DirectoryBackupStore(export), keys());
        var newest =
                Objects.requireNonNull(RestorePlanner.choose(files, null, _ -> {}).checkpoint());
        assertThat(LogBackup.addedBy(newest)).hasSizeLessThan(newest.files().size());
    }

    /** A gateway that is killed leaves such a shard. The next pass must erase it unasked. */
    private void storeAShardWithoutPlacement() {
        byte[] bytes = body("killed", PACKED_BYTES);
        var chunk = new ChunkId(StreamId.pinned(UUID.randomUUID(), 1), 0);
        var disk = new DiskId(cluster.diskNames().getFirst());
        DiskEndpoint endpoint = context.cluster().map().disk(disk).orElseThrow().endpoint();
        ByteBuf payload = Unpooled.wrappedBuffer(bytes);
        shards.put(disk, endpoint, new ShardId(chunk, 0), payload, Blake3.hash(bytes)).join();
    }

    /** The server formats a missing directory without asking, so nobody has given the disk up. */
    private void assertAPurgeWaitsForAReplacedDisk() throws Exception {
        put("late", 5_000).join();
        Disk old = cluster.disks().getLast();
        Path away = Files.move(old.root(), directory.resolve("replaced"));
        await().atMost(TIMEOUT).until(() -> cyxcloud("machine").contains("replaced"));
        cluster.awaitHealthy(4);
        // That disk may have held the state stores, and a command gives up during their rebuild.
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> storedBody("late"), _ -> true);

        cyxcloud("object", "purge", BUCKET, "late", "--yes", "--now");
        await().atMost(TIMEOUT)
                .until(() -> purges().waitingFor().contains(old.name() + " was replaced"));
        assertThat(cyxcloud("purges")).contains("1 pending");

        DirectoryTree.delete(away);
        cyxcloud("machine", "remove", "--lost", "--yes", old.name().toString());
        cyxcloud("purges", "--wait", "--timeout", "240");
        assertThat(search.inFiles(cluster.directory())).isEmpty();
    }

    /** The positive control. State stores are only in memory until a purge flushes them. */
    private void assertTheSearchFindsEveryCopy() throws Exception {
        var _ =
                context.foregroundLog()
                        .append(
                                Topics.PURGES,
                                RecordKeys.ofText("purge"),
                                new StorePurgeRequested())
                        .get();
        cyxcloud("log", "checkpoint");
        await().atMost(TIMEOUT)
                .until(() ->
                        purges().instances().stream().anyMatch(one -> one.purgedOffset() >= 0));
        Set<Hit> hits = search.inFiles(cluster.directory());

        assertThat(hits.stream().map(Hit::needle).distinct())
                .containsExactlyInAnyOrderElementsOf(
                        search.names().stream()
                                .filter(name -> !name.endsWith("plaintext"))
                                .toList());
        for (String place :
                List.of("object-commands", "object-events", "objects-changelog", ".sst")) {
            assertThat(hits)
                    .as(place)
                    .anyMatch(hit ->
                            hit.needle().equals("inline tag") && hit.place().contains(place));
        }
        assertThat(search.inBackup(copyDisks("before"), keys()))
                .anyMatch(hit -> hit.place().endsWith("-copy.avro"))
                .extracting(Hit::needle)
                .contains("inline ciphertext", "packed metadata", "multipart key");
    }

    private void assertNoToolRecoversThem(List<String> neighbours) throws IOException {
        Path disks = copyDisks("after");
        assertThat(search.inBackup(disks, keys())).isEmpty();

        Path recovered = directory.resolve("recovered");
        Commands.salvage(
                disks.toString(),
                "--to",
                recovered.resolve("salvage").toString(),
                "--key-file",
                keyFile().toString());
        cyxcloud("log", "export", "--to", recovered.resolve("export").toString());
        cyxcloud("log", "replay", "--into", recovered.resolve("replay").toString());

        assertThat(search.inFiles(recovered)).isEmpty();
        assertThat(search.inExport(recovered.resolve("export"), keys())).isEmpty();
        List<String> salvaged =
                DiskSearch.files(recovered.resolve("salvage")).stream()
                        .map(file -> file.getFileName().toString())
                        .toList();
        assertThat(salvaged)
                .containsAll(neighbours)
                .noneMatch(name -> PURGED.stream().anyMatch(name::startsWith));
    }

    /** Writes until concurrent uploads have shared a pack, and returns the keys of the others. */
    private List<String> putPack() {
        List<String> keys =
                IntStream.range(0, NEIGHBOUR_COUNT).mapToObj(i -> "neighbour-" + i).toList();
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .until(() -> {
                    List<CompletableFuture<?>> puts = new ArrayList<>();
                    for (String key : keys) {
                        puts.add(
                                s3.putObject(
                                        b -> b.bucket(BUCKET).key(key),
                                        AsyncRequestBody.fromBytes(content(key, PACKED_BYTES))));
                        if (puts.size() == NEIGHBOUR_COUNT / 2) {
                            puts.add(put("packed", PACKED_BYTES));
                        }
                    }
                    puts.forEach(CompletableFuture::join);
                    return storedBody("packed") instanceof Packed packed
                            && packed.shape().entryCount() > 1;
                });
        return keys;
    }

    private CompletableFuture<?> put(String key, int sizeBytes) {
        byte[] body = body(key, sizeBytes);
        return s3.putObject(
                b ->
                        b.bucket(BUCKET)
                                .key(key)
                                .metadata(Map.of("name", token(key + " metadata")))
                                .tagging("name=" + token(key + " tag")),
                AsyncRequestBody.fromBytes(body));
    }

    /** The first part is uploaded twice, as after a retry. */
    private void putMultipart() {
        String key = "multipart";
        String upload =
                s3.createMultipartUpload(b ->
                                b.bucket(BUCKET)
                                        .key(key)
                                        .metadata(Map.of("name", token(key + " metadata")))
                                        .tagging("name=" + token(key + " tag")))
                        .join()
                        .uploadId();
        Map<Integer, CompletedPart> parts = new TreeMap<>();
        for (int sizeBytes : new int[] {PACKED_BYTES, 5 << 20, PACKED_BYTES + 1}) {
            int number = sizeBytes == PACKED_BYTES + 1 ? 2 : 1;
            String etag =
                    s3.uploadPart(
                                    b ->
                                            b.bucket(BUCKET)
                                                    .key(key)
                                                    .uploadId(upload)
                                                    .partNumber(number),
                                    AsyncRequestBody.fromBytes(body(key, sizeBytes)))
                            .join()
                            .eTag();
            if (parts.isEmpty()) {
                UploadPart replaced =
                        context.metadata(config)
                                .parts(bucket(), key, UploadId.parse(upload), 0, 1)
                                .orElseThrow()
                                .parts()
                                .getFirst();
                addShardNeedles("replaced part ciphertext", replaced.stream().stream(), 0);
            }
            parts.put(number, CompletedPart.builder().partNumber(number).eTag(etag).build());
        }
        s3.completeMultipartUpload(b ->
                        b.bucket(BUCKET)
                                .key(key)
                                .uploadId(upload)
                                .multipartUpload(m -> m.parts(parts.values())))
                .join();
    }

    /** Writes an annotation, and one that is replaced. The search looks for names and texts. */
    private void annotate(String key, int sizeBytes) {
        String name = "n" + token(key + " annotation name");
        for (String text : List.of("a".repeat(sizeBytes), "b".repeat(sizeBytes))) {
            s3.putObjectAnnotation(
                            b -> b.bucket(BUCKET).key(key).annotationName(name),
                            AsyncRequestBody.fromString(text))
                    .join();
            Metadata metadata = context.metadata(config);
            ObjectRow version = metadata.object(bucket(), key).orElseThrow();
            AnnotationRow row =
                    metadata.annotations(bucket(), key, version, name).orElseThrow().getFirst();
            addNeedles(key + " annotation", row.annotation().body());
        }
    }

    private void addNeedles(String key, ObjectBody body) {
        switch (body) {
            case Inline inline -> {
                search.add(key + " key", inline.key().wrapped().toArray());
                search.add(
                        key + " ciphertext",
                        Arrays.copyOf(inline.ciphertext().toArray(), SAMPLE_BYTES));
            }
            case Packed packed -> {
                search.add(key + " key", packed.key().wrapped().toArray());
                addShardNeedles(key + " ciphertext", packed.pack(), packed.offsetBytes());
            }
            case Streamed streamed -> {
                for (StreamManifest stream : streamed.streams()) {
                    search.add(key + " key", stream.key().wrapped().toArray());
                    addShardNeedles(key + " ciphertext", stream.stream(), 0);
                }
            }
        }
    }

    /**
     * Adds samples of the data shards, from an offset of a chunk of one stripe or from the
     * beginning of any.
     */
    private void addShardNeedles(String name, StreamId stream, int offset) {
        ChunkLocation chunk = context.metadata(config).chunks(stream, 0, 1).getFirst();
        for (int at = offset; at < offset + PACKED_BYTES - SAMPLE_BYTES; at += 4_999) {
            int index = at / chunk.shardSizeBytes();
            int from = Math.min(at % chunk.shardSizeBytes(), chunk.shardSizeBytes() - SAMPLE_BYTES);
            DiskId holder =
                    chunk.shards().stream()
                            .filter(shard -> shard.index() == index)
                            .findFirst()
                            .orElseThrow()
                            .disk();
            DiskEndpoint endpoint = context.cluster().map().disk(holder).orElseThrow().endpoint();
            // The last shards of a write arrive after its response.
            ByteBuf sample =
                    await().atMost(TIMEOUT)
                            .pollDelay(Duration.ZERO)
                            .ignoreExceptions()
                            .until(
                                    () ->
                                            shards.get(
                                                            holder,
                                                            endpoint,
                                                            new ShardId(chunk.chunk(), index),
                                                            from,
                                                            SAMPLE_BYTES)
                                                    .get(),
                                    _ -> true);
            search.add(name, ByteBufUtil.getBytes(sample));
            sample.release();
        }
    }

    private byte[] body(String key, int sizeBytes) {
        byte[] body = new byte[sizeBytes];
        random.nextBytes(body);
        search.add(key + " plaintext", Arrays.copyOf(body, SAMPLE_BYTES));
        return body;
    }

    /** Returns a random string that the search looks for. */
    private String token(String name) {
        byte[] bytes = new byte[27];
        random.nextBytes(bytes);
        String token = Base64.getUrlEncoder().encodeToString(bytes);
        // An LZ4 match of the surrounding field can extend into either end of the token by chance.
        search.add(name, token.substring(6, 30).getBytes(StandardCharsets.US_ASCII));
        return token;
    }

    /**
     * Copies the running disks' directories. A disk that compacts a file meanwhile is copied again.
     */
    private Path copyDisks(String name) {
        Path copy = directory.resolve(name);
        for (String node : cluster.diskNames()) {
            Path from = cluster.diskDirectory(node);
            await().atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .ignoreException(NoSuchFileException.class)
                    .until(() -> {
                        for (Path file : DiskSearch.files(from)) {
                            Path to = copy.resolve(node).resolve(from.relativize(file));
                            Files.createDirectories(to.getParent());
                            Files.copy(file, to, StandardCopyOption.REPLACE_EXISTING);
                        }
                        return true;
                    });
        }
        return copy;
    }

    private PurgeState purges() {
        var tail = new EventTail<>(cluster.kafka(), Topics.PURGES, EventTail.From.BEGINNING);
        PurgeState[] state = {PurgeState.INITIAL};
        tail.drainAndClose((at, _, event) -> state[0] = state[0].apply(at.offset(), event));
        return state[0];
    }

    private ObjectBody storedBody(String key) {
        return context.metadata(config).object(bucket(), key).orElseThrow().version().body();
    }

    private BucketId bucket() {
        return context.metadata(config).resolve(BUCKET).orElseThrow().bucket();
    }

    private Path keyFile() {
        return cluster.secrets().keyFile();
    }

    private KeyRing keys() throws IOException {
        return KeySection.openExisting(cluster.configuration(PeerRole.GATEWAY).load().ingest());
    }

    private String cyxcloud(String... arguments) {
        return Commands.output(
                Stream.concat(
                                Stream.of(arguments),
                                Stream.of("--data", cluster.directory().toString()))
                        .toArray(String[]::new));
    }
}
