package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The attempt to store one shard on one disk. A shard of one cell is a single put; a longer one is
 * streamed. The monitor serializes the calls to the upload, and is never taken by a completion.
 */
final class ShardPush {
    final ShardId shard;
    final DiskInfo disk;
    final DiskBacklog backlog;

    /** Completes when the log assigns the shard to this disk. */
    final CompletableFuture<?> assigned;

    /** The cells that were sent and those that the disk has consumed. Guarded by the ChunkPush. */
    int sentCount;

    int consumedCount;

    /** Whether the shard is durable and counts toward the quorum. Guarded by the ChunkPush. */
    boolean stored;

    private final ShardTransport transport;
    private final int shardBytesMax;
    private @Nullable ShardUpload upload;
    private boolean aborted;

    ShardPush(
            ShardId shard,
            DiskInfo disk,
            CompletableFuture<?> assigned,
            int shardBytesMax,
            WriterDependencies parts) {
        this.shard = shard;
        this.disk = disk;
        this.assigned = assigned;
        this.shardBytesMax = shardBytesMax;
        this.backlog = parts.backlog(disk);
        this.transport = parts.transport();
    }

    /**
     * Sends this shard's cell of a stripe. The future completes when the cell is consumed, or for
     * the last one, when the shard is durable.
     *
     * @param blake3 the shard's hash if this is the last stripe, otherwise null
     */
    synchronized CompletableFuture<Void> send(Stripe stripe, @Nullable Bytes blake3) {
        if (aborted) {
            return CompletableFuture.failedFuture(
                    new ShardException(ShardFailure.UNAVAILABLE, "the upload was aborted"));
        }
        try {
            if (upload == null && blake3 != null) {
                return transport.put(disk, shard, stripe.cell(shard.index()), blake3);
            }
            if (upload == null) {
                upload = transport.open(disk, shard, shardBytesMax);
            }
            CompletableFuture<Void> written = upload.write(stripe.cell(shard.index()));
            if (blake3 == null) {
                return written;
            }
            CompletableFuture<Void> durable = upload.finish(blake3);
            return written.thenCompose(_ -> durable);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    synchronized void abort() {
        aborted = true;
        if (upload != null) {
            upload.abort();
        }
    }
}
