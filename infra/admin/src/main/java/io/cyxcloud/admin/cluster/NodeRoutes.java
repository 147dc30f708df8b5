package io.cyxcloud.admin.cluster;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.events.node.MembershipCommand.AdminCommand;
import io.cyxcloud.events.node.MembershipCommand.CancelDrain;
import io.cyxcloud.events.node.MembershipCommand.DrainNode;
import io.cyxcloud.events.node.MembershipCommand.EndMaintenance;
import io.cyxcloud.events.node.MembershipCommand.RemoveNode;
import io.cyxcloud.events.node.MembershipCommand.ReplaceNode;
import io.cyxcloud.events.node.MembershipCommand.StartMaintenance;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.runtime.config.ConfigValue;
import io.cyxcloud.runtime.json.EventJson;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** Implements the endpoints for storage nodes. */
final class NodeRoutes {
    private NodeRoutes() {}

    static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                Route.of(
                        ClusterApi.NODES,
                        (_, _) -> {
                            List<NodeInfo> nodes = NodeReport.members(ClusterLog.of(cluster).map());
                            return new ClusterApi.Rows(
                                    nodes.stream().map(EventJson::render).toList(),
                                    NodeReport.table(nodes));
                        }),
                Route.of(
                        ClusterApi.NODE,
                        (_, request) -> show(ClusterLog.of(cluster), new NodeId(request.disk()))),
                command(
                        cluster,
                        ClusterApi.DRAIN_NODE,
                        request ->
                                new DrainNode(
                                        commandId(),
                                        new NodeId(request.disk()),
                                        request.unused(),
                                        System.currentTimeMillis())),
                command(
                        cluster,
                        ClusterApi.REPLACE_NODE,
                        request ->
                                new ReplaceNode(
                                        commandId(),
                                        new NodeId(request.disk()),
                                        new NodeId(request.successor()),
                                        request.unused(),
                                        System.currentTimeMillis())),
                command(
                        cluster,
                        ClusterApi.CANCEL_NODE_DRAIN,
                        request ->
                                new CancelDrain(
                                        commandId(),
                                        new NodeId(request.disk()),
                                        System.currentTimeMillis())),
                command(
                        cluster,
                        ClusterApi.START_MAINTENANCE,
                        request ->
                                new StartMaintenance(
                                        commandId(),
                                        new NodeId(request.disk()),
                                        maintenanceMs(request.duration()),
                                        System.currentTimeMillis())),
                command(
                        cluster,
                        ClusterApi.END_MAINTENANCE,
                        request ->
                                new EndMaintenance(
                                        commandId(),
                                        new NodeId(request.disk()),
                                        System.currentTimeMillis())),
                command(
                        cluster,
                        ClusterApi.REMOVE_NODE,
                        request ->
                                new RemoveNode(
                                        commandId(),
                                        new NodeId(request.disk()),
                                        System.currentTimeMillis())));
    }

    /**
     * Returns a route that executes a membership command. It validates the request before it
     * connects.
     */
    static <Q extends Record> Route<Q, None> command(
            AdminCluster cluster, Endpoint<Q, None> endpoint, Function<Q, AdminCommand> toCommand) {
        return Route.of(
                endpoint,
                (_, request) -> {
                    AdminCommand command = toCommand.apply(request);
                    return ClusterLog.of(cluster).execute(command);
                });
    }

    static CommandId commandId() {
        return new CommandId(UUID.randomUUID());
    }

    /** Parses the length of a maintenance window and returns it in ms. */
    static long maintenanceMs(String text) {
        long ms;
        try {
            ms = ConfigValue.duration(text).toMillis();
        } catch (IllegalArgumentException e) {
            throw AdminException.invalid(
                    "invalid duration " + text + ": expected a value such as 30m, 8h or 2d");
        }
        if (ms < 1 || ms > StartMaintenance.DURATION_MS_MAX) {
            throw AdminException.invalid(
                    "invalid maintenance window " + text + ": expected 1s to 7d");
        }
        return ms;
    }

    private static ClusterApi.DiskDetail show(ClusterLog log, NodeId id)
            throws IOException, InterruptedException {
        NodeInfo node =
                log.map()
                        .node(id)
                        .orElseThrow(() ->
                                AdminException.notFound(
                                        "unknown disk "
                                                + id
                                                + ": run 'cyxcloud machine --disks' to list the disks"));
        ClusterApi.DrainState drain =
                node.isDraining() ? ClusterApi.DrainState.DRAINING : ClusterApi.DrainState.NONE;
        if (node.hasAdminState(AdminStateKind.REMOVED)) {
            drain = ClusterApi.DrainState.REMOVED;
        } else if (node.hasAdminState(AdminStateKind.OFFLINE)) {
            drain = ClusterApi.DrainState.OFFLINE;
        }
        ClusterLog.Progress progress =
                drain == ClusterApi.DrainState.DRAINING
                        ? log.progress(id)
                        : new ClusterLog.Progress(false, "");
        return new ClusterApi.DiskDetail(
                EventJson.render(node),
                NodeReport.state(node),
                drain,
                progress.counted(),
                progress.line(),
                NodeReport.table(List.of(node)));
    }
}
