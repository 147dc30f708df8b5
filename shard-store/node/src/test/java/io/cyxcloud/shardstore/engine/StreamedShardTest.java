package io.cyxcloud.shardstore.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.api.DiskMaintenanceConfig;
import io.cyxcloud.shardstore.engine.api.DurableChange;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.api.EngineListener;
import io.cyxcloud.shardstore.engine.log.RecordCodec;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests uploads and large reads on real files. {@link StoreModelTest} covers crashes. */
final class StreamedShardTest {
    private static final int BLOCK = ShardLimits.BLOCK_SIZE_BYTES;
    private static final int PAGE = RecordCodec.ALIGNMENT_BYTES;
    private static final int SIZE_BYTES_MAX = 2 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path temp;
    private final List<DurableChange> durable = new CopyOnWriteArrayList<>();

    @SuppressWarnings("NullAway.Init")
    private ShardEngine engine;

    @BeforeEach
    void open() {
        open(temp.resolve("disk"), 1L << 40, Duration.ofDays(1));
    }

    private void open(Path directory, long capacityBytes, Duration maintenanceInterval) {
        DiskMaintenanceConfig maintenance =
                new DiskMaintenanceConfig(
                        50,
                        1L << 30,
                        Duration.ofDays(7),
                        1,
                        maintenanceInterval,
                        Duration.ofDays(1));
        EngineConfig config =
                new EngineConfig(
                        capacityBytes,
                        0,
                        SIZE_BYTES_MAX,
                        8 << 20,
                        8 << 20,
                        4,
                        4 << 20,
                        1 << 20,
                        1 << 20,
                        true,
                        maintenance);
        EngineListener listener =
                new EngineListener() {
                    @Override
                    public void onDurable(DurableChange change) {
                        durable.add(change);
                    }

                    @Override
                    public void onCorrupt(ShardId shard, String detail) {}
                };
        engine = ShardEngine.open(directory, config, listener, InstantSource.system());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private static byte[] bytes(int number, int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        new Random(number).nextBytes(bytes);
        return bytes;
    }

    /** Opens an upload of the maximum size and waits for its first block. */
    private ShardReceiver start(int number, byte[] bytes) {
        ShardReceiver upload = engine.upload(TestShards.id(number), SIZE_BYTES_MAX);
        assertSucceeds(upload.write(TestShards.piece(bytes, 0, BLOCK)));
        return upload;
    }

    private static void assertSucceeds(CompletableFuture<Void> done) {
        assertThat(TestShards.outcome(done)).isEmpty();
    }

    private void assertStored(int number, byte[] bytes) {
        assertThat(TestShards.read(engine, number, 0, bytes.length)).isEqualTo(bytes);
        assertThat(engine.verify(TestShards.id(number)).sizeBytes()).isEqualTo(bytes.length);
    }

    @Test
    void interleavedUploadsSurviveAKillAndAnIndexRebuild() throws IOException {
        Random random = new Random(Seeds.next());
        int count = 10; // More than there are buffers, and than fit in a segment.
        List<byte[]> shards = new ArrayList<>();
        List<ShardReceiver> uploads = new ArrayList<>();
        List<ByteBuf> pieces = new ArrayList<>();
        List<Integer> open = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            shards.add(bytes(number, 1 + random.nextInt(SIZE_BYTES_MAX)));
            uploads.add(engine.upload(TestShards.id(number), SIZE_BYTES_MAX));
            open.add(number);
        }
        int[] offsets = new int[count];
        while (!open.isEmpty()) {
            int number = open.get(random.nextInt(open.size()));
            byte[] bytes = shards.get(number);
            int to = Math.min(bytes.length, offsets[number] + BLOCK * (1 + random.nextInt(5)));
            ShardSlice piece =
                    ShardSlice.of(
                            Unpooled.directBuffer()
                                    .writeBytes(bytes, offsets[number], to - offsets[number]),
                            offsets[number] / BLOCK);
            pieces.add(piece.blocks());
            CompletableFuture<Void> written = uploads.get(number).write(piece);
            offsets[number] = to;
            if (to == bytes.length) {
                assertSucceeds(uploads.get(number).finish(Blake3.hash(bytes)));
                assertThat(written).isCompleted();
                open.remove(Integer.valueOf(number));
            }
        }
        assertThat(pieces).allMatch(piece -> piece.refCnt() == 0);
        assertThat(engine.queuedCount()).isZero();
        assertThat(durable.stream().map(DurableChange::end)).hasSize(count).isSorted();

        Path copy = Files.createDirectory(temp.resolve("copy"));
        var _ =
                TestDirectories.copy(
                        temp.resolve("disk").resolve("segments"), copy.resolve("segments"));
        engine.close();
        try (OfflineDiskInspector disk = new OfflineDiskInspector(temp.resolve("disk"))) {
            List<String> findings = new ArrayList<>();
            Map<ShardId, OfflineDiskInspector.LatestRecord> all = new HashMap<>();
            var latest =
                    new OfflineDiskInspector.LatestRecords(
                            one -> all.put(one.shard(), one),
                            id -> Optional.ofNullable(all.get(id)),
                            all.values());
            assertThat(disk.check(latest, findings::add, findings::add)).isZero();
            assertThat(findings).isEmpty();
        }
        open(copy, 1L << 40, Duration.ofDays(1));
        for (int number = 0; number < count; number++) {
            assertStored(number, shards.get(number));
        }
    }

