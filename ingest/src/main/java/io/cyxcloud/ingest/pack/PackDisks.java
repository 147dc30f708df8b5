package io.cyxcloud.ingest.pack;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Guesses the disks of a pack's data shards without a query: from the last location that was looked
 * up, or else from the placement function. A wrong guess costs one failed read. Thread-safe.
 */
final class PackDisks {
    /** About 3 MB, since the disk ids are shared with the cluster map. */
    private static final int PACKS_MAX = 16_384;

    /**
     * Where a pack is expected. After re-encoding, its chunk and shards differ from its shape's.
     *
     * @param disks the k disks by shard index; empty if there is no guess
     */
    record Guess<N>(ChunkId chunk, int shardSizeBytes, List<N> disks) {}

    private final ChunkDirectory directory;
    private final Cache<StreamId, Guess<DiskId>> known =
            Caffeine.newBuilder().maximumSize(PACKS_MAX).executor(Runnable::run).build();

    PackDisks(ChunkDirectory directory) {
        this.directory = directory;
    }

    /** Returns the expected location of a pack, or null if there is no guess. */
    @Nullable Guess<DiskInfo> expected(StreamId pack, PackShape shape) {
        Guess<DiskId> ids = known.getIfPresent(pack);
        if (ids == null) {
            return predict(new ChunkId(pack, 0), shape);
        }
        List<DiskInfo> disks = new ArrayList<>(ids.disks().size());
        for (DiskId id : ids.disks()) {
            DiskInfo disk = directory.disk(id).orElse(null);
            if (disk == null) {
                return null;
            }
            disks.add(disk);
        }
        return disks.isEmpty() ? null : new Guess<>(ids.chunk(), ids.shardSizeBytes(), disks);
    }

    private @Nullable Guess<DiskInfo> predict(ChunkId chunk, PackShape shape) {
        List<DiskInfo> disks = directory.predict(chunk, shape.placementRules());
        if (disks.size() < shape.scheme().dataShards()) {
            return null;
        }
        disks = disks.subList(0, shape.scheme().dataShards());
        List<DiskId> ids = new ArrayList<>(disks.size());
        for (DiskInfo disk : disks) {
            ids.add(disk.id());
        }
        known.put(chunk.stream(), new Guess<>(chunk, shape.shardSizeBytes(), ids));
        return new Guess<>(chunk, shape.shardSizeBytes(), disks);
    }

    /** Records a location that was looked up. A pack that lacks a data shard gets no guess. */
    void record(ChunkLocation location) {
        int dataShards = location.scheme().dataShards();
        List<DiskId> ids = new ArrayList<>(dataShards);
        for (int index = 0; index < dataShards; index++) {
            DiskInfo best = null;
            for (ShardLocation shard : location.shards()) {
                if (shard.index() == index && (best == null || shard.acknowledged())) {
                    DiskInfo disk = directory.disk(shard.disk()).orElse(null);
                    if (disk != null && (best == null || disk.health().isResponsive())) {
                        best = disk;
                    }
                }
            }
            if (best == null) {
                ids.clear();
                break;
            }
            ids.add(best.id());
        }
        ChunkId chunk = location.chunk();
        known.put(chunk.stream(), new Guess<>(chunk, location.shardSizeBytes(), ids));
    }
}
