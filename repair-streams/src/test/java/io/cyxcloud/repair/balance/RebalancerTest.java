package io.cyxcloud.repair.balance;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.PlacementEvent.ShardMoveRequested;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.MetadataResponse.HeldShardsResponse;
import io.cyxcloud.placement.selection.core.Placement;
import io.cyxcloud.placement.selection.core.PlacementChoice.Chosen;
import io.cyxcloud.repair.core.balance.BalanceLimits;
import io.cyxcloud.repair.core.balance.ClusterBalance;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Runs the rebalancer against simulated disks with COMPACT chunks, which execute or ignore its
 * moves.
 */
class RebalancerTest {
    private static final StorageClass RULES = StorageClass.COMPACT;
    private static final int PARTITIONS = 3;
    private static final int SHARD_BYTES = 1 << 20;
    private static final long CAPACITY_BYTES = 1L << 30;
    private static final BalanceLimits LIMITS = BalanceLimits.of(0.05, 20L << 30, 200L << 30);

    private final Map<DiskId, DiskInfo> disks = new TreeMap<>();
    private final Map<ChunkId, Map<Integer, DiskId>> chunks = new HashMap<>();
    private final Set<ChunkId> degraded = new HashSet<>();
    private final List<ShardMoveRequested> ordered = new ArrayList<>();
    private BackgroundThrottle throttle = BackgroundThrottle.FULL;
    private boolean paused;
    private long epoch;
    private long nowMs = 1_000_000;
    private int located;

    private Rebalancer rebalancer =
            new Rebalancer(LIMITS, new Held(), this::map, () -> throttle, ordered::add);

    private final class Held implements HeldChunks {
        @Override
        public int partitions() {
            return PARTITIONS;
        }

        @Override
        public HeldShardsResponse held(
                int partition, DiskId disk, @Nullable ChunkId from, int chunksMax) {
            List<ChunkId> there =
                    chunks.keySet().stream()
                            .filter(chunk -> number(chunk) % PARTITIONS == partition)
                            .filter(chunk -> from == null || number(chunk) >= number(from))
                            .filter(chunk -> places(chunk).containsValue(disk))
                            .sorted((a, b) -> number(a) - number(b))
                            .toList();
            List<HeldShard> shards =
                    there.stream()
                            .limit(chunksMax)
                            .map(chunk ->
                                    new HeldShard(
                                            new ShardId(chunk, 0),
                                            ShardState.STORED,
                                            false,
                                            SHARD_BYTES))
                            .toList();
            return new HeldShardsResponse(
                    shards, there.size() > chunksMax ? there.get(chunksMax) : null, 0);
        }

        @Override
        public Optional<ChunkLocation> locate(ChunkId chunk) {
            located++;
            return Optional.ofNullable(chunks.get(chunk)).map(places -> location(chunk, places));
        }
    }

    private ChunkLocation location(ChunkId chunk, Map<Integer, DiskId> places) {
        return new ChunkLocation(
                chunk,
                RULES.name(),
                RULES.scheme(),
                4 * SHARD_BYTES,
                SHARD_BYTES,
                places.entrySet().stream()
                        .map(place -> new ShardLocation(place.getKey(), place.getValue(), true))
                        .toList(),
                degraded.contains(chunk)
                        ? new ChunkHealth(List.of(2), RULES.scheme().totalShards() - 1)
                        : new ChunkHealth(List.of(), RULES.scheme().totalShards()));
    }

    private static int number(ChunkId chunk) {
        return (int) chunk.stream().value().getLeastSignificantBits();
    }

    private ClusterMap map() {
        return new ClusterMap(epoch, List.copyOf(disks.values()), paused);
    }

    private void add(int datacenter, int number) {
        DiskId id = new DiskId("dc%d-n%d".formatted(datacenter, number));
        disks.put(
                id,
                new DiskInfo(
                        id,
                        new DiskLocation("dc" + datacenter, "r" + number),
                        new DiskEndpoint("localhost", 1),
                        CAPACITY_BYTES,
                        DiskHealth.HEALTHY));
        epoch++;
    }

    private void write(int count) {
        Placement placement = Placement.over(map());
        for (int i = 0; i < count; i++) {
            ChunkId chunk = new ChunkId(new StreamId(new UUID(1, chunks.size() + 1)), 0);
            Map<Integer, DiskId> places = new TreeMap<>();
            Chosen chosen = (Chosen) placement.choose(chunk, RULES);
            chosen.disks().forEach(disk -> places.put(places.size(), disk.id()));
            chunks.put(chunk, places);
        }
    }

    private Map<DiskId, Long> used() {
        Map<DiskId, Long> used = new HashMap<>();
        disks.keySet().forEach(disk -> used.put(disk, 0L));
        chunks.values()
                .forEach(places ->
                        places.values()
                                .forEach(disk -> used.merge(disk, (long) SHARD_BYTES, Long::sum)));
        return used;
    }

