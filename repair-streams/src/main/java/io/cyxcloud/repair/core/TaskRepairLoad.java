package io.cyxcloud.repair.core;

import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * One task's part of the process-wide {@link RepairLoad}: the repairs that it began, and the
 * highest urgency that was blocked in its last round. Not thread-safe: callers must hold the load's
 * lock.
 */
public final class TaskRepairLoad {
    private final RepairLoad load;
    private final Map<ChunkId, Long> leaseEndMsByChunk = new HashMap<>();

    public TaskRepairLoad(RepairLoad load) {
        this.load = load;
    }

    /**
     * Returns whether the budget has capacity and no other task is waiting with a more urgent
     * chunk.
     */
    boolean hasCapacity(Urgency urgency, ChunkLayout survey, List<Integer> shards, long nowMs) {
        return load.hasCapacity(this, urgency, survey, shards, nowMs);
    }

    /** Returns a predicate for disks that can accept another shard. Valid for one decision. */
    Predicate<DiskId> disksWithCapacity(
            Urgency urgency, ChunkLayout survey, List<Integer> shards, RepairCluster cluster) {
        return load.disksWithCapacity(urgency, survey, shards, cluster);
    }

    /**
     * Starts a pass over the due chunks, most urgent first, and clears the task's blocked state.
     */
    public void beginRound() {
        load.setBlocked(this, null);
    }

    /** Records that the round ended because the budget had no capacity for this urgency. */
    public void setBlocked(Urgency urgency) {
        load.setBlocked(this, urgency);
    }

    public void begin(
            RepairScheduled command, ChunkLayout survey, boolean isMove, RepairCluster cluster) {
        load.begin(command, survey, isMove, cluster);
        leaseEndMsByChunk.put(command.shard().chunk(), command.leaseEndMs());
    }

    /** Ends the chunk's repair and returns whether one was in flight. */
    public boolean end(ChunkId chunk) {
        if (leaseEndMsByChunk.remove(chunk) == null) {
            return false;
        }
        load.end(chunk);
        return true;
    }

    /** Returns the number of the task's repairs in flight. */
    public int count() {
        return leaseEndMsByChunk.size();
    }

    /** Returns the chunks whose command lease has expired. */
    public List<ChunkId> overdue(long nowMs) {
        return leaseEndMsByChunk.entrySet().stream()
                .filter(lease -> lease.getValue() <= nowMs)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Releases all of the task's reservations when the task migrates. */
    public void endAll() {
        leaseEndMsByChunk.keySet().forEach(load::end);
        leaseEndMsByChunk.clear();
        load.setBlocked(this, null);
    }
}
