package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.ingest.api.ChunkDirectory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Ranks the nodes that may store each shard of a chunk. Nodes that acknowledged the shard come
 * before nodes that were only sent it. Nodes that the cluster map shows as unreachable are kept
 * separately as a last resort. Not thread-safe.
 */
public final class ShardSources {
    /** A copy of a shard that must not be read because it was found to be corrupt. */
    public record Excluded(int index, NodeId node) {}

    private final List<Deque<NodeInfo>> likely = new ArrayList<>();
    private final List<Deque<NodeInfo>> unlikely = new ArrayList<>();

    ShardSources(ChunkLocation location, ChunkDirectory directory, Set<Excluded> excluded) {
        for (int index = 0; index < location.scheme().totalShards(); index++) {
            likely.add(new ArrayDeque<>());
            unlikely.add(new ArrayDeque<>());
        }
        location.shards().stream()
                .filter(shard -> shard.index() < likely.size())
                .filter(shard -> !excluded.contains(new Excluded(shard.index(), shard.node())))
                .sorted(Comparator.comparing(ShardLocation::acknowledged).reversed())
                .forEach(shard -> directory.node(shard.node()).ifPresent(n -> add(shard, n)));
    }

    /** Returns the best remaining node that is considered reachable, or null. */
    @Nullable NodeInfo likely(int index) {
        return likely.get(index).peek();
    }

    /** Returns the best remaining node that is considered unreachable, or null. */
    @Nullable NodeInfo unlikely(int index) {
        return unlikely.get(index).peek();
    }

    /** Removes a node that failed to return the shard, so that it is not tried again. */
    void failed(int index, NodeInfo node) {
        likely.get(index).remove(node);
        unlikely.get(index).remove(node);
    }

    private void add(ShardLocation shard, NodeInfo node) {
        (node.health().isResponsive() ? likely : unlikely).get(shard.index()).add(node);
    }
}
