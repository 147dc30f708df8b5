package io.cyxcloud.placement.projection.core;

import io.cyxcloud.events.node.Heartbeat;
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
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeInfo;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Projects nodes. The cluster map supplies their attributes, heartbeats their usage, and node
 * events their history.
 */
final class NodeRows {
    private NodeRows() {}

    static void write(ClusterMap map, RecordCoordinates at, RowChanges out) {
        for (NodeInfo node : map.nodes()) {
            AdminState order = node.adminState();
            out.merge(
                    Tables.NODES,
                    Tables.NODE.is(node.id().value()),
                    Tables.DATACENTER.is(node.location().datacenter()),
                    Tables.RACK.is(node.location().rack()),
                    Tables.ADDRESS.is(node.endpoint().host() + ":" + node.endpoint().port()),
                    Tables.HEALTH.is(lower(node.health())),
                    Tables.ADMIN_STATE.is(order == null ? null : lower(order.kind())),
                    Tables.CAPACITY_BYTES.is(node.capacityBytes()));
        }
    }

    static void write(Heartbeat heartbeat, RecordCoordinates at, RowChanges out) {
        out.merge(
                Tables.NODES,
                Tables.NODE.is(heartbeat.node().value()),
                Tables.USED_BYTES.is(heartbeat.usedBytes()),
                Tables.LIVE_BYTES.is(heartbeat.liveBytes()),
                Tables.SOFTWARE.is(heartbeat.softwareVersion()),
                Tables.LAST_HEARTBEAT_AT.is(at.timeMs()));
    }

    static void write(NodeEvent event, RecordCoordinates at, RowChanges out) {
        out.put(
                Tables.NODE_EVENTS,
                Tables.LOG_PARTITION.is(at.partition()),
                Tables.LOG_OFFSET.is(at.offset()),
                Tables.AT.is(at.timeMs()),
                Tables.NODE.is(event.node().value()),
                Tables.EVENT.is(event.getClass().getSimpleName()),
                Tables.REASON.is(reason(event)));
    }

    static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static @Nullable String reason(NodeEvent event) {
        return switch (event) {
            case NodeFailed failed -> failed.reason();
            case NodeDegraded degraded -> degraded.reason();
            case AdminCommandDecided answered -> answered.rejection();
            case NodeSuspected suspected -> "silent for " + suspected.silentMs() + " ms";
            case NodeJoined _,
                    NodeReturned _,
                    NodeDraining _,
                    DrainCancelled _,
                    NodeOffline _,
                    MaintenanceStarted _,
                    MaintenanceEnded _,
                    NodeRemoved _,
                    RebalancePaused _,
                    RebalanceResumed _ ->
                    null;
        };
    }
}
