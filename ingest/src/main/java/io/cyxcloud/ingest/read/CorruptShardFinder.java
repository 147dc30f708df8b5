package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.shards.ShardScan;
import io.cyxcloud.shardstore.protocol.ShardStat;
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

    /** Reports the shards that do not match their recorded hash, and excludes them. */
    void excludeCorrupt(ShardSources sources) {
        ChunkLocation location = sources.location();
        for (ShardLocation shard : location.shards()) {
            NodeInfo node = parts.directory().node(shard.node()).orElse(null);
            if (node != null && !matches(location, shard, node)) {
                sources.exclude(new ShardSources.Copy(shard.index(), node.id()));
            }
        }
    }

    private boolean matches(ChunkLocation location, ShardLocation shard, NodeInfo node) {
        ShardId id = new ShardId(location.chunk(), shard.index());
        try {
            ShardStat stat = parts.transport().stat(node, id).join();
            Bytes hash = ShardScan.hash(parts.transport(), node, id, location.shardSizeBytes());
            if (hash.equals(stat.blake3())) {
                return true;
            }
        } catch (CompletionException e) {
            return true; // nothing to compare; the fetch will use another source
        }
        parts.reports().corrupt(id, node.id(), "the bytes read do not match the stored hash");
        return false;
    }
}
