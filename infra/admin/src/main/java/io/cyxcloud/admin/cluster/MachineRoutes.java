package io.cyxcloud.admin.cluster;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.events.disk.MembershipCommand.CancelDrain;
import io.cyxcloud.events.disk.MembershipCommand.DrainDisk;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.peer.PeerAdmin;
import io.cyxcloud.runtime.config.ConfigValue;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Implements the endpoints for the machines and disks of a cluster of servers. Every step can be
 * repeated.
 */
final class MachineRoutes {
    private final AdminCluster cluster;

    private MachineRoutes(AdminCluster cluster) {
        this.cluster = cluster;
    }

    static List<Route<?, ?>> of(AdminCluster cluster) {
        MachineRoutes routes = new MachineRoutes(cluster);
        return List.of(
                Route.of(ClusterApi.MACHINES, (_, _) -> routes.list()),
                Route.of(
                        ClusterApi.MACHINE,
                        (_, request) ->
                                state(Member.find(routes.admin().roster(), request.name()))),
                Route.of(ClusterApi.DRAIN_MACHINE, (_, request) -> routes.drain(request)),
                Route.of(
                        ClusterApi.CANCEL_MACHINE_DRAIN,
                        (_, request) -> routes.cancelDrain(request.name())),
                Route.of(
                        ClusterApi.CHECK_REMOVAL,
                        (_, request) -> {
                            PeerAdmin admin = routes.admin();
                            Roster roster = admin.roster();
                            routes.checkRemoval(
                                    Member.find(roster, request.name()),
                                    request.lost(),
                                    admin.responding(roster));
                            return None.VALUE;
                        }),
                Route.of(
                        ClusterApi.REMOVE_MACHINE,
                        (_, request) -> routes.remove(request.name(), request.lost())),
                Route.of(ClusterApi.JOIN_TOKEN, (_, request) -> routes.invite(request.expires())));
    }

    private RunDirectory server() {
        return cluster.server()
                .orElseThrow(() ->
                        AdminException.conflict(
                                cluster.isServing()
                                        ? "this console is not part of a 'cyxcloud server'. For separate roles, 'cyxcloud machine --disks' lists the disks"
                                        : "found no running 'cyxcloud server'. Run this command on one of the cluster's machines, as the server's user; --data DISK selects the server. For separate roles, use 'cyxcloud machine --disks'"));
    }

    private PeerAdmin admin() throws IOException {
        return PeerAdmin.of(server());
    }

    private ClusterApi.Machines list() throws IOException {
        PeerAdmin admin = admin();
        Roster roster = admin.roster();
        Set<Integer> responding = admin.responding(roster);
        return new ClusterApi.Machines(
                roster.members().stream()
                        .map(one -> MachineReport.of(one, responding.contains(one.number())))
                        .toList());
    }

    private ClusterApi.JoinCommand invite(String expires) throws IOException {
        Duration validity;
        try {
            validity = ConfigValue.duration(expires);
        } catch (IllegalArgumentException e) {
            throw AdminException.invalid(
                    "--expires " + expires + ": expected a duration such as 10m or 1h");
        }
        String token = admin().invite(validity);
        return new ClusterApi.JoinCommand(token, "cyxcloud server --join " + token + " DIR...");
    }

    private static ClusterApi.MemberState state(Member member) {
        return new ClusterApi.MemberState(
                member.diskIds().stream().map(DiskId::value).toList(),
                member.isDraining(),
                member.holdsLog());
    }

    /** Drains all disks or none: a rejection cancels the drains that this call has started. */
    private ClusterApi.MemberState drain(ClusterApi.MemberDrain request)
            throws IOException, InterruptedException {
        PeerAdmin admin = admin();
        Member member = Member.find(admin.roster(), request.name());
        member.checkDrain();
        ClusterLog log = ClusterLog.of(cluster);
        ClusterMap map = log.map();
        List<DiskId> started = new ArrayList<>();
        try (DiskAdminClient membership = new DiskAdminClient(log.kafka())) {
            for (DiskId node :
                    member.diskIds().stream().filter(one -> !isLeaving(map, one)).toList()) {
                String rejection =
                        membership.execute(
                                new DrainDisk(
                                        DiskRoutes.commandId(),
                                        node,
                                        request.unused(),
                                        System.currentTimeMillis()));
                if (!rejection.isEmpty()) {
                    cancel(log, started);
                    throw new OperatorException("the drain was not started: " + rejection);
                }
                started.add(node);
            }
        }
        setDraining(admin, member, true);
        return state(Member.find(admin.roster(), request.name()));
    }

