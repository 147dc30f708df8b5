package io.cyxcloud.admin.cluster;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.events.disk.MembershipCommand.AdminCommand;
import io.cyxcloud.events.disk.MembershipCommand.CancelDrain;
import io.cyxcloud.events.disk.MembershipCommand.DrainDisk;
import io.cyxcloud.events.disk.MembershipCommand.EndMaintenance;
import io.cyxcloud.events.disk.MembershipCommand.RemoveDisk;
import io.cyxcloud.events.disk.MembershipCommand.ReplaceDisk;
import io.cyxcloud.events.disk.MembershipCommand.StartMaintenance;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.runtime.config.ConfigValue;
import io.cyxcloud.runtime.json.EventJson;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** Implements the endpoints for disks. */
final class DiskRoutes {
    private DiskRoutes() {}

    static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                Route.of(
                        ClusterApi.DISKS,
                        (_, _) -> {
                            List<DiskInfo> disks = DiskReport.members(ClusterLog.of(cluster).map());
                            return new ClusterApi.Rows(
                                    disks.stream().map(EventJson::render).toList(),
                                    DiskReport.table(disks));
                        }),
                Route.of(
                        ClusterApi.DISK,
                        (_, request) -> show(ClusterLog.of(cluster), new DiskId(request.disk()))),
                command(
                        cluster,
                        ClusterApi.DRAIN_DISK,
                        request ->
                                new DrainDisk(
                                        commandId(),
                                        new DiskId(request.disk()),
                                        request.unused(),
                                        System.currentTimeMillis())),
                command(
                        cluster,
                        ClusterApi.REPLACE_DISK,
                        request ->
                                new ReplaceDisk(
                                        commandId(),
                                        new DiskId(request.disk()),
                                        new DiskId(request.successor()),
                                        request.unused(),
                                        System.currentTimeMillis())),
                command(
                        cluster,
                        ClusterApi.CANCEL_DISK_DRAIN,
                        request ->
                                new CancelDrain(
                                        commandId(),
                                        new DiskId(request.disk()),
                                        System.currentTimeMillis())),
                command(
                        cluster,
                        ClusterApi.START_MAINTENANCE,
                        request ->
                                new StartMaintenance(
                                        commandId(),
                                        new DiskId(request.disk()),
                                        maintenanceMs(request.duration()),
                                        System.currentTimeMillis())),
                command(
                        cluster,
                        ClusterApi.END_MAINTENANCE,
                        request ->
                                new EndMaintenance(
                                        commandId(),
                                        new DiskId(request.disk()),
                                        System.currentTimeMillis())),
                command(
                        cluster,
                        ClusterApi.REMOVE_DISK,
                        request ->
                                new RemoveDisk(
                                        commandId(),
                                        new DiskId(request.disk()),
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

    private static ClusterApi.DiskDetail show(ClusterLog log, DiskId id)
            throws IOException, InterruptedException {
        DiskInfo disk =
                log.map()
                        .disk(id)
                        .orElseThrow(() ->
                                AdminException.notFound(
                                        "unknown disk "
                                                + id
                                                + ": run 'cyxcloud machine --disks' to list the disks"));
        ClusterApi.DrainState drain =
                disk.isDraining() ? ClusterApi.DrainState.DRAINING : ClusterApi.DrainState.NONE;
        if (disk.hasAdminState(AdminStateKind.REMOVED)) {
            drain = ClusterApi.DrainState.REMOVED;
        } else if (disk.hasAdminState(AdminStateKind.OFFLINE)) {
            drain = ClusterApi.DrainState.OFFLINE;
        }
        ClusterLog.Progress progress =
                drain == ClusterApi.DrainState.DRAINING
                        ? log.progress(id)
                        : new ClusterLog.Progress(false, "");
        return new ClusterApi.DiskDetail(
                EventJson.render(disk),
                DiskReport.state(disk),
                drain,
                progress.counted(),
                progress.line(),
                DiskReport.table(List.of(disk)));
    }
}
