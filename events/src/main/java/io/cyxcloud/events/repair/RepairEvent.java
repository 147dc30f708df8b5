package io.cyxcloud.events.repair;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import java.util.List;

/** Events of {@code cyx.repair-events}: the outcomes of repairs. Times are Unix ms. */
public sealed interface RepairEvent {
    ShardId shard();

    /**
     * A repair succeeded, and the shard is durable on the target disk.
     *
     * @param from disk that previously stored the shard or was assigned it
     * @param to disk that now stores the shard
     * @param sources indexes of the shards read for this rebuild, shared by all shards rebuilt with
     *     it; empty if the shard was copied or intact
     */
    record ShardRelocated(ShardId shard, DiskId from, DiskId to, long atMs, List<Integer> sources)
            implements RepairEvent {
        public ShardRelocated {
            sources = List.copyOf(sources);
        }

        /**
         * Creates the event for a shard that was copied or intact, so that no other shard was read.
         */
        public ShardRelocated(ShardId shard, DiskId from, DiskId to, long atMs) {
            this(shard, from, to, atMs, List.of());
        }
    }

    record RepairFailed(ShardId shard, DiskId target, int attempt, String reason, long atMs)
            implements RepairEvent {}

    /**
     * A repair ended without effect: the shard is no longer missing, the chunk was released, or the
     * rebuilt shard does not match the hash that its disk recorded.
     */
    record RepairCancelled(ShardId shard, DiskId target, int attempt, String reason, long atMs)
            implements RepairEvent {}
}
