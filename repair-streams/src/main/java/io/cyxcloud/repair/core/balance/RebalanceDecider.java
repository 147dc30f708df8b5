package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.repair.core.RepairCluster;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Move;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Reason;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Stay;
import io.cyxcloud.repair.core.balance.RebalanceDecision.StayReason;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides whether to move a shard of a chunk, one shard at a time. It is a pure function that runs
 * a chain of checks, and the first check that applies decides.
 *
 * <p>Placement rule violations are fixed first, regardless of skew. To reduce skew, a shard moves
 * from the fullest node to the emptiest eligible one. The two must differ by more than the stop
 * threshold, and the source must not end up emptier than the target, which prevents oscillation.
 */
public final class RebalanceDecider {
    private RebalanceDecider() {}

    /**
     * Returns the next action for the chunk.
     *
     * @param balance node utilization, with in-flight moves counted at their targets
     * @param isSkewed whether moves to reduce skew are enabled
     */
    public static RebalanceDecision decide(
            ChunkLocation chunk,
            RepairCluster cluster,
            ClusterBalance balance,
            MoveRateLimiter rateLimiter,
            BalanceLimits limits,
            boolean isSkewed) {
        if (cluster.isRebalancePaused()) {
            return new Stay(StayReason.PAUSED);
        }
        Optional<ChunkSpread> found = ChunkSpread.of(chunk, cluster);
        if (found.isEmpty()) {
            return new Stay(StayReason.UNSETTLED);
        }
        ChunkSpread spread = found.get();
        Search search = new Search(spread, cluster, balance, rateLimiter, chunk.shardSizeBytes());
        List<Integer> outside = spread.outsideRegion();
        if (!outside.isEmpty()) {
            return search.fixViolation(outside, Reason.OUTSIDE_REGION);
        }
        List<Integer> shared = spread.onSharedNodes();
        if (!shared.isEmpty()) {
            return search.fixViolation(shared, Reason.SHARED_NODE);
        }
        List<Integer> crowded = spread.inCrowdedDomains();
        if (!crowded.isEmpty()) {
            return search.fixViolation(crowded, Reason.CROWDED_DOMAIN);
        }
        if (spread.hasSpares()) { // a move may be in progress
            return new Stay(StayReason.UNSETTLED);
        }
        return isSkewed ? search.reduceSkew(limits.skewEnd()) : new Stay(StayReason.IN_PLACE);
    }

    /** Searches the candidate shards for the first valid move within the rate limits. */
    private record Search(
            ChunkSpread spread,
            RepairCluster cluster,
            ClusterBalance balance,
            MoveRateLimiter rateLimiter,
            long shardBytes) {
        RebalanceDecision fixViolation(List<Integer> indexes, Reason reason) {
            List<Integer> movable =
                    indexes.stream()
                            .filter(index -> spread.node(index).health().isResponsive())
                            .filter(index -> !spread.node(index).isDraining())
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

        RebalanceDecision reduceSkew(double difference) {
            List<Integer> fullestFirst =
                    spread.indexes().stream()
                            .filter(index -> balance.participates(spread.node(index).id()))
                            .sorted(
                                    Comparator.comparingDouble((Integer index) ->
                                            -balance.utilization(spread.node(index).id())))
                            .toList();
            return first(fullestFirst, Reason.SKEW, index -> emptierTarget(index, difference));
        }

        private Optional<NodeInfo> emptierTarget(int index, double difference) {
            NodeId from = spread.node(index).id();
            return target(
                    index,
                    node ->
                            balance.improvesBalance(from, node.id(), shardBytes, difference)
                                    && !spread.crowdsRack(index, node),
                    Comparator.comparingDouble(node -> balance.utilization(node.id())));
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
                if (to.isPresent() && rateLimiter.permits(from, to.get())) {
                    return new Move(index, from.id(), to.get().id(), reason);
                }
            }
            return new Stay(isAnyMove ? StayReason.BUDGET : StayReason.NO_TARGET);
        }

        /** Returns the best target, preferring nodes that the rate limiter permits. */
        private Optional<NodeInfo> target(
                int index, Predicate<NodeInfo> good, Comparator<NodeInfo> order) {
            return cluster.writableNodes()
                    .filter(node -> balance.participates(node.id()))
                    .filter(node -> spread.canPlace(index, node))
                    .filter(good)
                    .min(
                            Comparator.comparing((NodeInfo node) ->
                                            !rateLimiter.permits(spread.node(index), node))
                                    .thenComparing(order)
                                    .thenComparingDouble(node -> balance.utilization(node.id()))
                                    .thenComparing(NodeInfo::id));
        }
    }
}