    @Test
    void readsRangesOfLargeShardsInBothLayouts() {
        Random random = new Random(Seeds.next());
        byte[] bytes = bytes(1, SIZE_BYTES_MAX - 77);
        assertSucceeds(TestShards.finish(start(0, bytes), bytes, BLOCK));
        assertSucceeds(
                engine.put(TestShards.id(1), Unpooled.wrappedBuffer(bytes), Blake3.hash(bytes)));

        for (int read = 0; read < 40; read++) {
            int offset = random.nextInt(bytes.length);
            int length = random.nextInt(bytes.length - offset + 1);
            assertThat(TestShards.read(engine, read % 2, offset, length))
                    .isEqualTo(Arrays.copyOfRange(bytes, offset, offset + length));
        }
        assertStored(0, bytes);
        assertStored(1, bytes);
    }

    @Test
    void shortAndAbortedUploadsAtTheEndOfTheLogLeaveNoGarbage() {
        byte[] bytes = bytes(1, 2 * BLOCK);
        assertSucceeds(TestShards.finish(start(0, bytes), bytes, BLOCK));
        assertThat(engine.usedBytes()).isEqualTo(PAGE + bytes.length);

        ShardReceiver aborted = start(1, bytes);
        aborted.abort();
        aborted.abort();

        await().atMost(TIMEOUT).until(() -> engine.usedBytes() == PAGE + bytes.length);
        assertThat(TestShards.outcome(TestShards.finish(aborted, bytes, BLOCK)))
                .contains(ShardFailure.REJECTED);
        assertThat(engine.stat(TestShards.id(1))).isEmpty();
        assertThat(engine.queuedCount()).isZero();
    }

    @Test
    void compactionReclaimsUnusedReservationsAndMovesStreamedShards() {
        byte[] bytes = bytes(1, 10 * BLOCK + 5);
        ShardReceiver first = start(0, bytes);
        ShardReceiver aborted = start(1, bytes);
        assertSucceeds(TestShards.finish(start(2, bytes), bytes, BLOCK));
        assertSucceeds(TestShards.finish(first, bytes, BLOCK));
        aborted.abort();
        engine.close();

        open(temp.resolve("disk"), 1L << 40, Duration.ofMillis(10));

        long liveBytes = 2 * RecordCodec.recordBytes(bytes.length, true);
        await().atMost(TIMEOUT).until(() -> engine.usedBytes() == liveBytes);
        assertStored(0, bytes);
        assertStored(2, bytes);
    }

