package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;

/**
 * Events of {@code cyx.shard-events}: observations of shards by disks and readers, and retirements
 * of redundant copies. Times are Unix ms.
 */
public sealed interface ShardEvent {
    ShardId shard();

    DiskId disk();

    long atMs();

    /** The disk acknowledges that it verified the shard's hash and stored the shard durably. */
    record ShardStored(ShardId shard, DiskId disk, int sizeBytes, Bytes blake3, long atMs)
            implements ShardEvent {}

    /** The disk responded but does not have the shard. */
    record ShardMissing(ShardId shard, DiskId disk, String reporter, long atMs)
            implements ShardEvent {}

    /** The shard's bytes do not match its checksum. */
    record ShardCorrupt(ShardId shard, DiskId disk, String reporter, String detail, long atMs)
            implements ShardEvent {}

    record ShardDeleted(ShardId shard, DiskId disk, long atMs) implements ShardEvent {}

    /**
     * The disk's copy is superseded by a copy on another disk. It no longer counts as available and
     * will be deleted. Has no effect unless another copy is known to be stored.
     */
    record ShardRetired(ShardId shard, DiskId disk, long atMs) implements ShardEvent {}
}
