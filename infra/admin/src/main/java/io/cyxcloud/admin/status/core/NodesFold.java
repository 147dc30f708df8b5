package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Folds cluster maps and heartbeats into one row per node. It keeps only the newest map and the
 * latest heartbeat of each node in it. Thread-safe.
 */
public final class NodesFold {
    /** The last suspect heartbeat was at {@code suspectMs}, on the same clock; 0 if none was. */
    private record ReceivedHeartbeat(Heartbeat heartbeat, long atMs, long suspectMs) {
        boolean wasSuspectWithin(long ageMs) {
            return suspectMs > 0 && Math.abs(atMs - suspectMs) <= ageMs;
        }
    }

    private final Map<NodeId, ReceivedHeartbeat> latest = new HashMap<>();
    private ClusterMap map = ClusterMap.EMPTY;

    /** Applies a cluster map, unless it is older than the current one. */
    public synchronized void apply(ClusterMap read) {
        if (read.epoch() > map.epoch()) {
            map = read;
            latest.keySet()
                    .retainAll(map.nodes().stream().map(n -> n.id()).collect(Collectors.toSet()));
        }
    }

    /**
     * Applies a heartbeat. Heartbeats of nodes that are not yet in the map are skipped.
     *
     * @param atMs the log timestamp, in Unix ms
     */
    public synchronized void apply(Heartbeat heartbeat, long atMs) {
        if (map.node(heartbeat.node()).isPresent()) {
            ReceivedHeartbeat before = latest.get(heartbeat.node());
            long suspectMs =
                    heartbeat.scrubPermille() == Heartbeat.SUSPECT
                            ? atMs
                            : before == null ? 0 : before.suspectMs();
            latest.put(heartbeat.node(), new ReceivedHeartbeat(heartbeat, atMs, suspectMs));
        }
    }

    public synchronized ClusterMap map() {
        return map;
    }

    /** Returns the nodes in id order, excluding removed ones. */
    public List<NodeStatus> nodes() {
        return nodes(0);
    }

    /** Returns the nodes for a status whose chunks were counted some time ago. */
    public synchronized List<NodeStatus> nodes(long countAgeMs) {
        return map.nodes().stream()
                .filter(node -> !node.hasAdminState(AdminStateKind.REMOVED))
                .map(node -> {
                    ReceivedHeartbeat last = latest.get(node.id());
                    return last == null
                            ? new NodeStatus(node, null, 0, false)
                            : new NodeStatus(
                                    node,
                                    last.heartbeat(),
                                    last.atMs(),
                                    last.wasSuspectWithin(countAgeMs));
                })
                .toList();
    }
}
