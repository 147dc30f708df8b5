package io.cyxcloud.admin.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.status.core.HealthVerdict.State;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent.RepairCancelled;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.testkit.RecordCopy;
import io.cyxcloud.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the status that operators see for a given sequence of log events. */
class StatusFoldsTest {
    private static final long T = 1_800_000_000_000L;
    private static final long LEASE_MS = 300_000;

    private final long seed = Seeds.next();

    @Test
    void damageIsReportedUntilACountIncludesIt() {
        DisksFold fold = new DisksFold();
        fold.apply(map(1, 1, DiskHealth.HEALTHY));
        fold.apply(RecordCopy.with(heartbeat(0, 1), "scrubPermille", Heartbeat.SUSPECT), T);
        assertThat(fold.disks(0)).allMatch(DiskStatus::isCheckingShards);
        fold.apply(heartbeat(0, 1), T + 1_000);
        assertThat(fold.disks(1_001)).allMatch(DiskStatus::isCheckingShards);
        assertThat(fold.disks(999)).noneMatch(DiskStatus::isCheckingShards);
    }

    @Test
    void anAlertMakesAHealthyClusterDegradedAndACriticalOneMakesItUnavailable() {
        HealthVerdict healthy = new HealthVerdict(State.HEALTHY, List.of());
        Alert warning = new Alert(AlertKind.CLOCK_JUMP, false, "warning");
        Alert critical = new Alert(AlertKind.LOG_DIVERGED, true, "critical");

        assertThat(healthy.with(List.of())).isEqualTo(healthy);
        assertThat(healthy.with(List.of(warning)))
                .isEqualTo(new HealthVerdict(State.DEGRADED, List.of("warning")));
        assertThat(
                        new HealthVerdict(State.DEGRADED, List.of("other"))
                                .with(List.of(warning, critical)))
                .isEqualTo(
                        new HealthVerdict(
                                State.UNAVAILABLE, List.of("critical", "other", "warning")));
    }

    @Test
    void aDiskIsShownWithItsLastHeartbeat() {
        DisksFold fold = new DisksFold();
        fold.apply(map(2, 3, DiskHealth.HEALTHY));
        fold.apply(heartbeat(1, 10), T);
        fold.apply(heartbeat(1, 25), T + 1_000);
        fold.apply(heartbeat(7, 99), T); // This disk is not a member yet.
        assertThat(fold.disks()).extracting(DiskStatus::usedBytes).containsExactly(0L, 25L, 0L);
        assertThat(fold.disks().get(1).lastHeartbeatMs()).isEqualTo(T + 1_000);
        assertThat(fold.disks().get(1).usedFraction()).isEqualTo(0.25);
    }

    @Test
    void ignoresOlderMapAndDropsDepartedDisks() {
        DisksFold fold = new DisksFold();
        fold.apply(map(5, 3, DiskHealth.HEALTHY));
        fold.apply(heartbeat(2, 10), T);
        fold.apply(map(4, 1, DiskHealth.FAILED));
        assertThat(fold.disks()).hasSize(3);
        fold.apply(map(6, 2, DiskHealth.HEALTHY));
        fold.apply(map(7, 3, DiskHealth.HEALTHY));
        assertThat(fold.disks().get(2).heartbeat()).isNull();
    }

    @Test
    void repairIsInFlightUntilEveryShardHasAnOutcome() {
        RepairsFold fold = new RepairsFold();
        fold.apply(command(1, 1, 0, 3));
        assertThat(fold.inFlight(T)).hasSize(1);
        fold.apply(new ShardRelocated(shard(1, 0), disk(1), disk(2), T + 5));
        assertThat(fold.inFlight(T))
                .singleElement()
                .satisfies(repair ->
                        assertThat(repair.targets())
                                .extracting(ShardTarget::index)
                                .containsExactly(3));
        fold.apply(new RepairFailed(shard(1, 3), disk(3), 1, "no room", T + 6));
        assertThat(fold.inFlight(T)).isEmpty();
        assertThat(fold.rebuiltInMinute(T + 10)).isEqualTo(1);
        assertThat(fold.failedInMinute(T + 10)).isEqualTo(1);
        assertThat(fold.rebuiltInMinute(T + 70_000)).isZero();
    }

    @Test
    void earlyOutcomeEndsOnlyItsOwnCommand() {
        RepairsFold fold = new RepairsFold();
        fold.apply(new ShardRelocated(shard(1, 0), disk(1), disk(0), T + 5));
        fold.apply(new RepairFailed(shard(2, 0), disk(0), 1, "no room", T - 5));

        fold.apply(command(1, 1, 0));
        fold.apply(command(2, 2, 0));

        assertThat(fold.inFlight(T)).extracting(RepairInFlight::chunk).containsExactly(chunk(2));
    }

