package io.cyxcloud.ingest.shards;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.CompletableFuture;

/**
 * The data path's interface to the disks. Every future completes within the transport's timeouts
 * and fails with a {@link ShardException}. Asynchronous and thread-safe.
 */
public interface ShardTransport {
    /**
     * Stores a shard. Completes when the shard is durable on the disk.
     *
     * @param payload the shard; the transport takes one reference and releases it before completion
     */
    CompletableFuture<Void> put(DiskInfo disk, ShardId id, ByteBuf payload, Bytes blake3);

    /** Starts streaming a shard of at most {@code lengthBytesMax} bytes. */
    ShardUpload open(DiskInfo disk, ShardId id, int lengthBytesMax);

    /**
     * Reads a checksum-verified range of a shard. The caller must release the buffer. If the caller
     * cancels the future, the transport releases it; see {@link #cancellable}.
     */
    CompletableFuture<ByteBuf> get(DiskInfo disk, ShardId id, int offset, int lengthBytes);

    /** Returns the size and hash that the disk recorded when it stored the shard. */
    CompletableFuture<ShardStat> stat(DiskInfo disk, ShardId id);

    /** Returns a request's result, or releases it if the returned future was cancelled. */
    static <T> CompletableFuture<T> cancellable(CompletableFuture<T> request) {
        CompletableFuture<T> returned = new CompletableFuture<>();
        var _ =
                request.whenComplete((result, e) -> {
                    if (e != null) {
                        returned.completeExceptionally(ShardException.of(e));
                    } else if (!returned.complete(result)) {
                        ReferenceCountUtil.release(result);
                    }
                });
        return returned;
    }

    /**
     * Returns a transport that uses the shard protocol. The caller keeps ownership of the client.
     */
    static ShardTransport of(ShardClient client) {
        return new ShardTransport() {
            @Override
            public CompletableFuture<Void> put(
                    DiskInfo disk, ShardId id, ByteBuf payload, Bytes blake3) {
                return client.put(disk.id(), disk.endpoint(), id, payload, blake3);
            }

            @Override
            public ShardUpload open(DiskInfo disk, ShardId id, int lengthBytesMax) {
                return client.open(disk.id(), disk.endpoint(), id, lengthBytesMax);
            }

            @Override
            public CompletableFuture<ByteBuf> get(
                    DiskInfo disk, ShardId id, int offset, int lengthBytes) {
                return client.get(disk.id(), disk.endpoint(), id, offset, lengthBytes);
            }

            @Override
            public CompletableFuture<ShardStat> stat(DiskInfo disk, ShardId id) {
                return client.stat(disk.id(), disk.endpoint(), id);
            }
        };
    }
}
