package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.Bytes;
import java.util.concurrent.CompletableFuture;

/**
 * The storing end of a {@link ShardUpload}. The server makes one call at a time, from any thread,
 * and calls must not block. It ends every receiver with either {@link #finish} or {@link #abort}.
 */
public interface ShardReceiver {
    /**
     * Takes the next piece. Several writes may be outstanding. The future completes when the bytes
     * are consumed, and must not wait for later calls, because the sender may wait for it.
     *
     * @param piece non-empty, consecutive, within the maximum length, and a multiple of 64 KiB
     *     unless it is the last; its checksums are already verified; the receiver releases its
     *     blocks before the future completes
     */
    CompletableFuture<Void> write(ShardSlice piece);

    /**
     * Ends the shard after at least one write, which may still be outstanding. The future completes
     * when the shard is durable, and fails if a write has failed.
     *
     * @param blake3 the sender's hash, to be stored with the shard
     */
    CompletableFuture<Void> finish(Bytes blake3);

    /** Discards the shard. Outstanding writes still complete, normally or not. */
    void abort();
}
