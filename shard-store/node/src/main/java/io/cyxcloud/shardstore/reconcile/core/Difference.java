package io.cyxcloud.shardstore.reconcile.core;

import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.ShardStat;
import org.jspecify.annotations.Nullable;

/** A disagreement between a node's disks and the metadata about one shard. */
public sealed interface Difference {
    ShardId shard();

    /** The metadata counts the shard as stored, but no disk has it. */
    record Absent(ShardId shard) implements Difference {}

    /**
     * A disk has the shard, but the metadata does not count it as stored.
     *
     * @param recordedState GONE if the shard was reported lost, NOT_SEEN if its acknowledgement is
     *     pending, or null if the metadata has no record of the chunk on this node
     */
    record Uncounted(ShardId shard, ShardStat onDisk, @Nullable ShardState recordedState)
            implements Difference {}

    /**
     * A disk has the shard, but its size differs from the chunk's shard size.
     *
     * @param counted whether the metadata counts the shard as stored
     */
    record SizeMismatch(ShardId shard, ShardStat onDisk, int sizeBytes, boolean counted)
            implements Difference {}
}
