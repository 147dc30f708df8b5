package io.cyxcloud.backup.files;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Storage nodes or their disks, whose shards can be listed and read. Thread-safe. */
interface ShardInventory {
    /** Returns the nodes that may hold shards, whether or not they respond. */
    List<NodeInfo> nodes();

    /** Lists the first page of a node's shards in a range. */
    CompletableFuture<ShardPage> list(NodeInfo node, ShardRange range);

    ShardTransport transport();

    /** Returns the running nodes of a cluster map, except those on which no shard depends. */
    static ShardInventory of(ShardClient client, Supplier<ClusterMap> map) {
        return new ShardInventory() {
            @Override
            public List<NodeInfo> nodes() {
                return map.get().nodes().stream()
                        .filter(node -> node.health() != NodeHealth.OFFLINE)
                        .toList();
            }

            @Override
            public CompletableFuture<ShardPage> list(NodeInfo node, ShardRange range) {
                return client.list(node.id(), node.endpoint(), range, ShardLimits.PAGE_SHARDS_MAX);
            }

            @Override
            public ShardTransport transport() {
                return ShardTransport.of(client);
            }
        };
    }
}
