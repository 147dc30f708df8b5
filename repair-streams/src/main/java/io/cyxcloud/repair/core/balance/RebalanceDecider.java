package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.repair.core.RepairCluster;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Move;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Reason;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Stay;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Why;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides whether to move a shard of a chunk, one shard at a time. It is a pure function that runs a chain of checks, and the first check that applies decides.
 * 
 * <p>Placement rule violations are fixed first, regardless of skew. To reduce skew, a shard moves from the fullest node to the emptiest eligible one. The two must differ by more than the stop threshold, and the source must not end up emptier than the target, which prevents oscillation.
 */
public final class RebalanceDecider {
    private RebalanceDecider() {}

    /**
 * Returns the next action for the chunk.
 * @param balance node utilization, with in-flight moves counted at their targets
 * @param isSkewed whether moves to reduce skew are enabled
 */
    public static RebalanceDecision decide(
            ChunkLocation chunk,
            RepairCluster cluster,
            ClusterBalance balance,
            MoveAllowance allowance,
            BalanceLimits limits,
            boolean isSkewed) {
        if (cluster.isRebalancePaused()) {
            return new Stay(Why.PAUSED);
        }
        Optional<ChunkSpread> found = ChunkSpread.of(chunk, cluster);
        if (found.isEmpty()) {
            return new Stay(Why.NOT_WHOLE);
        }
        ChunkSpread spread = found.get();
        Search search = new Search(spread, cluster, balance, allowance, chunk.shardSizeBytes());
        List<Integer> outside = spread.outside();
        if (!outside.isEmpty()) {
            return search.mend(outside, Reason.OUTSIDE_REGION);
        }
        List<Integer> shared = spread.onSharedNodes();
        if (!shared.isEmpty()) {
            return search.mend(shared, Reason.SHARED_NODE);
        }
        List<Integer> crowded = spread.inCrowdedDatacenters();
        if (!crowded.isEmpty()) {
            return search.mend(crowded, Reason.CROWDED_DATACENTER);
        }
        if (spread.hasSpares()) { // a move may be in progress
            return new Stay(Why.NOT_WHOLE);
        }
        return isSkewed ? search.even(limits.skewEnd()) : new Stay(Why.IN_PLACE);
    }

    /**
 * Searches the candidate shards for the first valid move within the rate limits.
 */
    private record Search(
            ChunkSpread spread,
            RepairCluster cluster,
            ClusterBalance balance,
            MoveAllowance allowance,
            long shardBytes) {
        RebalanceDecision mend(List<Integer> indexes, Reason reason) {
            List<Integer> movable =
                    indexes.stream()
                            .filter(index -> spread.node(index).health().answers())
                            .filter(index -> !spread.node(index).isLeaving())
                            .toList();
            return first(
                    movable,
                    reason,
                    index ->
                            target(
                                    index,
                                    _ -> true,
                                    Comparator.comparingInt(
                                            node -> spread.othersInRack(index, node))));
        }

        RebalanceDecision even(double difference) {
            List<Integer> fullestFirst =
                    spread.indexes().stream()
                            .filter(index -> balance.takesPart(spread.node(index).id()))
                            .sorted(
                                    Comparator.comparingDouble((Integer index) ->
                                            -balance.share(spread.node(index).id())))
                            .toList();
            return first(fullestFirst, Reason.SKEW, index -> better(index, difference));
        }

        private Optional<NodeInfo> better(int index, double difference) {
            NodeId from = spread.node(index).id();
            return target(
                    index,
                    node ->
                            balance.evens(from, node.id(), shardBytes, difference)
                                    && !spread.crowdsRack(index, node),
                    Comparator.comparingDouble(node -> balance.share(node.id())));
        }

        private interface Targets {
            Optional<NodeInfo> of(int index);
        }

        private RebalanceDecision first(List<Integer> indexes, Reason reason, Targets targets) {
            boolean isAnyMove = false;
            for (int index : indexes) {
                NodeInfo from = spread.node(index);
                Optional<NodeInfo> to = targets.of(index);
                isAnyMove |= to.isPresent();
                if (to.isPresent() && allowance.has(from, to.get())) {
                    return new Move(index, from.id(), to.get().id(), reason);
                }
            }
            return new Stay(isAnyMove ? Why.BUDGET : Why.NO_TARGET);
        }

        /**
 * Returns the best target, preferring nodes that the rate limiter permits.
 */
        private Optional<NodeInfo> target(
                int index, Predicate<NodeInfo> good, Comparator<NodeInfo> order) {
            return cluster.takers()
                    .filter(node -> balance.takesPart(node.id()))
                    .filter(node -> spread.hasRoom(index, node))
                    .filter(good)
                    .min(
                            Comparator.comparing((NodeInfo node) ->
                                            !allowance.has(spread.node(index), node))
                                    .thenComparing(order)
                                    .thenComparingDouble(node -> balance.share(node.id()))
                                    .thenComparing(NodeInfo::id));
        }
    }
}