    private double skew() {
        return ClusterBalance.of(map(), used()).skew();
    }

    private void heartbeat(DiskId disk, long usedBytes) {
        rebalancer.onHeartbeat(
                new Heartbeat(
                        disk,
                        new DiskLocation("dc", "r"),
                        new DiskEndpoint("localhost", 1),
                        CAPACITY_BYTES,
                        usedBytes,
                        0,
                        1,
                        1,
                        "",
                        "test",
                        nowMs,
                        "",
                        0,
                        0,
                        0,
                        0,
                        usedBytes,
                        0,
                        0,
                        0,
                        -1,
                        0,
                        0),
                nowMs);
    }

    private void advanceOneSecond() {
        nowMs += 1_000;
        used().forEach(this::heartbeat);
        rebalancer.step(nowMs);
    }

    private Map<Integer, DiskId> places(ChunkId chunk) {
        return requireNonNull(chunks.get(chunk));
    }

    /** Puts shard 1 of the chunk on the disk that holds shard 0. */
    private void shareADisk(ChunkId chunk) {
        places(chunk).put(1, requireNonNull(places(chunk).get(0)));
    }

    /** Applies the moves and checks the placement rules. */
    private void applyMoves(List<ShardMoveRequested> orders) {
        for (ShardMoveRequested order : orders) {
            Map<Integer, DiskId> places = places(order.chunk());
            assertThat(places).containsEntry(order.shard().index(), order.from());
            assertThat(places).doesNotContainValue(order.to());
            places.put(order.shard().index(), order.to());
            Map<String, Integer> perDatacenter = new HashMap<>();
            places.values()
                    .forEach(disk ->
                            perDatacenter.merge(disk.value().substring(0, 3), 1, Integer::sum));
            assertThat(perDatacenter.values()).allMatch(count -> count <= 2);
        }
    }

    private void nineDisks() {
        for (int datacenter = 1; datacenter <= 3; datacenter++) {
            for (int number = 1; number <= 3; number++) {
                add(datacenter, number);
            }
        }
    }

    @Test
    void fillsNewDisksAtTheRateLimitThenStops() {
        nineDisks();
        write(600);
        assertThat(skew()).isLessThan(LIMITS.skewBegin());
        add(1, 4);
        add(2, 4);
        add(3, 4);
        double before = skew();
        assertThat(before).isGreaterThan(0.2);
        int done = 0;
        int seconds = 0;
        int quiet = 0;
        while (quiet < 10 && seconds < 200) {
            advanceOneSecond();
            applyMoves(List.copyOf(ordered.subList(done, ordered.size())));
            quiet = ordered.size() == done ? quiet + 1 : 0;
            done = ordered.size();
            seconds++;
            assertThat((long) done * SHARD_BYTES)
                    .as("rate limit of the three new disks")
                    .isLessThanOrEqualTo(
                            3 * LIMITS.bytesPerHour() / 3_600 * seconds
                                    + 3 * LIMITS.bytesPerHour() / 1_800
                                    + 3 * SHARD_BYTES);
        }
        assertThat(skew()).isLessThanOrEqualTo(LIMITS.skewEnd());
        assertThat(quiet).as("rebalancing stops").isEqualTo(10);
        Set<ShardId> moved = new HashSet<>();
        assertThat(ordered).as("none moved twice").allMatch(order -> moved.add(order.shard()));
        assertThat(ordered).allMatch(order -> order.to().value().endsWith("-n4"));
    }

    @Test
    void withoutALimitItKeepsUpWithTheCopies() {
        var limits = BalanceLimits.of(0.05, 0, Long.MAX_VALUE);
        rebalancer = new Rebalancer(limits, new Held(), this::map, () -> throttle, ordered::add);
        nineDisks();
        write(200);
        IntStream.rangeClosed(1, 3).forEach(datacenter -> add(datacenter, 4));
        IntStream.rangeClosed(1, 3).forEach(datacenter -> add(datacenter, 5));
        for (int round = 0; round < 4; round++) {
            IntStream.range(0, 20).forEach(_ -> advanceOneSecond());
            applyMoves(ordered);
            ordered.clear();
        }
        assertThat(skew()).isLessThanOrEqualTo(limits.skewEnd());
    }

