package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import java.util.List;

/**
 * An unfinished command to rebuild or copy shards of a chunk.
 *
 * @param targets the shards without an outcome yet, and their destinations
 * @param atMs when the command was issued, in Unix ms
 * @param leaseEndMs when the command expires, in Unix ms
 */
public record RepairInFlight(
        ChunkId chunk,
        List<ShardTarget> targets,
        String reason,
        int attempt,
        long atMs,
        long leaseEndMs) {
    public RepairInFlight {
        targets = List.copyOf(targets);
    }

    /** Returns a copy without the given shard. */
    RepairInFlight without(int index) {
        return new RepairInFlight(
                chunk,
                targets.stream().filter(target -> target.index() != index).toList(),
                reason,
                attempt,
                atMs,
                leaseEndMs);
    }
}
