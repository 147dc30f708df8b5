package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.shards.ShardScan;
import io.cyxcloud.shardstore.protocol.ShardStat;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/**
 * Identifies corrupt shards when a chunk passes every transport checksum but fails authentication.
 * Reads each shard of the chunk in turn and compares its hash with the hash recorded when it was
 * stored. Stateless.
 */
final class CorruptShardFinder {
    private enum Verdict {
        INTACT,
        CORRUPT,
        UNKNOWN
    }

    private final ReaderDependencies parts;

    CorruptShardFinder(ReaderDependencies parts) {
        this.parts = parts;
    }

    /**
     * Reports the shards that do not match their recorded hash, and excludes them. Shards that
     * cannot be checked stay in use, so the caller must authenticate what it reads.
     */
    void excludeCorrupt(ShardSources sources) {
        exclude(sources, verdict -> verdict == Verdict.CORRUPT);
    }

    /** Also excludes the shards that cannot be checked, for a caller without the key. */
    void excludeUnverified(ShardSources sources) {
        exclude(sources, verdict -> verdict != Verdict.INTACT);
    }

    private void exclude(ShardSources sources, Predicate<Verdict> isExcluded) {
        ChunkLocation location = sources.location();
        for (ShardLocation shard : location.shards()) {
            DiskInfo disk = parts.directory().disk(shard.disk()).orElse(null);
            if (isExcluded.test(disk == null ? Verdict.UNKNOWN : check(location, shard, disk))) {
                sources.exclude(new ShardSources.Copy(shard.index(), shard.disk()));
            }
        }
    }

    private Verdict check(ChunkLocation location, ShardLocation shard, DiskInfo disk) {
        ShardId id = new ShardId(location.chunk(), shard.index());
        try {
            ShardStat stat = parts.transport().stat(disk, id).join();
            Bytes hash = ShardScan.hash(parts.transport(), disk, id, location.shardSizeBytes());
            if (hash.equals(stat.blake3())) {
                return Verdict.INTACT;
            }
        } catch (CompletionException e) {
            return Verdict.UNKNOWN;
        }
        parts.reports().corrupt(id, disk.id(), "the bytes read do not match the stored hash");
        return Verdict.CORRUPT;
    }
}
