package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.ShardId;

/**
 * Events of {@code cyx.shard-events}: observations of shards by nodes and readers, and retirements
 * of redundant copies. Times are Unix ms.
 */
public sealed interface ShardEvent {
    ShardId shard();

    NodeId node();

    long atMs();

    /** The node acknowledges that it verified the shard's hash and stored the shard durably. */
    record ShardStored(ShardId shard, NodeId node, int sizeBytes, Bytes blake3, long atMs)
            implements ShardEvent {}

    /** The node responded but does not have the shard. */
    record ShardMissing(ShardId shard, NodeId node, String reporter, long atMs)
            implements ShardEvent {}

    /** The shard's bytes do not match its checksum. */
    record ShardCorrupt(ShardId shard, NodeId node, String reporter, String detail, long atMs)
            implements ShardEvent {}

    record ShardDeleted(ShardId shard, NodeId node, long atMs) implements ShardEvent {}

    /**
     * The node's copy is superseded by a copy on another node. It no longer counts as available and
     * will be deleted. Has no effect unless another copy is known to be stored.
     */
    record ShardRetired(ShardId shard, NodeId node, long atMs) implements ShardEvent {}
}
