package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.Bytes;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;

/**
 * The sending end of a shard that is streamed in pieces. One caller at a time; calls never block.
 * Futures complete on any thread and fail with {@link ShardException}. After the first failure,
 * every later call fails too. The caller must end the upload with {@link #finish} or {@link
 * #abort}; a disk discards an upload that is idle for ten minutes.
 */
public interface ShardUpload {
    /**
     * Sends the next bytes. Several writes may be outstanding. The future completes when the disk
     * has consumed the bytes, which provides backpressure but not durability.
     *
     * @param bytes a multiple of 64 KiB unless it is the last piece; the upload takes one reference
     *     and releases it before the future completes
     */
    CompletableFuture<Void> write(ByteBuf bytes);

    /**
     * Ends the shard, which has from 1 byte to the length given when it was opened. Writes may
     * still be outstanding. The future completes when the shard is durable.
     *
     * @param blake3 hash of all bytes written
     */
    CompletableFuture<Void> finish(Bytes blake3);

    /** Discards the shard, unless {@link #finish} was already called. Idempotent. */
    void abort();
}
