package io.cyxcloud.events.disk;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import java.util.List;

/**
 * Commands of {@code cyx.disk-commands}, addressed to storage nodes. They are idempotent and may be
 * resent.
 */
public sealed interface DiskCommand {
    DiskId disk();

    /**
     * Deletes shards of released chunks, or retired copies. The disk publishes ShardDeleted for
     * each shard, even one that it does not have.
     *
     * @param shards the shards to delete, 1 to 1,000
     */
    record DeleteShards(DiskId disk, List<ShardId> shards, long atMs) implements DiskCommand {
        public static final int SHARDS_MAX = 1_000;

        public DeleteShards {
            shards = List.copyOf(shards);
            if (shards.isEmpty() || shards.size() > SHARDS_MAX) {
                throw new IllegalArgumentException(shards.size() + " shards: expected 1..1000");
            }
        }
    }
}
