package io.cyxcloud.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.SimulatedCluster.Fault;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.Intact;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.Rebuilt;
import io.cyxcloud.ingest.core.ChunkGeometry;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.core.ChunkSizing;
import io.cyxcloud.ingest.core.StripeLayout;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.read.ChunkReader;
import io.cyxcloud.ingest.shards.ShardScan;
import io.cyxcloud.ingest.write.ChunkBuffer;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.cyxcloud.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests chunks of several stripes, whose shards are streamed, and one-stripe chunks of any size.
 */
@Timeout(120)
class StripedChunksTest {
    private static final int MIB = 1 << 20;
    private static final int STRIPE = 10 * StripeLayout.streamCellBytes(10);
    private static final long MEMORY = 128L * MIB;
    private static final int NEVER_MS = 600_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir private Path directory;
    private final Random random = new Random(Seeds.next());
    private SimulatedCluster cluster;
    private IngestConfig config;
    private DataPath path;

    @BeforeEach
    void open() throws IOException {
        open(14, NEVER_MS);
    }

    private void open(int diskCount, int stallGraceMs) throws IOException {
        cluster = new SimulatedCluster(diskCount, random);
        var chunks = new ChunkSizing.Adaptive(NEVER_MS);
        config =
                new IngestConfig(
                        chunks,
                        0,
                        MEMORY,
                        2,
                        2,
                        NEVER_MS,
                        NEVER_MS,
                        NEVER_MS,
                        NEVER_MS,
                        stallGraceMs);
        var keys = FileKeyProvider.open(directory.resolve("kek"));
        path = new DataPath(config, cluster, cluster, keys, cluster, "gateway");
    }

    @AfterEach
    void assertEverythingReleased() {
        cluster.resumeHungDisks();
        awaitIdle();
        cluster.close();
    }

