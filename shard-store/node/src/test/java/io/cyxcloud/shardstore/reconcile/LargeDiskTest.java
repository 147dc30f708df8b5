package io.cyxcloud.shardstore.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.TestShards;
import io.cyxcloud.shardstore.kafka.ShardEventSink;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the work of the checks on a disk with many shards, all of which the metadata expects. */
final class LargeDiskTest implements LocalShards, MetadataInventory.Source, ShardEventSink {
    private static final int COUNT = 40_000;
    private static final DiskId DISK = new DiskId("n1");
    private static final ShardStat STAT = new ShardStat(10, Bytes.copyOf(new byte[32]));
    private static final ReconcileLimits LIMITS = ReconcileLimits.of(Duration.ofDays(1));
    private static final long CHECKSUM = checksumBefore(COUNT);

    private final List<Duration> waits = new ArrayList<>();
    private int storedCount = COUNT;
    private int queryCount;
    private int verifiedCount;
    private boolean isBusy;
    private boolean isHeld;

    @Test
    void aStartWithoutADifferenceTakesOneQuery() {
        assertThat(reportLost()).isZero();
        assertThat(queryCount).isOne();
    }

    @Test
    void aBusyDiskHoldsItsEventsInsteadOfFinishingTheScan() {
        isBusy = true;
        assertThat(reportLost()).isZero();
        assertThat(queryCount).isLessThan(COUNT / 500 / 2);
        assertThat(isHeld).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 400, COUNT})
    void anyLossWaitsOnce(int lostCount) {
        storedCount -= lostCount;
        assertThat(reportLost()).isEqualTo(lostCount);
        assertThat(waits).containsOnlyOnce(LIMITS.settleTime());
        assertThat(queryCount).isLessThan(120);
    }

    @ParameterizedTest
    @CsvSource({"nothing, 15000", "sign, 55000", "damage, 40000"})
    void verificationResumesAfterARestart(String event, int remaining, @TempDir Path root)
            throws IOException {
        try (ShardEngine engine = ShardEngine.open(root, TestShards.CONFIG)) {
            engine.endReplay();
            engine.damage().add();
            ReconcileSleeper stopping =
                    _ -> {
                        if (verifiedCount == 100 && event.equals("sign")) {
                            engine.damage().add();
                        } else if (verifiedCount == 31_000) {
                            throw new ReconcileSleeper.StoppedException();
                        }
                    };
            var first = new DamageCheck(DISK, List.of(engine), this, List.of(root), this, () -> {});
            assertThatThrownBy(() -> first.step(() -> 0, stopping))
                    .isInstanceOf(ReconcileSleeper.StoppedException.class);
            var _ = engine.damage().take();
            Path cursor = root.resolve("verified");
            if (event.equals("damage")) {
                Files.writeString(cursor, Files.readString(cursor).replaceFirst(" 2", " 3"));
            }

            verifiedCount = 0;
            var second =
                    new DamageCheck(DISK, List.of(engine), this, List.of(root), this, () -> {});
            for (int step = 0; step < 3; step++) {
                second.step(() -> 0, _ -> {});
            }
            assertThat(verifiedCount).isBetween(remaining - 5, remaining);
            assertThat(cursor).doesNotExist();
        }
    }

    private int reportLost() {
        return new ReconcileRound(
                        DISK,
                        this,
                        new MetadataInventory(this),
                        this,
                        InstantSource.system(),
                        LIMITS,
                        waits::add)
                .reportLost();
    }

    private static ShardId id(int number) {
        return new ShardId(new ChunkId(new StreamId(new UUID(1, 1)), number), 0);
    }

    private static long checksumBefore(int end) {
        return IntStream.range(0, end).mapToLong(i -> id(i).checksum()).sum();
    }

    @Override
    public ShardPage list(ShardRange range, int countMax) {
        int first = range.after().map(last -> last.chunk().index() + 1).orElse(0);
        int end = Math.min(storedCount, first + countMax);
        return new ShardPage(
                IntStream.range(first, end)
                        .mapToObj(i -> new ShardPage.Entry(id(i), STAT))
                        .toList(),
                end < storedCount);
    }

    @Override
    public Optional<ShardStat> stat(ShardId shard) {
        return Optional.of(STAT).filter(_ -> shard.chunk().index() < storedCount);
    }

    @Override
    public ShardStat verify(ShardId shard) {
        verifiedCount++;
        return STAT;
    }

    @Override
    public long checksum() {
        return checksumBefore(storedCount);
    }

    @Override
    public void holdEvents(Duration time) {
        isHeld = time.isPositive();
    }

    @Override
    public int partitions() {
        return 1;
    }

    @Override
    public MetadataInventory.Page held(int partition, @Nullable ChunkId from, int chunksMax) {
        queryCount++;
        int first = from == null ? 0 : from.index();
        int end = Math.min(COUNT, first + chunksMax);
        return new MetadataInventory.Page(
                IntStream.range(first, end)
                        .mapToObj(i -> new HeldShard(id(i), ShardState.STORED, false, 0))
                        .toList(),
                end < COUNT ? id(end).chunk() : null,
                isBusy && !isHeld ? queryCount : CHECKSUM);
    }

    @Override
    public CompletableFuture<?> publish(ShardEvent event) {
        return CompletableFuture.completedFuture(event);
    }

    @Override
    public CompletableFuture<?> publish(Heartbeat heartbeat) {
        throw new UnsupportedOperationException();
    }
}
