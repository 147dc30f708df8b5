package io.cyxcloud.repair.core;

import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks in-flight repairs and checks whether another one fits the budget. Not thread-safe: callers
 * must hold this object's lock while they decide and begin a repair.
 *
 * <p>All tasks of a process share one instance, but each task knows only its own chunks. The
 * instance records the urgency at which each task was last blocked, so that no task takes capacity
 * that a more urgent chunk is waiting for.
 */
public final class RepairLoad {
    private final RepairBudget budget;
    private final Supplier<BackgroundThrottle> throttle;
    private final Map<ChunkId, Reservation> repairs = new HashMap<>();
    private final Map<DiskId, Integer> countByDisk = new HashMap<>();
    private final Map<DiskId, Long> bytesByDisk = new HashMap<>();
    private final Map<String, Long> bytesByDatacenter = new HashMap<>();
    private final Map<TaskRepairLoad, Urgency> blockedByTask = new HashMap<>();
    private long bytes;

    /**
     * The budget reserved by one in-flight repair.
     *
     * @param inboundBytes bytes that each datacenter receives from others
     */
    private record Reservation(
            List<ShardTarget> targets,
            long shardBytes,
            long bytes,
            Map<String, Long> inboundBytes) {}

    /**
     * Creates a tracker with no repairs in flight.
     *
     * @param throttle supplies the throttle that protects gateway reads; called for each decision
     */
    public RepairLoad(RepairBudget budget, Supplier<BackgroundThrottle> throttle) {
        this.budget = budget;
        this.throttle = throttle;
    }

    /** Creates an unthrottled tracker. */
    public RepairLoad(RepairBudget budget) {
        this(budget, () -> BackgroundThrottle.FULL);
    }

    /** Returns whether the process-wide budget allows the task to repair these shards. */
    boolean hasCapacity(
            TaskRepairLoad task,
            Urgency urgency,
            ChunkLayout survey,
            List<Integer> shards,
            long nowMs) {
        boolean hasPriority =
                blockedByTask.entrySet().stream()
                        .allMatch(other ->
                                other.getKey() == task
                                        || urgency.rank() <= other.getValue().rank());
        return hasPriority && hasCapacity(urgency, survey, shards, nowMs);
    }

    private boolean hasCapacity(
            Urgency urgency, ChunkLayout survey, List<Integer> shards, long nowMs) {
        return repairs.size() < budget.repairsMax(urgency, throttle.get(), nowMs)
                && (repairs.isEmpty()
                        || bytes + bytesOf(survey, shards, urgency == Urgency.MOVE)
                                <= budget.bytesMax(urgency));
    }

    /**
     * Records the urgency of the task's chunk that is waiting for budget, or null if none is known.
     */
    void setBlocked(TaskRepairLoad task, @Nullable Urgency urgency) {
        if (urgency == null) {
            blockedByTask.remove(task);
        } else {
            blockedByTask.put(task, urgency);
        }
    }

    /**
     * Returns a predicate for disks that can accept another shard and whose datacenter can receive
     * its source shards. It caches per datacenter, so use it for one decision on one thread.
     */
    Predicate<DiskId> disksWithCapacity(
            Urgency urgency, ChunkLayout survey, List<Integer> shards, RepairCluster cluster) {
        Map<String, Boolean> links = new HashMap<>();
        return disk ->
                hasCapacity(disk, urgency, survey)
                        && links.computeIfAbsent(
                                cluster.datacenter(disk),
                                there -> hasLinkCapacity(there, survey, shards, cluster));
    }

    private boolean hasCapacity(DiskId disk, Urgency urgency, ChunkLayout survey) {
        int count = countByDisk.getOrDefault(disk, 0);
        return count == 0
                || (count < budget.repairsPerDiskMax(urgency, throttle.get(), disk)
                        && bytesByDisk.getOrDefault(disk, 0L) + survey.shardSizeBytes()
                                <= budget.bytesPerDiskMax());
    }

    private boolean hasLinkCapacity(
            String datacenter, ChunkLayout survey, List<Integer> shards, RepairCluster cluster) {
        long inboundBytes = bytesByDatacenter.getOrDefault(datacenter, 0L);
        return inboundBytes == 0
                || inboundBytes + inboundBytes(datacenter, survey, shards, cluster)
                        <= budget.bytesPerLinkMax();
    }

    void begin(RepairScheduled command, ChunkLayout survey, boolean isMove, RepairCluster cluster) {
        ChunkId chunk = command.shard().chunk();
        end(chunk);
        List<ShardTarget> targets = command.targets();
        List<Integer> shards = targets.stream().map(ShardTarget::index).toList();
        Reservation reservation =
                new Reservation(
                        targets,
                        survey.shardSizeBytes(),
                        bytesOf(survey, shards, isMove),
                        targets.stream()
                                .map(target -> cluster.datacenter(target.disk()))
                                .distinct()
                                .collect(
                                        Collectors.toMap(
                                                there -> there,
                                                there ->
                                                        inboundBytes(
                                                                there, survey, shards, cluster))));
        repairs.put(chunk, reservation);
        bytes += reservation.bytes();
        reservation
                .inboundBytes()
                .forEach((there, more) -> bytesByDatacenter.merge(there, more, Long::sum));
        for (ShardTarget target : targets) {
            countByDisk.merge(target.disk(), 1, Integer::sum);
            bytesByDisk.merge(target.disk(), reservation.shardBytes(), Long::sum);
        }
    }

    /** Releases the chunk's reservation, if it has one. */
    void end(ChunkId chunk) {
        Reservation reservation = repairs.remove(chunk);
        if (reservation == null) {
            return;
        }
        bytes -= reservation.bytes();
        reservation
                .inboundBytes()
                .forEach((there, less) ->
                        bytesByDatacenter.compute(
                                there, (_, sum) -> sum == null || sum <= less ? null : sum - less));
        for (ShardTarget target : reservation.targets()) {
            if (countByDisk.merge(target.disk(), -1, Integer::sum) == 0) {
                countByDisk.remove(target.disk());
                bytesByDisk.remove(target.disk());
            } else {
                bytesByDisk.merge(target.disk(), -reservation.shardBytes(), Long::sum);
            }
        }
    }

    /** Returns the number of repairs in flight. */
    public int count() {
        return repairs.size();
    }

    /** Returns the bytes read from other datacenters, assuming that local shards are read first. */
    private static long inboundBytes(
            String datacenter, ChunkLayout survey, List<Integer> shards, RepairCluster cluster) {
        Set<Integer> there =
                survey.holders().stream()
                        .filter(holder -> holder.state() == ShardState.STORED)
                        .filter(holder -> !shards.contains(holder.index()))
                        .filter(holder -> cluster.datacenter(holder.disk()).equals(datacenter))
                        .map(ShardHolder::index)
                        .collect(Collectors.toSet());
        int read = survey.scheme().shardsRead(shards);
        return (long) survey.shardSizeBytes() * Math.max(0, read - there.size());
    }

    /** Returns the bytes read and written, assuming that no other shard is missing. */
    private static long bytesOf(ChunkLayout survey, List<Integer> shards, boolean isMove) {
        int read = isMove ? shards.size() : survey.scheme().shardsRead(shards);
        return (long) survey.shardSizeBytes() * (read + shards.size());
    }
}