    private None cancelDrain(String name) throws IOException, InterruptedException {
        PeerAdmin admin = admin();
        Member member = Member.find(admin.roster(), name);
        ClusterLog log = ClusterLog.of(cluster);
        ClusterMap before = log.map();
        member.checkCancel(node -> isLeaving(before, node));
        member.draining().forEach(one -> setDraining(admin, one, false));
        ClusterMap map = log.map();
        cancel(log, member.diskIds().stream().filter(node -> isLeaving(map, node)).toList());
        return None.VALUE;
    }

    private void checkRemoval(Member member, boolean lost, Set<Integer> responding)
            throws IOException, InterruptedException {
        if (lost) {
            member.checkLost(responding);
            return;
        }
        ClusterMap map = ClusterLog.of(cluster).map();
        member.checkDrained(node -> map.disk(node).map(MachineRoutes::isEmpty).orElse(true));
        // Leaving stops the machine's console, which then could not record the removal.
        if (cluster.isServing()
                && member.disk() == null
                && server().serverInfo()
                        .filter(info -> info.machine().number() == member.machine().number())
                        .isPresent()) {
            throw AdminException.conflict(
                    "this console runs on "
                            + member.name()
                            + ": use another machine's console to remove it");
        }
    }

    private ClusterApi.Removed remove(String name, boolean lost)
            throws IOException, InterruptedException {
        PeerAdmin admin = admin();
        Roster roster = admin.roster();
        Member member = Member.find(roster, name);
        Set<Integer> responding = admin.responding(roster);
        checkRemoval(member, lost, responding);
        DiskEntry disk = member.disk();
        int number = member.machine().number();
        boolean isWiped = !lost && (disk != null || responding.contains(number));
        if (disk == null) {
            MachineEntry through =
                    roster.members().stream()
                            .filter(one -> one.number() != number)
                            .filter(one -> responding.contains(one.number()))
                            .findFirst()
                            .orElseThrow(() ->
                                    new OperatorException(
                                            "no other machine responds: start one first"));
            if (isWiped) {
                admin.leave(member.machine());
            }
            admin.setState(through, number, MachineState.REMOVED);
        } else if (isWiped) {
            admin.retire(member.machine(), disk.number());
        } else {
            admin.setState(member.machine(), disk.number(), DiskState.RETIRED);
        }
        String end = disk == null ? ", then run 'cyxcloud purges --forget " + name + "'." : ".";
        return new ClusterApi.Removed(
                isWiped
                        ? member.unwipedDisks()
                        : "It still holds the cluster's keys and metadata. Wipe or destroy it"
                                + end);
    }

    private static void cancel(ClusterLog log, List<DiskId> disks) throws InterruptedException {
        for (DiskId node : disks) {
            var _ =
                    log.execute(
                            new CancelDrain(
                                    DiskRoutes.commandId(), node, System.currentTimeMillis()));
        }
    }

    private static void setDraining(PeerAdmin admin, Member member, boolean isDraining) {
        MachineEntry machine = member.machine();
        DiskEntry disk = member.disk();
        if (disk == null) {
            admin.setState(
                    machine,
                    machine.number(),
                    isDraining ? MachineState.DRAINING : MachineState.ACTIVE);
        } else {
            admin.setState(
                    machine, disk.number(), isDraining ? DiskState.DRAINING : DiskState.ACTIVE);
        }
    }

    private static boolean isLeaving(ClusterMap map, DiskId id) {
        return map.disk(id)
                .filter(node -> node.isDraining() || node.hasAdminState(AdminStateKind.OFFLINE))
                .isPresent();
    }

    private static boolean isEmpty(DiskInfo node) {
        return node.hasAdminState(AdminStateKind.OFFLINE)
                || node.hasAdminState(AdminStateKind.REMOVED);
    }
}
