package io.cyxcloud.tools.audit;

import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.runtime.wiring.MetadataShardSource;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.reconcile.MetadataInventory;
import io.cyxcloud.shardstore.reconcile.core.PairedInventories;
import io.cyxcloud.shardstore.reconcile.core.ShardPair;
import io.cyxcloud.tools.audit.core.Finding;

/**
 * Compares a node's entire inventory with its metadata, whether or not objects reference the
 * shards. Blocking. Holds one page of each side in memory.
 */
final class NodeAudit {
    private final Metadata metadata;
    private final NodeShards nodes;
    private final AuditCounts counts;

    NodeAudit(Metadata metadata, NodeShards nodes, AuditCounts counts) {
        this.metadata = metadata;
        this.nodes = nodes;
        this.counts = counts;
    }

    /** Returns the shards that metadata records for a node. */
    static MetadataInventory known(Metadata metadata, NodeId node) {
        return new MetadataInventory(new MetadataShardSource(() -> metadata, node));
    }

    void check(NodeId node, Findings findings) {
        try {
            PairedInventories pairs =
                    new PairedInventories(
                            nodes.list(node, ShardRange.all()), known(metadata, node).all());
            while (pairs.hasNext() && !findings.shouldStop()) {
                ShardPair pair = pairs.next();
                counts.inventoried.increment();
                pair.difference()
                        .map(difference -> Differences.finding(null, node, difference))
                        .ifPresent(findings::add);
            }
        } catch (NodeShards.UnresponsiveNodeException e) {
            findings.add(Finding.ofNode(node, String.valueOf(e.getMessage())));
        }
    }
}
