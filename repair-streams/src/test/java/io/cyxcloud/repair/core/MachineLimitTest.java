package io.cyxcloud.repair.core;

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
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that repairs and moves keep an RS(2,2) chunk to one shard per machine on four machines. */
class MachineLimitTest {
    private static final ChunkId CHUNK = new ChunkId(new StreamId(new UUID(1, 2)), 0);
    private static final RedundancyScheme SCHEME = RedundancyScheme.reedSolomon(2, 2);

    /** The letter of a disk's name is its machine. */
    private static ClusterMap map(String failed) {
        return new ClusterMap(
                1,
                Stream.of("a1", "a2", "b1", "c1", "d1", "d2")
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

    private static List<ShardTarget> targets(String failed) {
        List<String> disks = List.of("a1", "b1", "c1", "d1");
        List<ShardHolder> holders =
                IntStream.range(0, 4)
                        .mapToObj(i ->
                                new ShardHolder(
                                        i, new DiskId(disks.get(i)), true, ShardState.STORED))
                        .toList();
        return RepairTargets.ofMissing(
                        CHUNK,
                        new ChunkLayout("STANDARD", SCHEME, 100, holders),
                        List.of(3),
                        RepairCluster.over(map(failed)))
                .choose(List.of(3), List.of(), _ -> true, false);
    }

    @Test
    void aShardIsRebuiltOnlyOnAMachineBelowItsLimit() {
        assertThat(targets("d1")).containsExactly(new ShardTarget(3, new DiskId("d2")));
        assertThat(targets("d1 d2")).isEmpty();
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
