package io.cyxcloud.repair.core;

import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.repair.core.RepairDecision.Idle;
import io.cyxcloud.repair.core.RepairDecision.IdleReason;
import io.cyxcloud.repair.core.RepairDecision.Send;
import io.cyxcloud.repair.core.RepairDecision.Wait;
import io.cyxcloud.repair.row.RepairRow;
import java.util.List;

/**
 * Decides how to handle a chunk that has missing shards or shards to move. It is a pure function
 * that runs a chain of checks, and the first check that applies decides.
 *
 * <p>Released and fully redundant chunks have no row and are never passed in.
 */
public final class RepairDecider {
    /** Limit per urgency. A decision takes about 20 us. */
    public static final int DECISIONS_PER_TICK_MAX = 500;

    /** One repair replaces the one that ended, but some candidates have to wait for a disk. */
    public static final int DECISIONS_PER_COMPLETION_MAX = 20;

    /** Retry delay when all target disks are busy. Some repairs will have ended by then. */
    private static final long BUSY_RETRY_MS = 1_000;

    private final RepairLimits limits;

    public RepairDecider(RepairLimits limits) {
        this.limits = limits;
    }

    /**
     * Returns the next action for the chunk.
     *
     * @param row the row from {@link RepairFold}, with any expired command already removed
     * @param load the calling task's view of the in-flight repairs
     */
    public RepairDecision decide(
            ChunkId chunk, RepairRow row, RepairCluster cluster, TaskRepairLoad load, long nowMs) {
        ChunkLayout survey = row.layout();
        if (row.missing().isEmpty() && row.draining().isEmpty()) {
            return new Idle(IdleReason.HEALTHY);
        }
        if (!Urgency.isActionable(row)) {
            return new Idle(IdleReason.LOST);
        }
        RepairScheduled inFlight = row.inFlight();
        if (inFlight != null) {
            return new Wait(IdleReason.IN_FLIGHT, inFlight.leaseEndMs());
        }
        if (row.notBeforeMs() > nowMs) {
            return new Wait(IdleReason.BACKOFF, row.notBeforeMs());
        }
        Urgency urgency = Urgency.of(row);
        long graceEndMs = row.sinceMs() + limits.graceMs();
        List<Integer> requested =
                switch (urgency) {
                    case LAST, URGENT, SOON -> row.rebuildable();
                    case PATIENT ->
                            graceEndMs <= nowMs ? row.missing() : permanentlyMissing(row, cluster);
                    case MOVE -> row.draining();
                };
        if (requested.isEmpty()) {
            return new Wait(IdleReason.GRACE, graceEndMs);
        }
        if (!load.hasCapacity(urgency, survey, requested, nowMs)) {
            return new Wait(IdleReason.BUDGET, nowMs);
        }
        RepairTargets targetChooser =
                urgency == Urgency.MOVE
                        ? RepairTargets.ofMoving(chunk, survey, row.draining(), cluster)
                        : RepairTargets.ofMissing(chunk, survey, row.missing(), cluster);
        // Not during the grace period, or each reboot would move shards away and back.
        if (urgency != Urgency.MOVE && graceEndMs <= nowMs && !targetChooser.hasEligibleDisk()) {
            targetChooser.relaxLimits();
        }
        List<ShardTarget> targets =
                targetChooser.choose(
                        requested,
                        row.failedDisks(),
                        load.disksWithCapacity(urgency, survey, requested, cluster),
                        urgency.rank() >= Urgency.PATIENT.rank());
        if (targets.isEmpty()) {
            return targetChooser.hasEligibleDisk()
                    ? new Wait(IdleReason.DISK_BUDGET, nowMs + BUSY_RETRY_MS)
                    : new Wait(
                            IdleReason.NO_TARGET, nowMs + limits.noTargetMs(nowMs - row.sinceMs()));
        }
        return new Send(
                RepairScheduled.of(
                        chunk,
                        targets,
                        reason(row, cluster),
                        row.attempts() + 1,
                        nowMs,
                        nowMs + limits.leaseMs()));
    }

    /**
     * Returns whether a waiting chunk stays due. The first ones do while their targets are busy, so
     * that each starts as soon as a repair ends. Postponing the others uncovers work for other
     * disks.
     *
     * @param position the chunk's index among the due chunks of its urgency
     */
    public static boolean keepsPlace(IdleReason reason, int position) {
        return reason == IdleReason.DISK_BUDGET && position < DECISIONS_PER_TICK_MAX / 2;
    }

    private static String reason(RepairRow row, RepairCluster cluster) {
        if (!row.missing().isEmpty()) {
            return row.availableCount()
                    + " of "
                    + row.layout().scheme().totalShards()
                    + " shards available";
        }
        boolean isReplaced =
                row.layout().holders().stream()
                        .filter(holder -> row.draining().contains(holder.index()))
                        .anyMatch(holder -> cluster.successor(holder.disk()).isPresent());
        if (isReplaced) {
            return "on a disk that is being replaced";
        }
        boolean isDrained =
                row.layout().holders().stream()
                        .filter(holder -> row.draining().contains(holder.index()))
                        .anyMatch(holder ->
                                cluster.disk(holder.disk())
                                        .filter(DiskInfo::isDraining)
                                        .isPresent());
        return isDrained ? "on draining disks only" : "rebalancing move";
    }

    /** Returns the missing shards that no returning disk can bring back. */
    private static List<Integer> permanentlyMissing(RepairRow row, RepairCluster cluster) {
        return row.missing().stream()
                .filter(index ->
                        row.layout().holders().stream()
                                .noneMatch(holder -> mayComeBack(holder, index, cluster)))
                .toList();
    }

    private static boolean mayComeBack(ShardHolder holder, int index, RepairCluster cluster) {
        return holder.index() == index
                && holder.state() == ShardState.STORED
                && cluster.mayReturn(holder.disk());
    }
}