    private void awaitIdle() {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(path.freeBytes()).isEqualTo(MEMORY);
                    assertThat(path.usedBytes()).isZero();
                    assertThat(cluster.openUploads).isEmpty();
                });
    }

    private byte[] body(int size) {
        byte[] body = new byte[size];
        random.nextBytes(body);
        return body;
    }

    private StreamManifest write(byte[] body) throws IOException {
        return write(body, _ -> {});
    }

    /** Calls {@code beforeRead} with the offset of each segment that the writer reads. */
    private StreamManifest write(byte[] body, IntConsumer beforeRead) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(body);
        BodySource source =
                into -> {
                    beforeRead.accept(rest.position());
                    int count = Math.min(rest.remaining(), into.remaining());
                    into.put(rest.slice(rest.position(), count));
                    rest.position(rest.position() + count);
                    return count == 0 ? -1 : count;
                };
        var origin = StreamOrigin.of("b", "k", ObjectAttributes.DEFAULT);
        return path.writer()
                .withOrigin(origin)
                .write(new StreamId(UUID.randomUUID()), StorageClass.STANDARD, source, body.length);
    }

    private void assertReads(StreamManifest stream, byte[] body, int from, int to)
            throws IOException {
        ByteBuffer out = ByteBuffer.allocate(to - from);
        path.reader()
                .read(
                        List.of(stream),
                        from,
                        to - from,
                        bytes -> {
                            out.put(bytes.nioBuffer());
                            bytes.release();
                        });
        assertThat(Arrays.equals(out.array(), 0, out.position(), body, from, to)).isTrue();
    }

    private ChunkLocation location(StreamId stream) {
        return cluster.locate(stream, 0, 1).getFirst();
    }

    private long storedCount(StreamManifest stream) {
        return location(stream.stream()).shards().stream()
                .filter(ShardLocation::acknowledged)
                .count();
    }

    private void inject(int disk, Fault fault) {
        cluster.faults.put(cluster.disks.get(disk).id(), fault);
    }

    /** Injects a fault once the fourth stripe is being filled, when every disk has the first. */
    private IntConsumer later(Fault fault, int... disks) {
        return offset -> {
            if (offset == 3 * STRIPE + 4 * ChunkPlan.SEGMENT_BYTES) {
                Arrays.stream(disks).forEach(disk -> inject(disk, fault));
            }
        };
    }

    @Test
    void sixteenMibAreOneChunkThatIsReadInFewRequests() throws IOException {
        byte[] body = body(16 * MIB);
        StreamManifest stream = write(body);
        awaitIdle();
        assertThat(cluster.placements).hasSize(1);
        assertThat(storedCount(stream)).isEqualTo(14);
        assertThat(14L * location(stream.stream()).shardSizeBytes())
                .isLessThan((long) (1.401 * body.length));

        cluster.requests.set(0);
        assertReads(stream, body, 0, body.length);
        assertThat(cluster.requests.get()).isLessThanOrEqualTo(30);

        cluster.requests.set(0);
        cluster.readBytes.set(0);
        int from = ChunkPlan.SEGMENT_BYTES * random.nextInt(255);
        assertReads(stream, body, from, from + ChunkPlan.SEGMENT_BYTES);
        assertThat(cluster.requests.get()).isBetween(1, 2);
        assertThat(cluster.readBytes).hasValue(ChunkGeometry.ENCRYPTED_SEGMENT_BYTES);

        inject(random.nextInt(9), Fault.KNOWN_DOWN);
        inject(9, Fault.KNOWN_DOWN);
        cluster.readBytes.set(0);
        assertReads(stream, body, 0, body.length);
        assertThat(cluster.readBytes.get()).as("read while degraded").isLessThan(19L * MIB);
    }

    @Test
    void labelsAndDataSurviveEveryPositionOfTheStripeBoundary() throws IOException {
        int tailBytes =
                location(write(body(MIB)).stream()).lengthBytes()
                        - new ChunkGeometry(MIB).encryptedBytes();
        int exact = STRIPE - 20 * ChunkGeometry.TAG_BYTES - tailBytes;
        for (int extra : new int[] {-10, -1, 0, 1, 11, tailBytes - 1, tailBytes, tailBytes + 1}) {
            byte[] body = body(exact + extra);
            StreamManifest stream = write(body);
            awaitIdle();
            cluster.lose(new ShardId(new ChunkId(stream.stream(), 0), random.nextInt(10)));
            assertReads(stream, body, 0, body.length);
            assertThat(path.labels().read(location(stream.stream())).orElseThrow().plainBytes())
                    .isEqualTo(body.length);
        }
    }

    @Test
    void aDiskThatFailsOrHangsAtTheStartIsReplaced() throws IOException {
        open(18, 3_000);
        inject(2, Fault.DOWN);
        inject(5, Fault.HANGS);
        inject(14, Fault.DOWN);
        byte[] body = body(3 * STRIPE);
        StreamManifest stream = write(body);
        cluster.resumeHungDisks();
        awaitIdle();
        assertThat(cluster.placements.getFirst()).isInstanceOf(ChunkPlaced.class);
        assertThat(storedCount(stream)).isEqualTo(14);
        assertReads(stream, body, 0, body.length);
    }

    @Test
    void disksThatFailLaterLoseTheirShardsToRepair() throws IOException {
        open(15, NEVER_MS);
        byte[] body = body(6 * STRIPE);
        StreamManifest stream = write(body, later(Fault.DOWN, 0, 9, 12));
        awaitIdle();
        assertThat(storedCount(stream)).isEqualTo(11);
        await().atMost(TIMEOUT).until(() -> cluster.reports.size() == 3);
        assertThat(cluster.reports).extracting(e -> e.shard().index()).containsOnly(0, 9, 12);

        cluster.faults.clear();
        ShardRebuilder rebuilder = DataPath.rebuilder(config, cluster, cluster, cluster, "repair");
        Map<Integer, DiskInfo> targets = new TreeMap<>();
        List.of(0, 9, 12).forEach(index -> targets.put(index, cluster.disks.get(index)));
        ChunkLocation location = location(stream.stream());
        assertThat(location.shardSizeBytes()).isGreaterThan(ShardScan.WINDOW_BYTES);
        assertThat(rebuilder.rebuild(location, targets).values())
                .allMatch(Rebuilt.class::isInstance);
        assertThat(rebuilder.rebuild(location, targets).values())
                .allMatch(Intact.class::isInstance);
        assertThat(rebuilder.rebuild(location, Map.of(3, cluster.disks.get(14))).get(3))
                .isInstanceOfSatisfying(
                        Rebuilt.class, copy -> assertThat(copy.sources()).isEmpty());
        List.of(1, 2, 3, 4).forEach(disk -> inject(disk, Fault.DOWN));
        assertReads(stream, body, 0, body.length);
    }

    @Test
    void repairReadsEachSourceOnceInLargeWindows() throws IOException {
        StreamManifest stream = write(body(12 * MIB));
        awaitIdle();
        ChunkLocation location = location(stream.stream());
        cluster.lose(new ShardId(location.chunk(), 0));

        var _ =
                DataPath.rebuilder(config, cluster, cluster, cluster, "repair")
                        .rebuild(location, Map.of(0, cluster.disks.getFirst()));

        assertThat(cluster.readBytes).hasValue(10L * location.shardSizeBytes());
        assertThat(cluster.readSizes).hasSize(30).filteredOn(size -> size == MIB / 2).hasSize(20);
    }

    @Test
    void aLostShardIsReportedWhenItsLastCellFailsFirst() throws IOException {
        var down = new ShardException(ShardFailure.UNAVAILABLE, "down");
        var middle = new CompletableFuture<Void>();
        cluster.scriptedUploads.put(
                cluster.disks.get(4).id(),
                new ShardUpload() {
                    private int cellCount;

                    @Override
                    public CompletableFuture<Void> write(ByteBuf bytes) {
                        bytes.release();
                        return ++cellCount == 2 ? middle : CompletableFuture.completedFuture(null);
                    }

                    @Override
                    public CompletableFuture<Void> finish(Bytes blake3) {
                        return CompletableFuture.failedFuture(down);
                    }

                    @Override
                    public void abort() {
                        middle.completeExceptionally(down);
                    }
                });
        write(body(2 * STRIPE + 1));
        await().atMost(TIMEOUT).until(() -> !cluster.reports.isEmpty());
        assertThat(cluster.reports).extracting(e -> e.shard().index()).containsExactly(4);
    }

    @Test
    void aReadFetchesSingleStripesOnceMemoryIsExhausted() throws IOException {
        byte[] body = body(24 * MIB);
        StreamManifest stream = write(body);
        awaitIdle();
        List<ChunkBuffer> others = new ArrayList<>();
        ByteBuffer out = ByteBuffer.allocate(body.length);
        try {
            // With half of the budget in use, the third slice is planned but not prefetched.
            reserveUntil(MEMORY / 2, others);
            path.reader()
                    .read(
                            List.of(stream),
                            0,
                            body.length,
                            bytes -> {
                                if (out.position() / MIB == 1) {
                                    reserveUntil(6 * MIB, others);
                                } else if (out.position() > 8 * MIB) {
                                    long heldBytes = others.size() * (long) STRIPE * 14 / 10;
                                    assertThat(MEMORY - path.freeBytes() - heldBytes)
                                            .isLessThan(4L * MIB);
                                }
                                out.put(bytes.nioBuffer());
                                bytes.release();
                            });
        } finally {
            others.forEach(ChunkBuffer::close);
        }
        assertThat(Arrays.equals(out.array(), body)).isTrue();
    }

    private void reserveUntil(long freeBytes, List<ChunkBuffer> buffers) throws IOException {
        while (path.freeBytes() > freeBytes) {
            buffers.add(path.chunkWriter().allocate(StorageClass.STANDARD, STRIPE));
        }
    }

    @Test
    void aWriteThatLosesItsQuorumOrItsClientStoresNothing() throws IOException {
        byte[] body = body(6 * STRIPE);
        IntConsumer disconnect =
                offset -> {
                    if (offset > 3 * STRIPE) {
                        throw new UncheckedIOException(new IOException("the client is gone"));
                    }
                };
        assertThatThrownBy(() -> write(body, disconnect)).hasMessageContaining("client is gone");
        awaitIdle();
        assertThatThrownBy(() -> write(body, later(Fault.DOWN, 0, 1, 2, 3)))
                .hasMessage("11 of 14 shards must be stored, only 10 disks accepted one");
        assertThat(cluster.placements).isEmpty();
    }

    @Test
    void aStripeFillsDuringTheSendOfThePreviousOneAndAFailureFreesBoth() {
        inject(4, Fault.HANGS); // so the send of the second stripe never ends
        IntConsumer disconnect =
                offset -> {
                    if (offset > 2 * STRIPE + STRIPE / 2) {
                        throw new UncheckedIOException(new IOException("the client is gone"));
                    }
                };

        assertThatThrownBy(() -> write(body(4 * STRIPE), disconnect))
                .hasMessageContaining("client is gone");

        await().atMost(TIMEOUT).until(() -> MEMORY - path.freeBytes() == STRIPE * 14L / 10);
    }

    @Test
    void aSlowDiskCausesBackpressureAndKeepsItsShard() throws Exception {
        open(15, NEVER_MS);
        byte[] body = body(8 * STRIPE);
        var write = new FutureTask<>(() -> write(body, later(Fault.HANGS, 4)));
        Thread writer = Thread.ofPlatform().start(write);
        await().atMost(TIMEOUT)
                .until(() ->
                        cluster.consumedPieces.get() >= 13 * 4
                                && writer.getState() == Thread.State.WAITING);
        assertThat(write).isNotDone();
        assertThat(MEMORY - path.freeBytes()).isLessThanOrEqualTo(4L * STRIPE * 14 / 10);
        cluster.resumeHungDisks();
        StreamManifest stream = write.get();
        awaitIdle();
        assertThat(storedCount(stream)).isEqualTo(14);
        assertThat(cluster.placements).hasSize(1);
    }

    @Test
    void aHungDiskIsDroppedOnceAndUsedAgainWhenItResponds() throws IOException {
        open(14, 1_000);
        byte[] body = body(6 * STRIPE);
        StreamManifest first = write(body, later(Fault.HANGS, 4));
        ShardId shard = new ShardId(new ChunkId(write(body).stream(), 0), 4);
        await().atMost(TIMEOUT).until(() -> cluster.openUploads.size() == 1);
        assertThat(MEMORY - path.freeBytes()).isLessThanOrEqualTo(8L * STRIPE * 14 / 10);
        cluster.resumeHungDisks();
        awaitIdle();
        assertThat(cluster.holds(cluster.disks.get(4).id(), shard)).isFalse();
        assertReads(first, body, 0, body.length);
        StreamManifest small = write(body(1_000));
        awaitIdle();
        assertThat(storedCount(small)).isEqualTo(14);
    }

    @Test
    void aOneStripeChunkIsReadFromTheShardsThatHoldTheRange() throws IOException {
        byte[] bytes = body(3 * MIB + 1);
        StreamId stream = new StreamId(UUID.randomUUID());
        try (ChunkBuffer buffer = path.chunkWriter().allocate(StorageClass.STANDARD, 4 * MIB)) {
            assertThat(MemorySegment.ofBuffer(buffer.bytes().nioBuffer(0, 1)).address() % 4096)
                    .as("aligned for direct I/O")
                    .isZero();
            buffer.bytes().writeBytes(bytes);
            assertThat(buffer.store(stream, new byte[] {7}, Long.MAX_VALUE).lengthBytes())
                    .isEqualTo(3 * MIB + 2);
        }
        awaitIdle();
        ChunkLocation location = location(stream);
        int shardBytes = location.shardSizeBytes();
        int from = 2 * shardBytes - 500;
        ChunkReader.Verifier<Boolean> verifier =
                pieces -> {
                    byte[] read = new byte[2_000];
                    pieces.copy(0, read, read.length);
                    return Arrays.equals(read, 0, 2_000, bytes, from, from + 2_000) ? true : null;
                };
        ChunkReader reader = path.chunkReader();
        cluster.requests.set(0);
        assertThat(
                        reader.tryRead(
                                location.chunk(), cluster.disks, shardBytes, from, 2_000, verifier))
                .isTrue();
        assertThat(cluster.requests).hasValue(2);
        cluster.lose(new ShardId(location.chunk(), 1));
        assertThat(
                        reader.tryRead(
                                location.chunk(), cluster.disks, shardBytes, from, 2_000, verifier))
                .isNull();
        assertThat(cluster.reports).isEmpty();
        cluster.flipSilently(new ShardId(location.chunk(), 2));
        assertThat(reader.read(location, from, 2_000, verifier)).isTrue();
    }
}
