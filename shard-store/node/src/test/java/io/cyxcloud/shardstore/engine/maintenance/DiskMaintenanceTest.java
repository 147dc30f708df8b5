package io.cyxcloud.shardstore.engine.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.TestDirectories;
import io.cyxcloud.shardstore.engine.TestShards;
import io.cyxcloud.shardstore.engine.api.DiskMaintenanceConfig;
import io.cyxcloud.shardstore.engine.api.DurableChange;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.api.EngineListener;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.SpaceReserve;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests background compaction and scrubbing on real files. */
final class DiskMaintenanceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int COUNT = 56;

    /** The number of a 200 KiB test shard. */
    private static final int BIG = 12;

    @TempDir Path directory;
    private final Set<ShardId> corrupt = ConcurrentHashMap.newKeySet();
    private final Map<ShardId, LogPoint> endPositions = new ConcurrentHashMap<>();

    @SuppressWarnings("NullAway.Init")
    private ShardEngine engine;

    private void open(long capacityBytes) {
        DiskMaintenanceConfig eager =
                new DiskMaintenanceConfig(
                        40,
                        1L << 30,
                        Duration.ofSeconds(1),
                        1L << 30,
                        Duration.ofMillis(20),
                        Duration.ofSeconds(10));
        EngineConfig config =
                new EngineConfig(
                        capacityBytes,
                        0,
                        TestShards.SIZE_BYTES_MAX,
                        1L << 20,
                        4L << 20,
                        256,
                        400 << 10,
                        0,
                        1 << 20,
                        true,
                        eager);
        EngineListener listener =
                new EngineListener() {
                    @Override
                    public void onDurable(DurableChange change) {
                        endPositions.put(change.shard(), change.end());
                    }

                    @Override
                    public void onCorrupt(ShardId shard, String detail) {
                        corrupt.add(shard);
                    }
                };
        engine = ShardEngine.open(directory, config, listener, InstantSource.system());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private static void assertSucceeds(CompletableFuture<Void> put) {
        assertThat(TestShards.outcome(put)).isEmpty();
    }

    @Test
    void reclaimsSpaceOfDeletedShards() throws IOException {
        open(1L << 40);
        for (int number = 0; number < COUNT; number++) {
            assertSucceeds(TestShards.put(engine, number));
        }
        long full = engine.usedBytes();
        for (int number = 0; number < COUNT; number++) {
            if (number % 4 != 0) {
                assertSucceeds(engine.delete(TestShards.id(number)));
            }
        }
        engine.markPublished(new LogPoint(1_000, 0));

        await().atMost(TIMEOUT).until(() -> engine.usedBytes() < full * 2 / 3);
        assertThat(TestDirectories.segment(directory, 0)).doesNotExist();
        checkEach();

        TestDirectories.delete(closeEngine().resolve("index"));
        open(1L << 40);
        checkEach();
    }

    private Path closeEngine() {
        engine.close();
        return directory;
    }

    private void checkEach() {
        for (int number = 0; number < COUNT; number++) {
            assertThat(engine.stat(TestShards.id(number)).isPresent())
                    .as("shard %d", number)
                    .isEqualTo(number % 4 == 0);
            if (number % 4 == 0) {
                byte[] bytes = TestShards.bytes(number);
                assertThat(TestShards.read(engine, number, 0, bytes.length)).isEqualTo(bytes);
            }
        }
    }

    @Test
    void scrubWaitsForRequests() {
        open(1L << 40);
        for (int number = 0; number < COUNT; number++) {
            assertSucceeds(TestShards.put(engine, number));
        }
        var request = engine.priority().track(new CompletableFuture<Void>());

        // Holding the monitor keeps the scrub in its wait until it is seen there.
        synchronized (engine.priority()) {
            await().atMost(TIMEOUT)
                    .until(() ->
                            Thread.getAllStackTraces().values().stream()
                                    .map(Arrays::toString)
                                    .anyMatch(stack -> stack.matches(".*yieldAfterStep.*scrub.*")));
        }
        request.complete(null);
    }

    @Test
    void deletionsFreeAFullDisk() {
        open(2300 << 10);
        int stored = 0;
        while (TestShards.outcome(TestShards.put(engine, BIG + 14 * stored)).isEmpty()) {
            stored++;
        }
        assertThat(TestShards.outcome(TestShards.put(engine, BIG + 14 * stored)))
                .contains(ShardFailure.DISK_FULL);
        for (int number = 0; number < 5; number++) {
            assertSucceeds(engine.delete(TestShards.id(BIG + 14 * number)));
        }

        int next = stored;
        await().atMost(TIMEOUT)
                .until(() -> TestShards.outcome(TestShards.put(engine, BIG + 14 * next)).isEmpty());
    }

    @Test
    void freesSpaceInTheOpenSegment() {
        open(1L << 40);
        assertSucceeds(TestShards.put(engine, BIG));
        assertSucceeds(TestShards.put(engine, 2));
        assertSucceeds(engine.delete(TestShards.id(BIG)));

        await().atMost(TIMEOUT).until(() -> !Files.exists(TestDirectories.segment(directory, 0)));

        assertThat(engine.usedBytes()).isLessThan(20 << 10);
        byte[] retained = TestShards.bytes(2);
        assertThat(TestShards.read(engine, 2, 0, retained.length)).isEqualTo(retained);
        assertThat(directory.resolve(SpaceReserve.FILE_NAME)).isNotEmptyFile();
    }

    @Test
    void scrubbingFindsAWrongHash() {
        open(1L << 40);
        assertSucceeds(
                engine.put(
                        TestShards.id(1),
                        Unpooled.wrappedBuffer(TestShards.bytes(1)),
                        Blake3.hash(TestShards.bytes(3))));

        await().atMost(TIMEOUT).until(() -> corrupt.contains(TestShards.id(1)));
    }

    @Test
    void scrubbingFindsDamage() throws IOException {
        open(1L << 40);
        for (int number = 0; number < 30; number++) {
            assertSucceeds(TestShards.put(engine, number));
        }
        await().atMost(TIMEOUT).until(() -> Files.exists(TestDirectories.segment(directory, 1)));
        assertThat(corrupt).isEmpty();
        // Corrupts the first record's header.
        TestDirectories.flipBit(TestDirectories.segment(directory, 0), 20, 1);
        LogPoint recordEnd = endPositions.getOrDefault(TestShards.id(BIG), LogPoint.START);
        assertThat(recordEnd.segment()).isZero();
        TestDirectories.flipBit(
                TestDirectories.segment(directory, 0), recordEnd.offset() - 100_000, 1);

        await().atMost(TIMEOUT).until(() -> corrupt.size() == 2);
        assertThat(corrupt).containsExactlyInAnyOrder(TestShards.id(0), TestShards.id(BIG));
        assertThat(engine.report().corruptCount()).isGreaterThanOrEqualTo(2);
    }
}
