package io.cyxcloud.tools.audit;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.tools.audit.core.StreamUse;
import java.util.Optional;

/** Queries the live cluster to recheck audit findings. Blocking and thread-safe. */
record ClusterRecheckSources(Metadata metadata, BucketStreamScanner walk, DiskShards disks)
        implements FindingRechecker.Sources {
    @Override
    public boolean isNeeded(StreamUse use) {
        return walk.isStillReferenced(use);
    }

    @Override
    public Optional<ChunkLocation> chunk(ChunkId chunk) {
        if (chunk.stream().pinnedPartition() >= metadata.chunkPartitions()) {
            return Optional.empty(); // The log was restored from before a growth.
        }
        return metadata.chunks(chunk.stream(), chunk.position(), 1).stream().findFirst();
    }

    @Override
    public Optional<HeldShard> held(DiskId disk, ShardId shard) {
        return DiskAudit.known(metadata, disk).find(shard);
    }

    @Override
    public Optional<ShardStat> stat(DiskId disk, ShardId shard) {
        return disks.stat(disk, shard);
    }

    @Override
    public boolean isIntact(DiskId disk, ShardId shard) {
        try {
            var _ = disks.verify(disk, shard);
            return true;
        } catch (ShardException e) { // CORRUPT or NOT_FOUND
            return false;
        }
    }

    @Override
    public ClusterMap map() {
        return disks.map();
    }
}
