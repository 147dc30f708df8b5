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
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.NodeLocation;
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

/** Tests that repairs and moves keep an RS(2,2) chunk to one shard per host on four hosts. */
class HostLimitTest {
    private static final ChunkId CHUNK = new ChunkId(new StreamId(new UUID(1, 2)), 0);
    private static final RedundancyScheme SCHEME = RedundancyScheme.reedSolomon(2, 2);

    /** The letter of a node's name is its host. */
    private static ClusterMap map(String failed) {
        return new ClusterMap(
                1,
                Stream.of("a1", "a2", "b1", "c1", "d1", "d2")
                        .map(id ->
                                new NodeInfo(
                                        new NodeId(id),
                                        new NodeLocation("dc", "r", id.substring(0, 1), ""),
                                        new NodeEndpoint("h", 1),
                                        1L << 40,
                                        failed.contains(id)
                                                ? NodeHealth.FAILED
                                                : NodeHealth.HEALTHY))
                        .toList());
    }

    private static List<ShardTarget> targets(String failed) {
        List<String> nodes = List.of("a1", "b1", "c1", "d1");
        List<ShardHolder> holders =
                IntStream.range(0, 4)
                        .mapToObj(i ->
                                new ShardHolder(
                                        i, new NodeId(nodes.get(i)), true, ShardState.STORED))
                        .toList();
        return RepairTargets.ofMissing(
                        CHUNK,
                        new ChunkLayout("STANDARD", SCHEME, 100, holders),
                        List.of(3),
                        RepairCluster.over(map(failed)))
                .choose(List.of(3), List.of(), _ -> true, false);
    }

    @Test
    void aShardIsRebuiltOnlyOnAHostBelowItsLimit() {
        assertThat(targets("d1")).containsExactly(new ShardTarget(3, new NodeId("d2")));
        assertThat(targets("d1 d2")).isEmpty();
    }

    @Test
    void aShardLeavesACrowdedHost() {
        List<String> nodes = List.of("a1", "a2", "b1", "d1");
        List<ShardLocation> shards =
                IntStream.range(0, 4)
                        .mapToObj(i -> new ShardLocation(i, new NodeId(nodes.get(i)), true))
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
                                map.nodes().stream()
                                        .collect(Collectors.toMap(NodeInfo::id, _ -> 0L))),
                        new MoveRateLimiter(1L << 40, 1L << 40),
                        BalanceLimits.DEFAULT,
                        false);
        assertThat(decision)
                .isEqualTo(
                        new RebalanceDecision.Move(
                                0,
                                new NodeId("a1"),
                                new NodeId("c1"),
                                RebalanceDecision.Reason.CROWDED_DOMAIN));
    }
}
