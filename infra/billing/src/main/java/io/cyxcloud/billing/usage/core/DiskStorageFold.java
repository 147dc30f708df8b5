package io.cyxcloud.billing.usage.core;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import java.nio.ByteBuffer;

/**
 * Tracks the bytes stored on each disk. A shard counts from its acknowledgement until it is lost,
 * deleted or retired. Not thread-safe.
 */
final class DiskStorageFold {
    /** A key prefix distinct from those of {@link BucketStorageFold}. */
    private static final byte TABLE = 16;

    private final SizeStore sizes;
    private final UsageMeter<DiskId> meter;

    DiskStorageFold(SizeStore sizes, UsageMeter<DiskId> meter) {
        this.sizes = sizes;
        this.meter = meter;
    }

    void apply(ShardEvent event, long atMs) {
        long size =
                switch (event) {
                    case ShardStored stored -> stored.sizeBytes();
                    case ShardMissing _, ShardCorrupt _, ShardDeleted _, ShardRetired _ -> 0;
                };
        byte[] row = row(event.shard(), event.disk());
        meter.addStored(event.disk(), atMs, sizes.replace(row, size));
    }

    private static byte[] row(ShardId shard, DiskId disk) {
        byte[] stream = RecordKeys.ofStream(shard.chunk().stream());
        byte[] name = RecordKeys.ofText(disk.value());
        return ByteBuffer.allocate(1 + stream.length + Integer.BYTES + 1 + name.length)
                .put(TABLE)
                .put(stream)
                .putInt(shard.chunk().index())
                .put((byte) shard.index())
                .put(name)
                .array();
    }
}
