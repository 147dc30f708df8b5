package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.node.MembershipCommand.AdminCommand;
import io.cyxcloud.events.node.MembershipCommand.CancelDrain;
import io.cyxcloud.events.node.MembershipCommand.DrainNode;
import io.cyxcloud.events.node.MembershipCommand.EndMaintenance;
import io.cyxcloud.events.node.MembershipCommand.ForCluster;
import io.cyxcloud.events.node.MembershipCommand.PauseRebalance;
import io.cyxcloud.events.node.MembershipCommand.RemoveNode;
import io.cyxcloud.events.node.MembershipCommand.ReplaceNode;
import io.cyxcloud.events.node.MembershipCommand.ResumeRebalance;
import io.cyxcloud.events.node.MembershipCommand.RetireNode;
import io.cyxcloud.events.node.MembershipCommand.StartMaintenance;
import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.node.NodeEvent.DrainCancelled;
import io.cyxcloud.events.node.NodeEvent.MaintenanceEnded;
import io.cyxcloud.events.node.NodeEvent.MaintenanceStarted;
import io.cyxcloud.events.node.NodeEvent.NodeDraining;
import io.cyxcloud.events.node.NodeEvent.NodeFailed;
import io.cyxcloud.events.node.NodeEvent.NodeRemoved;
import io.cyxcloud.events.node.NodeEvent.RebalancePaused;
import io.cyxcloud.events.node.NodeEvent.RebalanceResumed;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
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
    private final NodeRemovalCheck capacityCheck;

    AdminCommandDecider(NodeRemovalCheck capacityCheck) {
        this.capacityCheck = capacityCheck;
    }

    Decision<NodeEvent, String> decide(
            ClusterMap map, AdminCommand command, NodeLiveness liveness, long nowMs) {
        if (command instanceof ForCluster ofCluster) {
            return rebalance(map, ofCluster, nowMs);
        }
        Optional<NodeInfo> found =
                map.node(command.node())
                        .filter(node -> !node.hasAdminState(AdminStateKind.REMOVED));
        if (found.isEmpty() && command instanceof RetireNode) {
            return accepted();
        }
        if (found.isEmpty()) {
            return rejected(
                    "there is no disk %s; run 'cyxcloud machine --disks' to see the members"
                            .formatted(command.node()));
        }
        NodeInfo node = found.get();
        return switch (command) {
            case DrainNode drain -> drain(map, node, drain, liveness, nowMs);
            case ReplaceNode replace -> replace(map, node, replace, liveness, nowMs);
            case CancelDrain _ -> cancel(node, liveness, nowMs);
            case StartMaintenance maintain -> maintain(map, node, maintain, nowMs);
            case EndMaintenance _ ->
                    node.hasAdminState(AdminStateKind.MAINTENANCE)
                            ? accepted(new MaintenanceEnded(node.id(), nowMs))
                            : rejected(node.id() + " is not in maintenance");
            // The next heartbeat of a drained node that still runs would make it a member again.
            case RetireNode _
                    when node.hasAdminState(AdminStateKind.OFFLINE)
                            && !liveness.isSilent(node.id()) ->
                    rejected(node.id() + " is still running and would rejoin: stop it first");
            case RetireNode retire -> retire(map, node, retire.successor(), nowMs);
            case RemoveNode _ -> remove(node, liveness, nowMs);
            case ForCluster ofCluster -> rebalance(map, ofCluster, nowMs);
        };
    }

    private static Decision<NodeEvent, String> rebalance(
            ClusterMap map, ForCluster command, long nowMs) {
        return switch (command) {
            case PauseRebalance _ ->
                    map.rebalancePaused() ? accepted() : accepted(new RebalancePaused(nowMs));
            case ResumeRebalance _ ->
                    map.rebalancePaused() ? accepted(new RebalanceResumed(nowMs)) : accepted();
        };
    }

    private Decision<NodeEvent, String> drain(
            ClusterMap map, NodeInfo node, DrainNode command, NodeLiveness liveness, long nowMs) {
        if (node.isDraining() || node.hasAdminState(AdminStateKind.OFFLINE)) {
            return accepted();
        }
        if (node.hasAdminState(AdminStateKind.MAINTENANCE)) {
            return rejected(
                    "%s is in maintenance: end that first ('cyxcloud machine maintenance %s --end')"
                            .formatted(node.id(), node.id()));
        }
        if (!node.health().isResponsive()) {
            return rejected(
                    "%s is not responding, so its shards cannot be copied: start it, or remove"
                                    .formatted(node.id())
                            + " it once it has failed ('cyxcloud machine remove %s')"
                                    .formatted(node.id()));
        }
        String rejection = capacityCheck.checkDrain(map, node, command.unusedClasses(), liveness);
        return rejection.isEmpty()
                ? accepted(new NodeDraining(node.id(), nowMs))
                : rejected(rejection);
    }

    private Decision<NodeEvent, String> replace(
            ClusterMap map, NodeInfo node, ReplaceNode command, NodeLiveness liveness, long nowMs) {
        NodeInfo successor = map.node(command.successor()).orElse(null);
        if (successor == null || command.successor().equals(node.id())) {
            return rejected(
                    "there is no disk %s to replace %s: start it first"
                            .formatted(command.successor(), node.id()));
        }
        if (command.successor().equals(node.successor())) {
            return accepted();
        }
        if (!successor.health().acceptsShards()) {
            return rejected(
                    "%s does not accept shards; run 'cyxcloud machine %s' for the reason"
                            .formatted(successor.id(), successor.id()));
        }
        return switch (node.health()) {
            // The shards of a failed node must be rebuilt anyway.
            case FAILED -> accepted(new NodeDraining(node.id(), nowMs, successor.id()));
            case SUSPECTED ->
                    rejected(
                            "%s is not responding; retry in a few seconds, when it has returned or failed"
                                    .formatted(node.id()));
            case MAINTENANCE ->
                    rejected(
                            "%s is in maintenance: end that first ('cyxcloud machine maintenance %s"
                                            .formatted(node.id(), node.id())
                                    + " --end')");
            case OFFLINE ->
                    rejected(
                            "%s is offline and holds no needed shards; run 'cyxcloud machine remove %s'"
                                    .formatted(node.id(), node.id()));
            case HEALTHY, DEGRADED, DRAINING -> {
                String rejection =
                        capacityCheck.checkReplace(
                                map, node, successor, command.unusedClasses(), liveness);
                yield rejection.isEmpty()
                        ? accepted(new NodeDraining(node.id(), nowMs, successor.id()))
                        : rejected(rejection);
            }
        };
    }

    private static Decision<NodeEvent, String> cancel(
            NodeInfo node, NodeLiveness liveness, long nowMs) {
        if (node.isDraining()) {
            return accepted(new DrainCancelled(node.id(), nowMs));
        }
        if (!node.hasAdminState(AdminStateKind.OFFLINE)) {
            return rejected(node.id() + " is not draining");
        }
        return liveness.isLive(node.id())
                ? accepted(new DrainCancelled(node.id(), nowMs))
                : rejected(node.id() + " is offline and not responding: start it first");
    }

    private Decision<NodeEvent, String> maintain(
            ClusterMap map, NodeInfo node, StartMaintenance command, long nowMs) {
        if (node.isDraining() || node.hasAdminState(AdminStateKind.OFFLINE)) {
            return rejected(
                    "%s is draining or offline; run 'cyxcloud machine drain --cancel %s' first"
                            .formatted(node.id(), node.id()));
        }
        if (node.health() == NodeHealth.FAILED) {
            return rejected(
                    node.id() + " has failed and its shards count as unavailable: start it first");
        }
        String rejection = capacityCheck.checkMaintenance(map, node);
        return rejection.isEmpty()
                ? accepted(new MaintenanceStarted(node.id(), nowMs + command.durationMs(), nowMs))
                : rejected(rejection);
    }

    private static Decision<NodeEvent, String> remove(
            NodeInfo node, NodeLiveness liveness, long nowMs) {
        if (node.health() == NodeHealth.FAILED) {
            return accepted(new NodeRemoved(node.id(), nowMs));
        }
        if (!node.hasAdminState(AdminStateKind.OFFLINE)) {
            return rejected(
                    "%s is a member; run 'cyxcloud machine drain %s' first, or stop its process if its data is lost"
                            .formatted(node.id(), node.id()));
        }
        return liveness.isSilent(node.id())
                ? accepted(new NodeRemoved(node.id(), nowMs))
                : rejected(node.id() + " is still running and would rejoin: stop it first");
    }

    /** A node that waits for its successor still counts, so STANDARD's scheme does not change. */
    private static Decision<NodeEvent, String> retire(
            ClusterMap map, NodeInfo node, @Nullable NodeId successor, long nowMs) {
        List<NodeEvent> events = new ArrayList<>();
        if (node.health().shardsAvailable()) {
            events.add(new NodeFailed(node.id(), "its data was declared lost", nowMs));
        }
        if (successor == null
                || map.node(successor).isPresent()
                || node.health() == NodeHealth.OFFLINE) {
            events.add(new NodeRemoved(node.id(), nowMs));
        } else if (!successor.equals(node.successor())) {
            events.add(new NodeDraining(node.id(), nowMs, successor));
        }
        return new Decision<>(events, "");
    }

    private static Decision<NodeEvent, String> accepted(NodeEvent... events) {
        return new Decision<>(List.of(events), "");
    }

    private static Decision<NodeEvent, String> rejected(String reason) {
        return Decision.reply(reason);
    }
}
