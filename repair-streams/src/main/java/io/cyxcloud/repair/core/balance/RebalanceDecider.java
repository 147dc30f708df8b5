package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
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
 * from the fullest disk to the emptiest eligible one. The two must differ by more than the stop
 * threshold, and the source must not end up emptier than the target, which prevents oscillation.
 */
public final class RebalanceDecider {
    private RebalanceDecider() {}

    /**
     * Returns the next action for the chunk.
     *
     * @param balance disk utilization, with in-flight moves counted at their targets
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
        List<Integer> shared = spread.onSharedDisks();
        if (!shared.isEmpty()) {
            return search.fixViolation(shared, Reason.SHARED_DISK);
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
                            .filter(index -> spread.disk(index).health().isResponsive())
                            .filter(index -> !spread.disk(index).isDraining())
                            .toList();
            return first(
                    movable,
                    reason,
                    index ->
                            target(
                                    index,
                                    _ -> true,
                                    Comparator.comparingInt(
                                            disk -> spread.othersInRack(index, disk))));
        }

        RebalanceDecision reduceSkew(double difference) {
            List<Integer> fullestFirst =
                    spread.indexes().stream()
                            .filter(index -> balance.participates(spread.disk(index).id()))
                            .sorted(
                                    Comparator.comparingDouble((Integer index) ->
                                            -balance.utilization(spread.disk(index).id())))
                            .toList();
            return first(fullestFirst, Reason.SKEW, index -> emptierTarget(index, difference));
        }

        private Optional<DiskInfo> emptierTarget(int index, double difference) {
            DiskId from = spread.disk(index).id();
            return target(
                    index,
                    disk ->
                            balance.improvesBalance(from, disk.id(), shardBytes, difference)
                                    && !spread.crowdsRack(index, disk),
                    Comparator.comparingDouble(disk -> balance.utilization(disk.id())));
        }

        private interface Targets {
            Optional<DiskInfo> of(int index);
        }

        private RebalanceDecision first(List<Integer> indexes, Reason reason, Targets targets) {
            boolean isAnyMove = false;
            for (int index : indexes) {
                DiskInfo from = spread.disk(index);
                Optional<DiskInfo> to = targets.of(index);
                isAnyMove |= to.isPresent();
                if (to.isPresent() && rateLimiter.permits(from, to.get())) {
                    return new Move(index, from.id(), to.get().id(), reason);
                }
            }
            return new Stay(isAnyMove ? StayReason.BUDGET : StayReason.NO_TARGET);
        }

        /** Returns the best target, preferring disks that the rate limiter permits. */
        private Optional<DiskInfo> target(
                int index, Predicate<DiskInfo> good, Comparator<DiskInfo> order) {
            return cluster.writableDisks()
                    .filter(disk -> balance.participates(disk.id()))
                    .filter(disk -> spread.canPlace(index, disk))
                    .filter(good)
                    .min(
                            Comparator.comparing((DiskInfo disk) ->
                                            !rateLimiter.permits(spread.disk(index), disk))
                                    .thenComparing(order)
                                    .thenComparingDouble(disk -> balance.utilization(disk.id()))
                                    .thenComparing(DiskInfo::id));
        }
    }
}
