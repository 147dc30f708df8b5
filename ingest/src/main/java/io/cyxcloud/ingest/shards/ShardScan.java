package io.cyxcloud.ingest.shards;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.hash.Blake3;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/** Reads a whole shard from one disk in windows, so that memory does not depend on its size. */
public final class ShardScan {
    /** A multiple of the disks' block size. */
    public static final int WINDOW_BYTES = 512 << 10;

    private ShardScan() {}

    /**
     * Passes each window to the consumer, which must retain it to keep it. Blocks.
     *
     * @throws java.util.concurrent.CompletionException if a read fails
     */
    public static void forEachWindow(
            ShardTransport transport,
            DiskInfo disk,
            ShardId shard,
            int sizeBytes,
            Consumer<ByteBuf> consumer) {
        for (int offset = 0; offset < sizeBytes; offset += WINDOW_BYTES) {
            int length = Math.min(WINDOW_BYTES, sizeBytes - offset);
            ByteBuf window = transport.get(disk, shard, offset, length).join();
            try {
                consumer.accept(window);
            } finally {
                window.release();
            }
        }
    }

    /**
     * Returns the BLAKE3 hash of the bytes that the disk returns. Blocks.
     *
     * @throws java.util.concurrent.CompletionException if a read fails
     */
    public static Bytes hash(
            ShardTransport transport, DiskInfo disk, ShardId shard, int sizeBytes) {
        Blake3 hasher = new Blake3();
        forEachWindow(transport, disk, shard, sizeBytes, bytes -> hasher.update(bytes.nioBuffer()));
        return hasher.digest();
    }
}
