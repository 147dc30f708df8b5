package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.ShardId;

/**
 * The metadata's view of a shard on one disk.
 *
 * @param state state according to the latest shard event
 * @param released whether the shard is being deleted, because its chunk was released or the copy
 *     was retired
 * @param sizeBytes expected size in bytes; 0 if the chunk's placement has not been seen
 */
public record HeldShard(ShardId shard, ShardState state, boolean released, int sizeBytes) {
    /** Returns whether the metadata expects the disk to have this shard. */
    public boolean isExpected() {
        return state == ShardState.STORED && !released;
    }
}
