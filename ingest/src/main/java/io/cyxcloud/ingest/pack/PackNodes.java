package io.cyxcloud.ingest.pack;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Guesses the nodes of a pack's data shards without a query: from the last location that was looked
 * up, or else from the placement function. A wrong guess costs one failed read. Thread-safe.
 */
final class PackNodes {
    /** About 3 MB, since the node ids are shared with the cluster map. */
    private static final int PACKS_MAX = 16_384;

    /**
     * Where a pack is expected. After re-encoding, its chunk and shards differ from its shape's.
     *
     * @param nodes the k nodes by shard index; empty if there is no guess
     */
    record Guess<N>(ChunkId chunk, int shardSizeBytes, List<N> nodes) {}

    private final ChunkDirectory directory;
    private final Cache<StreamId, Guess<NodeId>> known =
            Caffeine.newBuilder().maximumSize(PACKS_MAX).executor(Runnable::run).build();

    PackNodes(ChunkDirectory directory) {
        this.directory = directory;
    }

    /** Returns the expected location of a pack, or null if there is no guess. */
    @Nullable Guess<NodeInfo> expected(StreamId pack, PackShape shape) {
        Guess<NodeId> ids = known.getIfPresent(pack);
        if (ids == null) {
            return predict(new ChunkId(pack, 0), shape);
        }
        List<NodeInfo> nodes = new ArrayList<>(ids.nodes().size());
        for (NodeId id : ids.nodes()) {
            NodeInfo node = directory.node(id).orElse(null);
            if (node == null) {
                return null;
            }
            nodes.add(node);
        }
        return nodes.isEmpty() ? null : new Guess<>(ids.chunk(), ids.shardSizeBytes(), nodes);
    }

    private @Nullable Guess<NodeInfo> predict(ChunkId chunk, PackShape shape) {
        List<NodeInfo> nodes = directory.predict(chunk, shape.placementRules());
        if (nodes.size() < shape.scheme().dataShards()) {
            return null;
        }
        nodes = nodes.subList(0, shape.scheme().dataShards());
        List<NodeId> ids = new ArrayList<>(nodes.size());
        for (NodeInfo node : nodes) {
            ids.add(node.id());
        }
        known.put(chunk.stream(), new Guess<>(chunk, shape.shardSizeBytes(), ids));
        return new Guess<>(chunk, shape.shardSizeBytes(), nodes);
    }

    /** Records a location that was looked up. A pack that lacks a data shard gets no guess. */
    void record(ChunkLocation location) {
        int dataShards = location.scheme().dataShards();
        List<NodeId> ids = new ArrayList<>(dataShards);
        for (int index = 0; index < dataShards; index++) {
            NodeInfo best = null;
            for (ShardLocation shard : location.shards()) {
                if (shard.index() == index && (best == null || shard.acknowledged())) {
                    NodeInfo node = directory.node(shard.node()).orElse(null);
                    if (node != null && (best == null || node.health().isResponsive())) {
                        best = node;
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
