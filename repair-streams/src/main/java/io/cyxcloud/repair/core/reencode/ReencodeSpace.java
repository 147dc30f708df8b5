package io.cyxcloud.repair.core.reencode;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.StorageClass;
import java.util.Map;
import java.util.Optional;

/** Keeps re-encoding from using the space that clients need. */
public final class ReencodeSpace {
    private static final int RESERVE_DIVISOR = 50;
    private static final long RESERVE_BYTES_MAX = 4L << 30;

    private ReencodeSpace() {}

    /**
     * Returns a node that a shard of every chunk might bring within 2%, or 4 GiB, of being full.
     * Nodes that are full already are left out, as they are by any write.
     *
     * @param heartbeats the latest heartbeat of each node; a node without one has no space
     * @param dataBytes the size of the chunks without parity
     */
    public static Optional<NodeId> tightNode(
            ClusterMap map,
            Map<NodeId, Heartbeat> heartbeats,
            StorageClass target,
            long dataBytes) {
        long shardBytes = Math.ceilDiv(dataBytes, target.scheme().dataShards());
        return map.nodes().stream()
                .filter(node -> node.health().acceptsShards())
                .filter(node -> target.allows(node.location().datacenter()))
                .map(NodeInfo::id)
                .filter(node -> {
                    Heartbeat last = heartbeats.get(node);
                    return last == null || spareBytes(last) < shardBytes;
                })
                .findFirst();
    }

    private static long spareBytes(Heartbeat node) {
        long reserveBytes = Math.min(node.usableBytes() / RESERVE_DIVISOR, RESERVE_BYTES_MAX);
        return node.usableBytes() - node.usedBytes() - reserveBytes;
    }
}
