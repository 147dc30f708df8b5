package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.netty.buffer.ByteBuf;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionException;

/**
 * Identifies corrupt shards when a chunk passes every transport checksum but fails authentication.
 * Reads each shard of the chunk in turn and compares its hash with the hash recorded when it was
 * stored. Stateless.
 */
final class CorruptShardFinder {
    private final ReaderDependencies parts;

    CorruptShardFinder(ReaderDependencies parts) {
        this.parts = parts;
    }

    /** Reports and returns the shards that do not match their recorded hash. */
    Set<ShardSources.Excluded> badShards(ChunkLocation location) {
        Set<ShardSources.Excluded> bad = new HashSet<>();
        for (ShardLocation shard : location.shards()) {
            parts.directory()
                    .node(shard.node())
                    .filter(node -> !matches(location, shard, node))
                    .ifPresent(
                            node -> bad.add(new ShardSources.Excluded(shard.index(), node.id())));
        }
        return bad;
    }

    private boolean matches(ChunkLocation location, ShardLocation shard, NodeInfo node) {
        ShardId id = new ShardId(location.chunk(), shard.index());
        try {
            ShardStat stat = parts.transport().stat(node, id).join();
            ByteBuf bytes = parts.transport().get(node, id, 0, location.shardSizeBytes()).join();
            try {
                if (Blake3.hash(bytes.nioBuffer()).equals(stat.blake3())) {
                    return true;
                }
            } finally {
                bytes.release();
            }
        } catch (CompletionException e) {
            return true; // nothing to compare; the fetch will use another source
        }
        parts.reports().corrupt(id, node.id(), "the bytes read do not match the stored hash");
        return false;
    }
}
