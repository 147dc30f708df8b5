package io.cyxcloud.repair.core;

import static io.cyxcloud.repair.core.RepairLimits.GRACE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.repair.core.balance.BalanceLimits;
import io.cyxcloud.repair.core.balance.ClusterBalance;
import io.cyxcloud.repair.core.balance.MoveRateLimiter;
import io.cyxcloud.repair.core.balance.RebalanceDecider;
import io.cyxcloud.repair.core.balance.RebalanceDecision;
import io.cyxcloud.repair.row.RepairRow;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests repairs and moves of an RS(2,2) chunk on four machines, whose limit is one shard each. */
class MachineLimitTest {
    private static final ChunkId CHUNK = new ChunkId(new StreamId(new UUID(1, 2)), 0);
    private static final RedundancyScheme SCHEME = RedundancyScheme.reedSolomon(2, 2);

    /** The letter of a disk's name is its machine. */
    private static ClusterMap map(String failed) {
        return new ClusterMap(
                1,
                Stream.of("a1", "a2", "a3", "b1", "c1", "d1", "d2")
                        .map(id ->
                                new DiskInfo(
                                        new DiskId(id),
                                        new DiskLocation("dc", "r", id.substring(0, 1), ""),
                                        new DiskEndpoint("h", 1),
                                        1L << 40,
                                        failed.contains(id)
                                                ? DiskHealth.FAILED
                                                : DiskHealth.HEALTHY))
                        .toList());
    }

    private static List<ShardTarget> targets(String failed, long ageMs) {
        List<String> disks = List.of("a1", "b1", "c1", "d1");
        List<ShardHolder> holders =
                IntStream.range(0, 4)
                        .mapToObj(i ->
                                new ShardHolder(
                                        i, new DiskId(disks.get(i)), true, ShardState.STORED))
                        .toList();
        List<Integer> missing =
                IntStream.range(0, 4).filter(i -> failed.contains(disks.get(i))).boxed().toList();
        ChunkLayout layout = new ChunkLayout("STANDARD", SCHEME, 100, holders);
        RepairDecision decision =
                new RepairDecider(RepairLimits.DEFAULT)
                        .decide(
                                CHUNK,
                                RepairRow.of(missing, 4 - missing.size(), layout, 0, ageMs),
                                RepairCluster.over(map(failed)),
                                new TaskRepairLoad(new RepairLoad(RepairBudget.DEFAULT)),
                                ageMs);
        return decision instanceof RepairDecision.Send(var command) ? command.targets() : List.of();
    }

    @Test
    void aShardIsRebuiltOnAMachineBelowItsLimit() {
        assertThat(targets("d1", GRACE_MS)).containsExactly(new ShardTarget(3, new DiskId("d2")));
    }

    @Test
    void aMachineExceedsItsLimitOnlyAfterTheGracePeriod() {
        assertThat(targets("c1 d1 d2", GRACE_MS - 1)).isEmpty();
        assertThat(targets("a3 d1 d2", GRACE_MS - 1)).isEmpty();
        assertThat(targets("a3 d1 d2", GRACE_MS))
                .containsExactly(new ShardTarget(3, new DiskId("a2")));
    }

    @Test
    void aMachineNeverGetsMoreShardsThanTheChunkCanLose() {
        assertThat(targets("c1 d1 d2", GRACE_MS)).hasSize(1);
    }

    @Test
    void aShardLeavesACrowdedMachine() {
        List<String> disks = List.of("a1", "a2", "b1", "d1");
        List<ShardLocation> shards =
                IntStream.range(0, 4)
                        .mapToObj(i -> new ShardLocation(i, new DiskId(disks.get(i)), true))
                        .toList();
        ClusterMap map = map("");
        RebalanceDecision decision =
                RebalanceDecider.decide(
                        new ChunkLocation(
                                CHUNK,
                                "STANDARD",
                                SCHEME,
                                200,
                                100,
                                shards,
                                new ChunkHealth(List.of(), 4)),
                        RepairCluster.over(map),
                        ClusterBalance.of(
                                map,
                                map.disks().stream()
                                        .collect(Collectors.toMap(DiskInfo::id, _ -> 0L))),
                        new MoveRateLimiter(1L << 40, 1L << 40),
                        BalanceLimits.DEFAULT,
                        false);
        assertThat(decision)
                .isEqualTo(
                        new RebalanceDecision.Move(
                                0,
                                new DiskId("a1"),
                                new DiskId("c1"),
                                RebalanceDecision.Reason.CROWDED_DOMAIN));
    }
}