    @Test
    void dropsRepairWithExpiredLease() {
        RepairsFold fold = new RepairsFold();
        fold.apply(command(1, 1, 0));
        assertThat(fold.inFlight(T + LEASE_MS - 1)).hasSize(1);
        assertThat(fold.inFlight(T + LEASE_MS)).isEmpty();
    }

    /** The model keeps, for each chunk, the shards of the last command that have no outcome. */
    @Test
    void inFlightRepairsMatchModel() {
        Random random = new Random(seed);
        RepairsFold fold = new RepairsFold();
        Map<Integer, List<Integer>> model = new HashMap<>();
        for (int step = 0; step < 20_000; step++) {
            int chunk = random.nextInt(40);
            int index = random.nextInt(6);
            if (random.nextInt(4) == 0) {
                int[] indexes = random.ints(0, 6).distinct().limit(1 + random.nextInt(3)).toArray();
                fold.apply(command(chunk, 1, indexes));
                model.put(chunk, new ArrayList<>(IntStream.of(indexes).boxed().toList()));
            } else {
                fold.apply(
                        switch (random.nextInt(3)) {
                            case 0 -> new ShardRelocated(shard(chunk, index), disk(0), disk(1), T);
                            case 1 -> new RepairFailed(shard(chunk, index), disk(1), 1, "", T);
                            default -> new RepairCancelled(shard(chunk, index), disk(1), 1, "", T);
                        });
                model.getOrDefault(chunk, new ArrayList<>()).remove(Integer.valueOf(index));
            }
            model.values().removeIf(List::isEmpty);
        }
        Map<Integer, List<Integer>> shown = new HashMap<>();
        fold.inFlight(T)
                .forEach(repair ->
                        shown.put(
                                repair.chunk().index(),
                                repair.targets().stream().map(ShardTarget::index).toList()));
        assertThat(shown).as("-Dseed=%d", seed).isEqualTo(model);
    }

    @Test
    void theTableOfRepairsIsBounded() {
        RepairsFold fold = new RepairsFold();
        for (int i = 0; i < RepairsFold.IN_FLIGHT_MAX + 5; i++) {
            fold.apply(command(i, 1, 0));
        }
        assertThat(fold.inFlight(T)).hasSize(RepairsFold.IN_FLIGHT_MAX);
        assertThat(fold.inFlight(T).getFirst().chunk().index()).isEqualTo(5);
    }

    @Test
    void rateWindowAcceptsOutOfOrderTimestamps() {
        RateWindow window = RateWindow.oneMinute();
        window.add(T + 59_000, 3);
        window.add(T + 1_000, 2);
        window.add(T - 60_000, 9);
        assertThat(window.sum(T + 59_000)).isEqualTo(5);
        assertThat(window.sum(T + 64_000)).isEqualTo(3);
        assertThat(window.sum(T + 200_000)).isZero();
    }

    @Test
    void sumsPartitionCounts() {
        RedundancySummary redundancy =
                RedundancySummary.of(
                        List.of(
                                count("STANDARD", 14, 13, 3, 5),
                                count("COMPACT", 6, 6, 2, 1),
                                count("STANDARD", 14, 14, 4, 10),
                                count("STANDARD", 14, 14, 4, 20),
                                count("STANDARD", 14, 10, 0, 2),
                                count("STANDARD", 14, 9, -1, 1)),
                        7,
                        false);
        assertThat(redundancy.classes())
                .extracting(c -> c.storageClass())
                .containsExactly("COMPACT", "STANDARD");
        assertThat(redundancy.classes().getLast().levels())
                .extracting(ChunkCount::availableCount)
                .containsExactly(14, 13, 10, 9);
        assertThat(redundancy.classes().getLast().levels().getFirst().chunkCount()).isEqualTo(30);
        assertThat(redundancy.chunkCount()).isEqualTo(39);
        assertThat(redundancy.fullyRedundantCount()).isEqualTo(31);
        assertThat(redundancy.degradedCount()).isEqualTo(7);
        assertThat(redundancy.criticalCount()).isEqualTo(2);
        assertThat(redundancy.lostCount()).isEqualTo(1);
    }

    @Test
    void isHealthyAtFullRedundancy() {
        assertThat(verdict(DiskHealth.HEALTHY, 14, count("STANDARD", 14, 14, 4, 3)))
                .isEqualTo(new HealthVerdict(State.HEALTHY, List.of()));
    }

