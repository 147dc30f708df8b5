package io.cyxcloud.runtime.wiring;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.placement.selection.core.PlacementChoice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The data path's chunk directory. It places new chunks using this process's cluster map and
 * locates existing ones through the metadata service. It closes neither. Thread-safe.
 */
public final class PlacedChunkDirectory implements ChunkDirectory {
    private static final int CHUNKS_PER_QUERY_MAX = 1_000;

    private final Supplier<ClusterMap> map;
    private final BiFunction<ChunkId, StorageClass, PlacementChoice> placement;
    private final Metadata metadata;
    private final Runnable admission;
    private final UnaryOperator<StorageClass> fitting;

    /** The last map epoch at which a class was writable. Bounded by the classes and regions. */
    private final Map<StorageClass, Long> writableEpochs = new ConcurrentHashMap<>();

    /** Creates a directory that writes every class with exactly the scheme that it is given. */
    public PlacedChunkDirectory(ClusterView cluster, Metadata metadata) {
        this(cluster::map, cluster::choose, metadata, () -> {}, UnaryOperator.identity());
    }

    /**
     * Creates a directory for writing objects, which fits STANDARD to the cluster.
     *
     * @param disksMin see {@link #fit(ClusterView, StorageClass, int)}
     * @param admission runs before every write and every chunk; throws {@link IngestException}
     */
    public PlacedChunkDirectory(
            ClusterView cluster, Metadata metadata, int disksMin, Runnable admission) {
        this(
                cluster::map,
                cluster::choose,
                metadata,
                admission,
                requested -> fit(cluster, requested, disksMin));
    }

    PlacedChunkDirectory(
            Supplier<ClusterMap> map,
            BiFunction<ChunkId, StorageClass, PlacementChoice> placement,
            Metadata metadata,
            Runnable admission,
            UnaryOperator<StorageClass> fitting) {
        this.map = map;
        this.placement = placement;
        this.metadata = metadata;
        this.admission = admission;
        this.fitting = fitting;
    }

    /**
     * Returns the class with the scheme for a new write.
     *
     * @throws IngestException {@code TOO_FEW_DISKS} if fewer than {@code disksMin} disks have ever
     *     joined
     */
    public static StorageClass fit(ClusterView cluster, StorageClass requested, int disksMin) {
        int joined = cluster.map().disks().size();
        if (joined < disksMin) {
            throw new IngestException(
                    IngestException.Kind.TOO_FEW_DISKS,
                    "only %d of %d disks have joined the cluster (cluster.disksMin)"
                            .formatted(joined, disksMin));
        }
        return cluster.fit(requested);
    }

    @Override
    public StorageClass fit(StorageClass storageClass) {
        return fitting.apply(storageClass);
    }

    @Override
    public ChunkTarget choose(ChunkId chunk, StorageClass storageClass) {
        admission.run();
        return switch (placement.apply(chunk, storageClass)) {
            case PlacementChoice.Chosen(long epoch, var disks, var alternates, var limits) ->
                    new ChunkTarget(epoch, disks, alternates, limits);
            case PlacementChoice.TooFewDisks(String detail) ->
                    throw new IngestException(IngestException.Kind.TOO_FEW_DISKS, detail);
        };
    }

    /** Every small PUT asks, and the cost of a placement grows with the number of disks. */
    @Override
    public void requireWritable(StorageClass requested) {
        Long epoch = map.get().epoch();
        if (epoch.equals(writableEpochs.get(requested))) {
            admission.run();
        } else {
            ChunkDirectory.super.requireWritable(requested);
            writableEpochs.put(requested, epoch);
        }
    }

    @Override
    public List<DiskInfo> predict(ChunkId chunk, StorageClass storageClass) {
        return placement.apply(chunk, storageClass) instanceof PlacementChoice.Chosen chosen
                ? chosen.disks()
                : List.of();
    }

    @Override
    public List<ChunkLocation> locate(StreamId stream, int firstChunk, int chunkCount) {
        List<ChunkLocation> found = new ArrayList<>(chunkCount);
        for (int requested = 0; requested < chunkCount; requested += CHUNKS_PER_QUERY_MAX) {
            int count = Math.min(CHUNKS_PER_QUERY_MAX, chunkCount - requested);
            found.addAll(metadata.chunks(stream, firstChunk + requested, count));
        }
        return List.copyOf(found);
    }

    @Override
    public ChunkDirectory staleOk() {
        return new PlacedChunkDirectory(map, placement, metadata.staleOk(), admission, fitting);
    }

    @Override
    public StreamId newStreamId() {
        return metadata.newStreamId(UUID.randomUUID());
    }

    @Override
    public long leaseClockMs() {
        return metadata.logMs();
    }

    @Override
    public Optional<DiskInfo> disk(DiskId id) {
        return map.get().disk(id);
    }
}
