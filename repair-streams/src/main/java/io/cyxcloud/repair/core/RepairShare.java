package io.cyxcloud.repair.core;

import io.cyxcloud.events.chunk.ChunkSurvey;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * One task's part of the process-wide {@link RepairLoad}: the repairs that it began, and the highest urgency that was blocked in its last round. Not thread-safe: callers must hold the load's lock.
 */
public final class RepairShare {
    private final RepairLoad load;
    private final Map<ChunkId, Long> leaseEndMsByChunk = new HashMap<>();

    public RepairShare(RepairLoad load) {
        this.load = load;
    }

    /**
 * Returns whether the budget has capacity and no other task is waiting with a more urgent chunk.
 */
    boolean hasRoom(Urgency urgency, ChunkSurvey survey, List<Integer> shards, long nowMs) {
        return load.hasRoom(this, urgency, survey, shards, nowMs);
    }

    /**
 * Returns a predicate for nodes that can accept another shard. Valid for one decision.
 */
    Predicate<NodeId> nodesWithRoom(
            Urgency urgency, ChunkSurvey survey, List<Integer> shards, RepairCluster cluster) {
        return load.nodesWithRoom(urgency, survey, shards, cluster);
    }

    /**
 * Starts a pass over the due chunks, most urgent first, and clears the task's blocked state.
 */
    public void beginRound() {
        load.refused(this, null);
    }

    /**
 * Records that the round ended because the budget had no capacity for this urgency.
 */
    public void refused(Urgency urgency) {
        load.refused(this, urgency);
    }

    public void begin(RepairScheduled command, ChunkSurvey survey, RepairCluster cluster) {
        load.begin(command, survey, cluster);
        leaseEndMsByChunk.put(command.shard().chunk(), command.leaseEndMs());
    }

    /**
 * Ends the chunk's repair and returns whether one was in flight.
 */
    public boolean end(ChunkId chunk) {
        if (leaseEndMsByChunk.remove(chunk) == null) {
            return false;
        }
        load.end(chunk);
        return true;
    }

    /**
 * Returns the chunks whose command lease has expired.
 */
    public List<ChunkId> overdue(long nowMs) {
        return leaseEndMsByChunk.entrySet().stream()
                .filter(begun -> begun.getValue() <= nowMs)
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
 * Releases all of the task's reservations when the task migrates.
 */
    public void endAll() {
        leaseEndMsByChunk.keySet().forEach(load::end);
        leaseEndMsByChunk.clear();
        load.refused(this, null);
    }
}
