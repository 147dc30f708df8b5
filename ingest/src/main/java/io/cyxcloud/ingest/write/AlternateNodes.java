package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.api.ChunkTarget;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Chooses the nodes to which the shards of one chunk are redirected. Not thread-safe. */
final class AlternateNodes {
    private final List<NodeInfo> remaining;
    private final int perDatacenterMax;

    AlternateNodes(ChunkTarget target, StorageClass storageClass) {
        Set<String> datacenters = new HashSet<>();
        target.nodes().forEach(node -> datacenters.add(node.location().datacenter()));
        target.alternates().forEach(node -> datacenters.add(node.location().datacenter()));
        this.remaining = new ArrayList<>(target.alternates());
        this.perDatacenterMax = storageClass.perDatacenterMax(datacenters.size());
    }

    /**
     * Removes and returns the next node that accepts shards, or null if there is none. Prefers one
     * whose datacenter is below its limit. Exceeding the limit is no worse than dropping the shard,
     * and rebalancing moves it later.
     *
     * @param pushes the chunk's other shards, by index; null for a shard without a node
     */
    @Nullable NodeInfo take(@Nullable ShardPush[] pushes, WriterDependencies parts) {
        remaining.removeIf(
                node -> !node.health().acceptsShards() || parts.backlog(node.id()).isStalled());
        for (int i = 0; i < remaining.size(); i++) {
            String datacenter = remaining.get(i).location().datacenter();
            int count = 0;
            for (ShardPush push : pushes) {
                if (push != null && push.node.location().datacenter().equals(datacenter)) {
                    count++;
                }
            }
            if (count < perDatacenterMax) {
                return remaining.remove(i);
            }
        }
        return remaining.isEmpty() ? null : remaining.removeFirst();
    }
}
