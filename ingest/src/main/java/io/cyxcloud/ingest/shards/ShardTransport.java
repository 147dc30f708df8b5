package io.cyxcloud.ingest.shards;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;

/**
 * The data path's interface to the storage nodes. Every future completes within the transport's
 * timeouts and fails with a {@link io.cyxcloud.shardstore.protocol.ShardException}. Asynchronous
 * and thread-safe.
 */
public interface ShardTransport {
    /**
     * Stores a shard. Completes when the shard is durable on the node.
     *
     * @param payload the shard; the transport takes one reference and releases it before completion
     */
    CompletableFuture<Void> put(NodeInfo node, ShardId id, ByteBuf payload, Bytes blake3);

    /** Starts streaming a shard of at most {@code lengthBytesMax} bytes. */
    ShardUpload open(NodeInfo node, ShardId id, int lengthBytesMax);

    /** Reads a checksum-verified range of a shard. The caller must release the buffer. */
    CompletableFuture<ByteBuf> get(NodeInfo node, ShardId id, int offset, int lengthBytes);

    /** Returns the size and hash that the node recorded when it stored the shard. */
    CompletableFuture<ShardStat> stat(NodeInfo node, ShardId id);

    /**
     * Returns a transport that uses the shard protocol. The caller keeps ownership of the client.
     */
    static ShardTransport of(ShardClient client) {
        return new ShardTransport() {
            @Override
            public CompletableFuture<Void> put(
                    NodeInfo node, ShardId id, ByteBuf payload, Bytes blake3) {
                return client.put(node.id(), node.endpoint(), id, payload, blake3);
            }

            @Override
            public ShardUpload open(NodeInfo node, ShardId id, int lengthBytesMax) {
                return client.open(node.id(), node.endpoint(), id, lengthBytesMax);
            }

            @Override
            public CompletableFuture<ByteBuf> get(
                    NodeInfo node, ShardId id, int offset, int lengthBytes) {
                return client.get(node.id(), node.endpoint(), id, offset, lengthBytes);
            }

            @Override
            public CompletableFuture<ShardStat> stat(NodeInfo node, ShardId id) {
                return client.stat(node.id(), node.endpoint(), id);
            }
        };
    }
}
