package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.DiskDraining;
import io.cyxcloud.events.disk.DiskEvent.DiskFailed;
import io.cyxcloud.events.disk.DiskEvent.DiskRemoved;
import io.cyxcloud.events.disk.DiskEvent.DrainCancelled;
import io.cyxcloud.events.disk.DiskEvent.MaintenanceEnded;
import io.cyxcloud.events.disk.DiskEvent.MaintenanceStarted;
import io.cyxcloud.events.disk.DiskEvent.RebalancePaused;
import io.cyxcloud.events.disk.DiskEvent.RebalanceResumed;
import io.cyxcloud.events.disk.MembershipCommand.AdminCommand;
import io.cyxcloud.events.disk.MembershipCommand.CancelDrain;
import io.cyxcloud.events.disk.MembershipCommand.DrainDisk;
import io.cyxcloud.events.disk.MembershipCommand.EndMaintenance;
import io.cyxcloud.events.disk.MembershipCommand.ForCluster;
import io.cyxcloud.events.disk.MembershipCommand.PauseRebalance;
import io.cyxcloud.events.disk.MembershipCommand.RemoveDisk;
import io.cyxcloud.events.disk.MembershipCommand.ReplaceDisk;
import io.cyxcloud.events.disk.MembershipCommand.ResumeRebalance;
import io.cyxcloud.events.disk.MembershipCommand.RetireDisk;
import io.cyxcloud.events.disk.MembershipCommand.StartMaintenance;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides admin commands. All methods are pure. The reply is empty if the command is accepted;
 * otherwise it gives the reason and a remedy. A command whose effect is already in place is
 * accepted without an event.
 */
final class AdminCommandDecider {
    private final DiskRemovalCheck capacityCheck;

    AdminCommandDecider(DiskRemovalCheck capacityCheck) {
        this.capacityCheck = capacityCheck;
    }

    Decision<DiskEvent, String> decide(
            ClusterMap map, AdminCommand command, DiskLiveness liveness, long nowMs) {
        if (command instanceof ForCluster ofCluster) {
            return rebalance(map, ofCluster, nowMs);
        }
        Optional<DiskInfo> found =
                map.disk(command.disk())
                        .filter(disk -> !disk.hasAdminState(AdminStateKind.REMOVED));
        if (found.isEmpty() && command instanceof RetireDisk) {
            return accepted();
        }
        if (found.isEmpty()) {
            return rejected(
                    "there is no disk %s; run 'cyxcloud machine --disks' to see the members"
                            .formatted(command.disk()));
        }
        DiskInfo disk = found.get();
        return switch (command) {
            case DrainDisk drain -> drain(map, disk, drain, liveness, nowMs);
            case ReplaceDisk replace -> replace(map, disk, replace, liveness, nowMs);
            case CancelDrain _ -> cancel(disk, liveness, nowMs);
            case StartMaintenance maintain -> maintain(map, disk, maintain, nowMs);
            case EndMaintenance _ ->
                    disk.hasAdminState(AdminStateKind.MAINTENANCE)
                            ? accepted(new MaintenanceEnded(disk.id(), nowMs))
                            : rejected(disk.id() + " is not in maintenance");
            // The next heartbeat of a drained disk that still runs would make it a member again.
            case RetireDisk _
                    when disk.hasAdminState(AdminStateKind.OFFLINE)
                            && !liveness.isSilent(disk.id()) ->
                    rejected(disk.id() + " is still running and would rejoin: stop it first");
            case RetireDisk retire -> retire(map, disk, retire.successor(), nowMs);
            case RemoveDisk _ -> remove(disk, liveness, nowMs);
            case ForCluster ofCluster -> rebalance(map, ofCluster, nowMs);
        };
    }

    private static Decision<DiskEvent, String> rebalance(
            ClusterMap map, ForCluster command, long nowMs) {
        return switch (command) {
            case PauseRebalance _ ->
                    map.rebalancePaused() ? accepted() : accepted(new RebalancePaused(nowMs));
            case ResumeRebalance _ ->
                    map.rebalancePaused() ? accepted(new RebalanceResumed(nowMs)) : accepted();
        };
    }

    private Decision<DiskEvent, String> drain(
            ClusterMap map, DiskInfo disk, DrainDisk command, DiskLiveness liveness, long nowMs) {
        if (disk.isDraining() || disk.hasAdminState(AdminStateKind.OFFLINE)) {
            return accepted();
        }
        if (disk.hasAdminState(AdminStateKind.MAINTENANCE)) {
            return rejected(
                    "%s is in maintenance: end that first ('cyxcloud machine maintenance %s --end')"
                            .formatted(disk.id(), disk.id()));
        }
        if (!disk.health().isResponsive()) {
            return rejected(
                    "%s is not responding, so its shards cannot be copied: start it, or remove"
                                    .formatted(disk.id())
                            + " it once it has failed ('cyxcloud machine remove %s')"
                                    .formatted(disk.id()));
        }
        String rejection = capacityCheck.checkDrain(map, disk, command.unusedClasses(), liveness);
        return rejection.isEmpty()
                ? accepted(new DiskDraining(disk.id(), nowMs))
                : rejected(rejection);
    }