    @Test
    void balancesAsFarAsPlacementRulesAllowThenIdles() {
        nineDisks();
        write(300);
        add(2, 4);
        int done = 0;
        for (int i = 0; i < 100; i++) {
            advanceOneSecond();
            applyMoves(List.copyOf(ordered.subList(done, ordered.size())));
            done = ordered.size();
        }
        Map<DiskId, Long> used = used();
        assertThat(
                        requireNonNull(used.get(new DiskId("dc2-n1")))
                                - requireNonNull(used.get(new DiskId("dc2-n4"))))
                .as("as full as the others of its datacenter")
                .isLessThanOrEqualTo((long) (LIMITS.skewEnd() * CAPACITY_BYTES) + SHARD_BYTES);
        located = 0;
        advanceOneSecond();
        assertThat(located).as("only the rule scan continues").isLessThanOrEqualTo(200);
    }

    @Test
    void ordersNothingWhilePausedOrBeforeAllDisksReport() {
        nineDisks();
        write(300);
        add(2, 4);
        paused = true;
        epoch++;
        advanceOneSecond();
        assertThat(ordered).isEmpty();
        paused = false;
        epoch++;
        rebalancer.reset();
        nowMs += 1_000;
        heartbeat(new DiskId("dc1-n1"), 1);
        rebalancer.step(nowMs);
        assertThat(ordered).isEmpty();
        advanceOneSecond();
        assertThat(ordered).isNotEmpty();
    }

    @Test
    void newLeaderAdoptsInFlightMovesWithoutRepeatingThem() {
        nineDisks();
        write(600);
        add(1, 4);
        advanceOneSecond();
        assertThat(ordered).isNotEmpty();
        List<ShardMoveRequested> before = List.copyOf(ordered);
        applyMoves(before.subList(0, 1));
        ordered.clear();
        rebalancer.takeOver(before, nowMs);
        advanceOneSecond();
        assertThat(ordered).as("inherited orders are checked first").isEmpty();
        for (int i = 0; i < 5; i++) {
            advanceOneSecond();
        }
        assertThat(ordered)
                .isNotEmpty()
                .extracting(ShardMoveRequested::chunk)
                .doesNotContainAnyElementsOf(
                        before.subList(1, before.size()).stream()
                                .map(ShardMoveRequested::chunk)
                                .toList());
        nowMs += 600_000;
        ordered.clear();
        advanceOneSecond();
        assertThat(ordered)
                .as("inherited orders also time out")
                .extracting(ShardMoveRequested::to)
                .contains(before.getLast().from());
    }

    @Test
    void incrementalScanFindsRuleViolationsInBalancedCluster() {
        nineDisks();
        write(600);
        advanceOneSecond();
        assertThat(ordered).isEmpty();
        assertThat(located).as("of %d chunks", chunks.size()).isBetween(1, 200);
        shareADisk(new ChunkId(new StreamId(new UUID(1, 77)), 0));
        for (int i = 0; i < 40 && ordered.isEmpty(); i++) {
            advanceOneSecond();
        }
        assertThat(ordered)
                .singleElement()
                .satisfies(order -> {
                    assertThat(number(order.chunk())).isEqualTo(77);
                    assertThat(order.reason()).contains("one disk");
                });
    }

    @Test
    void scansSmallClusterOncePerMinute() {
        nineDisks();
        write(20);
        for (int i = 0; i < disks.size(); i++) {
            advanceOneSecond();
        }
        int located = this.located;
        for (int i = 0; i < 50; i++) {
            advanceOneSecond();
        }
        assertThat(this.located).isEqualTo(located).isPositive();
        shareADisk(new ChunkId(new StreamId(new UUID(1, 7)), 0));
        for (int i = 0; i < 20; i++) {
            advanceOneSecond();
        }
        assertThat(ordered).isNotEmpty();
    }

    @Test
    void rescansRecentlyRepairedChunksSoon() {
        nineDisks();
        write(20);
        ChunkId chunk = new ChunkId(new StreamId(new UUID(1, 7)), 0);
        shareADisk(chunk);
        degraded.add(chunk);
        for (int i = 0; i < 2 * disks.size(); i++) {
            advanceOneSecond();
        }
        assertThat(ordered).isEmpty();
        degraded.clear();
        for (int i = 0; i < disks.size(); i++) {
            advanceOneSecond();
        }
        assertThat(ordered).isNotEmpty();
    }

    @Test
    void stalledMoveIsNotRepeatedAndIsEventuallyReverted() {
        nineDisks();
        write(600);
        shareADisk(new ChunkId(new StreamId(new UUID(1, 77)), 0));
        for (int i = 0; i < 600 && ordered.size() < 2; i++) {
            advanceOneSecond();
        }
        assertThat(ordered).hasSize(1);
        for (int i = 0; i < 100 && ordered.size() < 2; i++) {
            advanceOneSecond();
        }
        ShardMoveRequested first = ordered.getFirst();
        ShardMoveRequested back = ordered.get(1);
        assertThat(back.shard()).isEqualTo(first.shard());
        assertThat(back.to()).isEqualTo(first.from());
        assertThat(back.from()).isEqualTo(first.to());
    }
}