    @Test
    void fewerShardsOrDisksAreDegradedAndLostChunksUnavailable() {
        assertThat(verdict(DiskHealth.HEALTHY, 14, count("STANDARD", 14, 12, 2, 3)))
                .isEqualTo(
                        new HealthVerdict(State.DEGRADED, List.of("3 chunks are missing shards")));
        assertThat(verdict(DiskHealth.FAILED, 14, count("STANDARD", 14, 14, 4, 3)))
                .isEqualTo(new HealthVerdict(State.DEGRADED, List.of("1 disk has failed: n00")));
        assertThat(verdict(DiskHealth.DEGRADED, 14, count("STANDARD", 14, 14, 4, 3)))
                .isEqualTo(
                        new HealthVerdict(
                                State.DEGRADED, List.of("1 disk is slow or unreachable: n00")));
        assertThat(verdict(DiskHealth.HEALTHY, 14, count("STANDARD", 14, 9, -1, 1)))
                .isEqualTo(new HealthVerdict(State.UNAVAILABLE, List.of("1 chunk cannot be read")));
        var backup = new ChunkCount(ChunkCoding.UNKNOWN, 0, -1, false, 1, 1, List.of(), true);
        assertThat(verdict(DiskHealth.HEALTHY, 14, backup))
                .isEqualTo(
                        new HealthVerdict(
                                State.DEGRADED,
                                List.of("1 chunk of the log's backup is unreadable")));
    }

    @Test
    void isUnavailableWithoutWriteQuorumOrCounts() {
        DisksFold fold = new DisksFold();
        fold.apply(new ClusterMap(1, disks(14, 10)));
        assertThat(
                        HealthVerdict.of(
                                        fold.map(),
                                        fold.disks(),
                                        RedundancySummary.of(List.of(), 0, false))
                                .reasons())
                .first()
                .isEqualTo("10 disks accept shards: a write of class STANDARD needs 11");
        assertThat(HealthVerdict.of(fold.map(), fold.disks(), null).state())
                .isEqualTo(State.UNAVAILABLE);
        assertThat(State.UNAVAILABLE.exitStatus()).isEqualTo(2);
    }

    @Test
    void drainingDiskKeepsClusterHealthy() {
        assertThat(verdict(DiskHealth.DRAINING, 15, count("STANDARD", 14, 14, 4, 3)).state())
                .isEqualTo(State.HEALTHY);
    }

    private static HealthVerdict verdict(DiskHealth firstDiskHealth, int disks, ChunkCount count) {
        ClusterMap map = map(1, disks, firstDiskHealth);
        DisksFold fold = new DisksFold();
        fold.apply(map);
        for (int i = 0; i < disks; i++) {
            fold.apply(heartbeat(i, 1), T);
        }
        return HealthVerdict.of(map, fold.disks(), RedundancySummary.of(List.of(count), 0, false));
    }

    private static ChunkCount count(
            String name, int shards, int available, int survived, long chunks) {
        var scheme = shards == 6 ? RedundancyScheme.RS_4_2 : RedundancyScheme.RS_10_4;
        return new ChunkCount(
                new ChunkCoding(name, scheme, List.of()),
                available,
                survived,
                false,
                chunks,
                chunks,
                List.of(),
                false);
    }

    private static ClusterMap map(long epoch, int disks, DiskHealth firstDiskHealth) {
        List<DiskInfo> all = new ArrayList<>(disks(disks, disks));
        all.set(0, disk(0, firstDiskHealth));
        return new ClusterMap(epoch, all);
    }

    private static List<DiskInfo> disks(int count, int healthy) {
        return IntStream.range(0, count)
                .mapToObj(i -> disk(i, i < healthy ? DiskHealth.HEALTHY : DiskHealth.FAILED))
                .toList();
    }

    private static DiskInfo disk(int number, DiskHealth health) {
        return new DiskInfo(
                disk(number),
                new DiskLocation("dc1", "r1"),
                new DiskEndpoint("127.0.0.1", 7_000 + number),
                100,
                health);
    }

    private static Heartbeat heartbeat(int disk, long used) {
        return new Heartbeat(
                disk(disk),
                new DiskLocation("dc1", "r1"),
                new DiskEndpoint("127.0.0.1", 7_000 + disk),
                100,
                used,
                0,
                T,
                1,
                "",
                "1",
                T,
                "",
                0,
                0,
                0,
                0,
                used,
                0,
                0,
                0,
                -1,
                0,
                0);
    }

    private static RepairScheduled command(int chunk, int attempt, int... indexes) {
        List<ShardTarget> targets = new ArrayList<>();
        for (int index : indexes) {
            targets.add(new ShardTarget(index, disk(index)));
        }
        return RepairScheduled.of(chunk(chunk), targets, "lost", attempt, T, T + LEASE_MS);
    }

    private static ShardId shard(int chunk, int index) {
        return new ShardId(chunk(chunk), index);
    }

    private static ChunkId chunk(int index) {
        return new ChunkId(new StreamId(new UUID(1, 2)), index);
    }

    private static DiskId disk(int number) {
        return new DiskId("n%02d".formatted(number));
    }
}