    private Decision<DiskEvent, String> replace(
            ClusterMap map, DiskInfo disk, ReplaceDisk command, DiskLiveness liveness, long nowMs) {
        DiskInfo successor = map.disk(command.successor()).orElse(null);
        if (successor == null || command.successor().equals(disk.id())) {
            return rejected(
                    "there is no disk %s to replace %s: start it first"
                            .formatted(command.successor(), disk.id()));
        }
        if (command.successor().equals(disk.successor())) {
            return accepted();
        }
        if (!successor.health().acceptsShards()) {
            return rejected(
                    "%s does not accept shards; run 'cyxcloud machine %s' for the reason"
                            .formatted(successor.id(), successor.id()));
        }
        return switch (disk.health()) {
            // The shards of a failed disk must be rebuilt anyway.
            case FAILED -> accepted(new DiskDraining(disk.id(), nowMs, successor.id()));
            case SUSPECTED ->
                    rejected(
                            "%s is not responding; retry in a few seconds, when it has returned or failed"
                                    .formatted(disk.id()));
            case MAINTENANCE ->
                    rejected(
                            "%s is in maintenance: end that first ('cyxcloud machine maintenance %s"
                                            .formatted(disk.id(), disk.id())
                                    + " --end')");
            case OFFLINE ->
                    rejected(
                            "%s is offline and holds no needed shards; run 'cyxcloud machine remove %s'"
                                    .formatted(disk.id(), disk.id()));
            case HEALTHY, DEGRADED, DRAINING -> {
                String rejection =
                        capacityCheck.checkReplace(
                                map, disk, successor, command.unusedClasses(), liveness);
                yield rejection.isEmpty()
                        ? accepted(new DiskDraining(disk.id(), nowMs, successor.id()))
                        : rejected(rejection);
            }
        };
    }

    private static Decision<DiskEvent, String> cancel(
            DiskInfo disk, DiskLiveness liveness, long nowMs) {
        if (disk.isDraining()) {
            return accepted(new DrainCancelled(disk.id(), nowMs));
        }
        if (!disk.hasAdminState(AdminStateKind.OFFLINE)) {
            return rejected(disk.id() + " is not draining");
        }
        return liveness.isLive(disk.id())
                ? accepted(new DrainCancelled(disk.id(), nowMs))
                : rejected(disk.id() + " is offline and not responding: start it first");
    }

    private Decision<DiskEvent, String> maintain(
            ClusterMap map, DiskInfo disk, StartMaintenance command, long nowMs) {
        if (disk.isDraining() || disk.hasAdminState(AdminStateKind.OFFLINE)) {
            return rejected(
                    "%s is draining or offline; run 'cyxcloud machine drain --cancel %s' first"
                            .formatted(disk.id(), disk.id()));
        }
        if (disk.health() == DiskHealth.FAILED) {
            return rejected(
                    disk.id() + " has failed and its shards count as unavailable: start it first");
        }
        String rejection = capacityCheck.checkMaintenance(map, disk);
        return rejection.isEmpty()
                ? accepted(new MaintenanceStarted(disk.id(), nowMs + command.durationMs(), nowMs))
                : rejected(rejection);
    }

    private static Decision<DiskEvent, String> remove(
            DiskInfo disk, DiskLiveness liveness, long nowMs) {
        if (disk.health() == DiskHealth.FAILED) {
            return accepted(new DiskRemoved(disk.id(), nowMs));
        }
        if (!disk.hasAdminState(AdminStateKind.OFFLINE)) {
            return rejected(
                    "%s is a member; run 'cyxcloud machine drain %s' first, or stop its process if its data is lost"
                            .formatted(disk.id(), disk.id()));
        }
        return liveness.isSilent(disk.id())
                ? accepted(new DiskRemoved(disk.id(), nowMs))
                : rejected(disk.id() + " is still running and would rejoin: stop it first");
    }

    /** A disk that waits for its successor still counts, so STANDARD's scheme does not change. */
    private static Decision<DiskEvent, String> retire(
            ClusterMap map, DiskInfo disk, @Nullable DiskId successor, long nowMs) {
        List<DiskEvent> events = new ArrayList<>();
        if (disk.health().shardsAvailable()) {
            events.add(new DiskFailed(disk.id(), "its data was declared lost", nowMs));
        }
        if (successor == null
                || map.disk(successor).isPresent()
                || disk.health() == DiskHealth.OFFLINE) {
            events.add(new DiskRemoved(disk.id(), nowMs));
        } else if (!successor.equals(disk.successor())) {
            events.add(new DiskDraining(disk.id(), nowMs, successor));
        }
        return new Decision<>(events, "");
    }

    private static Decision<DiskEvent, String> accepted(DiskEvent... events) {
        return new Decision<>(List.of(events), "");
    }

    private static Decision<DiskEvent, String> rejected(String reason) {
        return Decision.reply(reason);
    }
}
