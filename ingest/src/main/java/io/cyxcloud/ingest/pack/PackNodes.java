package io.cyxcloud.ingest.pack;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.api.ChunkDirectory;
import java.util.ArrayList;
import java.util.List;

/**
 * Guesses the nodes of a pack's data shards without a query: from the last location that was looked
 * up, or else from the placement function. A wrong guess costs one failed read. Thread-safe.
 */
final class PackNodes {
    /** About 3 MB, since the node ids are shared with the cluster map. */
    private static final int PACKS_MAX = 16_384;

    private final ChunkDirectory directory;
    private final Cache<ChunkId, List<NodeId>> known =
            Caffeine.newBuilder().maximumSize(PACKS_MAX).executor(Runnable::run).build();

    PackNodes(ChunkDirectory directory) {
        this.directory = directory;
    }

    /** Returns the k expected nodes by shard index, or an empty list if there is no guess. */
    List<NodeInfo> expected(ChunkId pack, PackShape shape) {
        List<NodeId> ids = known.getIfPresent(pack);
        if (ids == null) {
            return predict(pack, shape.placementRules());
        }
        List<NodeInfo> nodes = new ArrayList<>(ids.size());
        for (NodeId id : ids) {
            NodeInfo node = directory.node(id).orElse(null);
            if (node == null) {
                return List.of();
            }
            nodes.add(node);
        }
        return nodes;
    }

    private List<NodeInfo> predict(ChunkId pack, StorageClass storageClass) {
        List<NodeInfo> nodes = directory.predict(pack, storageClass);
        if (nodes.size() < storageClass.scheme().dataShards()) {
            return List.of();
        }
        nodes = nodes.subList(0, storageClass.scheme().dataShards());
        List<NodeId> ids = new ArrayList<>(nodes.size());
        for (NodeInfo node : nodes) {
            ids.add(node.id());
        }
        known.put(pack, ids);
        return nodes;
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
                known.put(location.chunk(), List.of());
                return;
            }
            ids.add(best.id());
        }
        known.put(location.chunk(), ids);
    }
}
