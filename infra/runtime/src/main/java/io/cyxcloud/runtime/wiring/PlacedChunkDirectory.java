package io.cyxcloud.runtime.wiring;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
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
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The data path's chunk directory. It places new chunks using this process's cluster map and
 * locates existing ones through the metadata service. It closes neither. Thread-safe.
 */
public final class PlacedChunkDirectory implements ChunkDirectory {
    private static final int CHUNKS_PER_QUERY_MAX = 1_000;

    private final ClusterView cluster;
    private final Metadata metadata;
    private final Runnable admission;
    private final UnaryOperator<StorageClass> fitting;

    /** Creates a directory that writes every class with exactly the scheme that it is given. */
    public PlacedChunkDirectory(ClusterView cluster, Metadata metadata) {
        this(cluster, metadata, () -> {}, UnaryOperator.identity());
    }

    /**
     * Creates a directory for writing objects, which fits STANDARD to the cluster.
     *
     * @param nodesMin see {@link #fit(ClusterView, StorageClass, int)}
     * @param admission runs before every write and every chunk; throws {@link IngestException}
     */
    public PlacedChunkDirectory(
            ClusterView cluster, Metadata metadata, int nodesMin, Runnable admission) {
        this(cluster, metadata, admission, requested -> fit(cluster, requested, nodesMin));
    }

    private PlacedChunkDirectory(
            ClusterView cluster,
            Metadata metadata,
            Runnable admission,
            UnaryOperator<StorageClass> fitting) {
        this.cluster = cluster;
        this.metadata = metadata;
        this.admission = admission;
        this.fitting = fitting;
    }

    /**
     * Returns the class with the scheme for a new write.
     *
     * @throws IngestException {@code TOO_FEW_NODES} if fewer than {@code nodesMin} nodes have ever
     *     joined
     */
    public static StorageClass fit(ClusterView cluster, StorageClass requested, int nodesMin) {
        int joined = cluster.map().nodes().size();
        if (joined < nodesMin) {
            throw new IngestException(
                    IngestException.Kind.TOO_FEW_NODES,
                    "only %d of %d disks have joined the cluster (cluster.disksMin)"
                            .formatted(joined, nodesMin));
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
        return switch (cluster.choose(chunk, storageClass)) {
            case PlacementChoice.Chosen(long epoch, var nodes, var alternates, var limits) ->
                    new ChunkTarget(epoch, nodes, alternates, limits);
            case PlacementChoice.TooFewNodes(String detail) ->
                    throw new IngestException(IngestException.Kind.TOO_FEW_NODES, detail);
        };
    }

    @Override
    public List<NodeInfo> predict(ChunkId chunk, StorageClass storageClass) {
        return cluster.choose(chunk, storageClass) instanceof PlacementChoice.Chosen chosen
                ? chosen.nodes()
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
        return new PlacedChunkDirectory(cluster, metadata.staleOk(), admission, fitting);
    }

    @Override
    public long leaseClockMs() {
        return metadata.logMs();
    }

    @Override
    public Optional<NodeInfo> node(NodeId id) {
        return cluster.map().node(id);
    }
}
