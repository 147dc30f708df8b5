package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.node.NodeEvent.AdminCommandDecided;
import io.cyxcloud.events.node.NodeEvent.DrainCancelled;
import io.cyxcloud.events.node.NodeEvent.MaintenanceEnded;
import io.cyxcloud.events.node.NodeEvent.MaintenanceStarted;
import io.cyxcloud.events.node.NodeEvent.NodeDegraded;
import io.cyxcloud.events.node.NodeEvent.NodeDraining;
import io.cyxcloud.events.node.NodeEvent.NodeFailed;
import io.cyxcloud.events.node.NodeEvent.NodeJoined;
import io.cyxcloud.events.node.NodeEvent.NodeOffline;
import io.cyxcloud.events.node.NodeEvent.NodeRemoved;
import io.cyxcloud.events.node.NodeEvent.NodeReturned;
import io.cyxcloud.events.node.NodeEvent.NodeSuspected;
import io.cyxcloud.events.node.NodeEvent.RebalancePaused;
import io.cyxcloud.events.node.NodeEvent.RebalanceResumed;
import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Folds node events into the cluster map, advancing the epoch once per event.
 *
 * <p>A node's observed health and its admin state come from different events. The map stores the
 * admin state and the effective health that results from both. For example, a draining node that
 * falls silent is suspected, and is draining again when it returns.
 */
public final class NodeFold {
    private NodeFold() {}

    public static ClusterMap apply(ClusterMap map, NodeEvent event) {
        if (event instanceof AdminCommandDecided) {
            return map;
        }
        long epoch = map.epoch() + 1;
        if (event instanceof NodeEvent.ForCluster ofCluster) {
            boolean isPaused =
                    switch (ofCluster) {
                        case RebalancePaused _ -> true;
                        case RebalanceResumed _ -> false;
                    };
            return new ClusterMap(epoch, map.nodes(), isPaused);
        }
        TreeMap<NodeId, NodeInfo> nodes = new TreeMap<>();
        map.nodes().forEach(node -> nodes.put(node.id(), node));
        nodes.compute(event.node(), (_, old) -> nodeAfter(old, event, epoch));
        return new ClusterMap(epoch, List.copyOf(nodes.values()), map.rebalancePaused());
    }

    private static NodeInfo nodeAfter(@Nullable NodeInfo old, NodeEvent event, long epoch) {
        if (event instanceof NodeJoined joined) {
            AdminState adminState =
                    old == null || old.hasAdminState(AdminStateKind.REMOVED)
                            ? null
                            : old.adminState();
            return new NodeInfo(
                    joined.node(),
                    joined.location(),
                    joined.endpoint(),
                    joined.capacityBytes(),
                    effectiveHealth(adminState, NodeHealth.HEALTHY),
                    adminState);
        }
        if (old == null) {
            throw new IllegalStateException("event for a disk that never joined: " + event);
        }
        AdminState adminState = adminStateAfter(old, event, epoch);
        NodeHealth health = effectiveHealth(adminState, observedHealth(old, event));
        boolean full = event instanceof NodeDegraded degraded ? degraded.full() : old.full();
        return new NodeInfo(
                old.id(),
                old.location(),
                old.endpoint(),
                old.capacityBytes(),
                health,
                adminState,
                full && health == NodeHealth.DEGRADED);
    }

    private static @Nullable AdminState adminStateAfter(NodeInfo old, NodeEvent event, long epoch) {
        return switch (event) {
            case NodeDraining draining ->
                    new AdminState(
                            AdminStateKind.DRAIN, epoch, draining.atMs(), 0, draining.successor());
            case NodeOffline offline ->
                    new AdminState(
                            AdminStateKind.OFFLINE, epoch, offline.atMs(), 0, old.successor());
            case NodeRemoved removed ->
                    new AdminState(AdminStateKind.REMOVED, epoch, removed.atMs(), 0);
            case MaintenanceStarted started ->
                    new AdminState(
                            AdminStateKind.MAINTENANCE, epoch, started.atMs(), started.untilMs());
            case DrainCancelled _, MaintenanceEnded _ -> null;
            case NodeJoined _,
                    NodeReturned _,
                    NodeSuspected _,
                    NodeFailed _,
                    NodeDegraded _,
                    NodeEvent.ForCluster _,
                    AdminCommandDecided _ ->
                    old.adminState();
        };
    }

    /**
     * Returns the node's observed health, ignoring its admin state. An offline node starts again as
     * healthy.
     */
    private static NodeHealth observedHealth(NodeInfo old, NodeEvent event) {
        return switch (event) {
            case NodeJoined _, NodeReturned _ -> NodeHealth.HEALTHY;
            case NodeSuspected _ -> NodeHealth.SUSPECTED;
            case NodeFailed _ -> NodeHealth.FAILED;
            case NodeDegraded _ -> NodeHealth.DEGRADED;
            case NodeDraining _,
                    DrainCancelled _,
                    NodeOffline _,
                    NodeRemoved _,
                    MaintenanceStarted _,
                    MaintenanceEnded _,
                    NodeEvent.ForCluster _,
                    AdminCommandDecided _ ->
                    switch (old.health()) {
                        case HEALTHY, DRAINING, OFFLINE, MAINTENANCE -> NodeHealth.HEALTHY;
                        case DEGRADED, SUSPECTED, FAILED -> old.health();
                    };
        };
    }

    private static NodeHealth effectiveHealth(
            @Nullable AdminState adminState, NodeHealth observed) {
        if (adminState == null) {
            return observed;
        }
        return switch (adminState.kind()) {
            case DRAIN -> observed.isResponsive() ? NodeHealth.DRAINING : observed;
            case MAINTENANCE -> observed.isResponsive() ? NodeHealth.MAINTENANCE : observed;
            case OFFLINE, REMOVED -> NodeHealth.OFFLINE;
        };
    }
}
