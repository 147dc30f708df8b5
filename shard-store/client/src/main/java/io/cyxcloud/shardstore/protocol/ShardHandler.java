package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;

/**
 * The storage operations behind a shard server. Methods are called concurrently on event loops and
 * must not block. The server has already checked the caller's role. Futures should fail with a
 * {@link ShardException}; other exceptions are treated as UNAVAILABLE.
 */
public interface ShardHandler {
    /**
     * Stores a shard. The future completes when the shard is durable.
     *
     * @param payload the entire shard in direct, possibly pooled memory; the handler owns one
     *     reference and must release it before the future completes
     * @param blake3 the sender's hash; the handler verifies it and fails with CORRUPT on a mismatch
     */
    CompletableFuture<Void> put(PeerIdentity from, ShardId id, ByteBuf payload, Bytes blake3);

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
     * Returns the node's health.
     *
     * @param requestsInFlight the server's in-flight request count, to include in the report
     */
    CompletableFuture<NodeReport> health(int requestsInFlight);
}
