package io.cyxcloud.tools.audit;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.tools.audit.core.StreamUse;
import java.util.Optional;

/** Queries the live cluster to recheck audit findings. Blocking and thread-safe. */
record ClusterRecheckSources(Metadata metadata, BucketStreamScanner walk, NodeShards nodes)
        implements FindingRechecker.Sources {
    @Override
    public boolean isNeeded(StreamUse use) {
        return walk.isStillReferenced(use);
    }

    @Override
    public Optional<ChunkLocation> chunk(ChunkId chunk) {
        return metadata.chunks(chunk.stream(), chunk.position(), 1).stream().findFirst();
    }

    @Override
    public Optional<HeldShard> held(NodeId node, ShardId shard) {
        return NodeAudit.known(metadata, node).find(shard);
    }

    @Override
    public Optional<ShardStat> stat(NodeId node, ShardId shard) {
        return nodes.stat(node, shard);
    }

    @Override
    public boolean isIntact(NodeId node, ShardId shard) {
        try {
            var _ = nodes.verify(node, shard);
            return true;
        } catch (ShardException e) { // CORRUPT or NOT_FOUND
            return false;
        }
    }

    @Override
    public ClusterMap map() {
        return nodes.map();
    }
}