    @Test
    void thePublishedPositionDoesNotPassAnOpenUpload() {
        byte[] bytes = bytes(1, 2 * BLOCK);
        ShardReceiver slow = start(0, bytes);
        assertSucceeds(TestShards.put(engine, 1));
        engine.markPublished(durable.getLast().end());
        assertSucceeds(TestShards.finish(slow, bytes, BLOCK));
        engine.close();
        open();

        List<ShardId> replayed = new ArrayList<>();
        engine.replay(engine.published(), change -> replayed.add(change.shard()));

        assertThat(replayed).contains(TestShards.id(0));
        assertThat(durable.getLast().end()).isEqualTo(engine.openedAt());
    }

    @Test
    void aDeletionDuringTheUploadFailsIt() {
        byte[] bytes = bytes(1, 2 * BLOCK);
        assertSucceeds(TestShards.finish(start(0, bytes), bytes, BLOCK));
        ShardReceiver again = start(0, bytes);
        assertSucceeds(engine.delete(TestShards.id(0)));

        assertThat(TestShards.outcome(TestShards.finish(again, bytes, BLOCK)))
                .contains(ShardFailure.BUSY);

        assertThat(engine.stat(TestShards.id(0))).isEmpty();
        assertSucceeds(TestShards.finish(start(0, bytes), bytes, BLOCK));
        assertStored(0, bytes);
    }

    @Test
    void rejectsAKnownHashWithAnotherLength() {
        byte[] bytes = bytes(1, 2 * BLOCK);
        assertSucceeds(TestShards.finish(start(0, bytes), bytes, BLOCK));

        assertThat(TestShards.outcome(start(0, bytes).finish(Blake3.hash(bytes))))
                .contains(ShardFailure.REJECTED);

        assertStored(0, bytes);
    }

    @Test
    void theFirstPieceReportsAFullDisk() {
        engine.close();
        open(temp.resolve("disk"), 3 << 20, Duration.ofDays(1));
        byte[] bytes = bytes(1, 2 * BLOCK);
        ShardReceiver accepted = start(0, bytes);
        ShardReceiver rejected = engine.upload(TestShards.id(1), SIZE_BYTES_MAX);

        assertThat(TestShards.outcome(rejected.write(TestShards.piece(bytes, 0, BLOCK))))
                .contains(ShardFailure.DISK_FULL);

        assertThat(TestShards.outcome(TestShards.finish(rejected, bytes, BLOCK)))
                .contains(ShardFailure.DISK_FULL);
        assertSucceeds(TestShards.finish(accepted, bytes, BLOCK));
        assertThat(engine.queuedCount()).isZero();
    }

    @Test
    void rejectsInvalidUploads() {
        byte[] bytes = bytes(1, 3 * BLOCK);
        ShardId id = TestShards.id(0);
        List<CompletableFuture<Void>> invalid =
                List.of(
                        TestShards.finish(engine.upload(id, SIZE_BYTES_MAX + 1), bytes, 0),
                        TestShards.finish(engine.upload(id, 2 * BLOCK), bytes, 0),
                        TestShards.finish(start(0, bytes), bytes, 2 * BLOCK),
                        engine.upload(id, BLOCK).finish(Blake3.hash(bytes)));

        invalid.forEach(
                done -> assertThat(TestShards.outcome(done)).contains(ShardFailure.REJECTED));
        assertThat(engine.stat(id)).isEmpty();
        assertThat(engine.queuedCount()).isZero();
    }

    @Test
    void limitsOpenUploadsAndFailsThemOnClose() {
        byte[] bytes = bytes(1, 2 * BLOCK);
        List<ShardReceiver> uploads = new ArrayList<>();
        for (int number = 0; number < 16; number++) {
            uploads.add(start(number, bytes));
        }
        assertThat(
                        TestShards.outcome(
                                TestShards.finish(
                                        engine.upload(TestShards.id(16), bytes.length), bytes, 0)))
                .contains(ShardFailure.BUSY);

        engine.close();

        for (ShardReceiver upload : uploads) {
            assertThat(TestShards.outcome(TestShards.finish(upload, bytes, BLOCK)))
                    .contains(ShardFailure.UNAVAILABLE);
        }
        open();
        assertThat(engine.usedBytes()).isZero();
    }
}
