package io.cyxcloud.tools.audit;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.reconcile.core.Difference;
import io.cyxcloud.shardstore.reconcile.core.Difference.Uncounted;
import io.cyxcloud.shardstore.reconcile.core.ShardPair;
import io.cyxcloud.tools.audit.core.ChunkCheck;
import io.cyxcloud.tools.audit.core.Finding;
import io.cyxcloud.tools.audit.core.StreamUse;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Rechecks a finding to filter out races: an acknowledgement may have been in flight, or an object
 * or shard may have been deleted between two queries. A finding that has turned into a different
 * one is reported as that one. Blocking and thread-safe.
 */
final class FindingRechecker {
    /** The queries that a recheck makes. Blocking and thread-safe. */
    interface Sources {
        boolean isNeeded(StreamUse use);

        /** Returns the current chunk at this position, or empty if there is none. */
        Optional<ChunkLocation> chunk(ChunkId chunk);

        /** Returns the shard's entry in metadata's per-disk index. */
        Optional<HeldShard> held(DiskId disk, ShardId shard);

        /**
         * Returns the shard's status on the disk.
         *
         * @throws DiskShards.UnresponsiveDiskException if the disk does not respond
         */
        Optional<ShardStat> stat(DiskId disk, ShardId shard);

        /**
         * Makes the disk read the entire shard. Returns false if it is corrupt or missing.
         *
         * @throws DiskShards.UnresponsiveDiskException if the disk does not respond
         */
        boolean isIntact(DiskId disk, ShardId shard);

        ClusterMap map();
    }

    private final Sources sources;

    FindingRechecker(Sources sources) {
        this.sources = sources;
    }

    /** Returns the findings to report, or an empty list if the difference is gone. */
    List<Finding> recheck(Finding finding) {
        ChunkId chunk = finding.chunk();
        DiskId disk = finding.disk();
        try {
            return switch (finding.kind()) {
                // a late acknowledgement cannot explain corruption
                case SHARD_CORRUPT -> List.of(finding);
                case DISK_UNRESPONSIVE -> List.of(finding); // the disk's shards were not compared
                case CHUNK_UNKNOWN, BELOW_QUORUM, INCOMPLETE, MISPLACED, OUTSIDE_REGION ->
                        chunk == null ? List.of(finding) : ofChunk(finding.use(), chunk);
                case SHARD_ABSENT, SHARD_UNCOUNTED, SHARD_WRONG_SIZE ->
                        chunk == null || disk == null
                                ? List.of(finding)
                                : ofShard(finding.use(), new ShardId(chunk, finding.index()), disk);
            };
        } catch (DiskShards.UnresponsiveDiskException e) {
            return List.of(finding); // the finding could not be disproved
        } catch (NoSuchBucketException e) {
            return List.of();
        }
    }

    private List<Finding> ofChunk(@Nullable StreamUse use, ChunkId chunk) {
        if (use == null || !sources.isNeeded(use)) {
            return List.of();
        }
        return check(use, chunk, sources.chunk(chunk));
    }

    private List<Finding> check(StreamUse use, ChunkId chunk, Optional<ChunkLocation> location) {
        return new ChunkCheck(sources.map()).check(use, chunk, location.orElse(null));
    }

    /**
     * A shard recorded as gone may have been reported corrupt. If it is corrupt, disk and metadata
     * agree.
     */
    private boolean isConfirmedCorrupt(DiskId disk, Difference difference) {
        return difference instanceof Uncounted uncounted
                && isRecordedAsGone(disk, uncounted)
                && !sources.isIntact(disk, uncounted.shard());
    }

    private boolean isRecordedAsGone(DiskId disk, Uncounted uncounted) {
        if (uncounted.recordedState() != null) {
            return uncounted.recordedState() == ShardState.GONE;
        }
        // chunk locations omit shards that are gone, so use the index
        return sources.held(disk, uncounted.shard())
                .filter(held -> held.state() == ShardState.GONE)
                .isPresent();
    }

    /**
     * Queries metadata before the disk: a shard that metadata expects must have been written
     * earlier.
     */
    private List<Finding> ofShard(@Nullable StreamUse use, ShardId shard, DiskId disk) {
        if (use != null && !sources.isNeeded(use)) {
            return List.of();
        }
        Optional<ChunkLocation> current = sources.chunk(shard.chunk());
        Optional<ChunkLocation> location =
                current.filter(found -> found.chunk().equals(shard.chunk()));
        if (use != null && !location.equals(current)) {
            return check(use, shard.chunk(), current); // It was re-encoded meanwhile.
        }
        // for referenced shards use the chunk location, because the index may be wrong
        Optional<HeldShard> known =
                use == null
                        ? sources.held(disk, shard)
                        : location.flatMap(found -> StreamAudit.held(found, shard, disk));
        Optional<ShardStat> onDisk = sources.stat(disk, shard);
        Optional<Difference> difference =
                new ShardPair(shard, onDisk.orElse(null), known.orElse(null)).difference();
        if (difference.isPresent() && !isConfirmedCorrupt(disk, difference.get())) {
            return List.of(Differences.finding(use, disk, difference.get()));
        }
        if (use != null) {
            return check(use, shard.chunk(), location);
        }
        // the rest of the chunk may never have been committed
        return location.filter(found -> found.health().missing().contains(shard.index())).stream()
                .flatMap(found -> ChunkCheck.checkAvailability(null, found).stream())
                .toList();
    }
}
