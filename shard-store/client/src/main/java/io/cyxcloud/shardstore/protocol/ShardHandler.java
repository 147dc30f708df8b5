package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import java.util.concurrent.CompletableFuture;

/**
 * The storage operations behind a shard server. Methods are called concurrently, on event loops or
 * on the threads of clients in the same process, and must not block. The server has already checked
 * the caller's role. Futures should fail with a {@link ShardException}; other exceptions are
 * treated as UNAVAILABLE.
 */
public interface ShardHandler {
    /**
     * Stores a shard. The future completes when the shard is durable.
     *
     * @param shard the entire shard with verified checksums, in possibly pooled memory; the handler
     *     owns one reference of its blocks and must release it before the future completes
     * @param blake3 the sender's hash, to be stored with the shard
     */
    CompletableFuture<Void> put(PeerIdentity from, ShardId id, ShardSlice shard, Bytes blake3);

    /**
     * Starts receiving a shard in pieces. Failures are reported through the receiver's futures.
     *
     * @param lengthBytesMax 1 to {@link ShardLimits#SHARD_SIZE_BYTES_MAX}; the shard may be shorter
     */
    ShardReceiver open(PeerIdentity from, ShardId id, int lengthBytesMax);

    /**
     * Reads the blocks that cover a range. Fails with NOT_FOUND if the shard is absent, CORRUPT on
     * a checksum mismatch and REJECTED if the range is outside the shard.
     */
    CompletableFuture<ShardSlice> get(PeerIdentity from, ShardId id, int offset, int lengthBytes);

    /** Returns a shard's size and hash. Fails with NOT_FOUND if the shard is absent. */
    CompletableFuture<ShardStat> stat(PeerIdentity from, ShardId id);

    /** Deletes a shard. Completes when the deletion is durable or the shard does not exist. */
    CompletableFuture<Void> delete(PeerIdentity from, ShardId id);

    /** Lists the first {@code countMax} (1 to 4,096) shards of a range. */
    CompletableFuture<ShardPage> list(PeerIdentity from, ShardRange range, int countMax);

    /**
     * Reads a shard from disk and verifies its checksums and hash. Fails with CORRUPT on a mismatch
     * and NOT_FOUND if the shard is absent.
     */
    CompletableFuture<ShardStat> verify(PeerIdentity from, ShardId id);

    /**
     * Returns the sum of {@link ShardId#checksum} over all shards. The disk delays its later events
     * for a few seconds, so that the metadata reaches the same sum even under load.
     */
    CompletableFuture<Long> checksum();
}
