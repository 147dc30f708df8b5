package io.cyxcloud.placement.core.membership;

import io.cyxcloud.events.node.MembershipCommand.CancelDrain;
import io.cyxcloud.events.node.MembershipCommand.DrainNode;
import io.cyxcloud.events.node.MembershipCommand.EndMaintenance;
import io.cyxcloud.events.node.MembershipCommand.MaintainNode;
import io.cyxcloud.events.node.MembershipCommand.OfCluster;
import io.cyxcloud.events.node.MembershipCommand.OfOperator;
import io.cyxcloud.events.node.MembershipCommand.PauseRebalance;
import io.cyxcloud.events.node.MembershipCommand.RemoveNode;
import io.cyxcloud.events.node.MembershipCommand.ReplaceNode;
import io.cyxcloud.events.node.MembershipCommand.ResumeRebalance;
import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.node.NodeEvent.DrainCancelled;
import io.cyxcloud.events.node.NodeEvent.MaintenanceBegun;
import io.cyxcloud.events.node.NodeEvent.MaintenanceEnded;
import io.cyxcloud.events.node.NodeEvent.NodeDraining;
import io.cyxcloud.events.node.NodeEvent.NodeRemoved;
import io.cyxcloud.events.node.NodeEvent.RebalancePaused;
import io.cyxcloud.events.node.NodeEvent.RebalanceResumed;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.OrderKind;
import io.cyxcloud.placement.core.Decision;
import java.util.List;
import java.util.Optional;

/**
 * Decides admin commands. All methods are pure. The reply is empty if the command is accepted; otherwise it gives the reason and a remedy. A command whose effect is already in place is accepted without an event.
 */
final class Orders {
    private final RoomCheck room;

    Orders(RoomCheck room) {
        this.room = room;
    }

    Decision<NodeEvent, String> decide(ClusterMap map, OfOperator order, Sight sight, long nowMs) {
        if (order instanceof OfCluster ofCluster) {
            return rebalance(map, ofCluster, nowMs);
        }
        Optional<NodeInfo> found =
                map.node(order.node()).filter(node -> !node.isUnder(OrderKind.REMOVED));
        if (found.isEmpty()) {
            return refused(
                    "there is no node %s; run 'cyxcloud node list' to see the members".formatted(order.node()));
        }
        NodeInfo node = found.get();
        return switch (order) {
            case DrainNode drain -> drain(map, node, drain, sight, nowMs);
            case ReplaceNode replace -> replace(map, node, replace, sight, nowMs);
            case CancelDrain _ -> cancel(node, sight, nowMs);
            case MaintainNode maintain -> maintain(map, node, maintain, nowMs);
            case EndMaintenance _ ->
                    node.isUnder(OrderKind.MAINTENANCE)
                            ? done(new MaintenanceEnded(node.id(), nowMs))
                            : refused(node.id() + " is not in maintenance");
            case RemoveNode _ -> remove(node, sight, nowMs);
            case OfCluster ofCluster -> rebalance(map, ofCluster, nowMs);
        };
    }

    private static Decision<NodeEvent, String> rebalance(
            ClusterMap map, OfCluster order, long nowMs) {
        return switch (order) {
            case PauseRebalance _ ->
                    map.rebalancePaused() ? done() : done(new RebalancePaused(nowMs));
            case ResumeRebalance _ ->
                    map.rebalancePaused() ? done(new RebalanceResumed(nowMs)) : done();
        };
    }

    private Decision<NodeEvent, String> drain(
            ClusterMap map, NodeInfo node, DrainNode order, Sight sight, long nowMs) {
        if (node.isLeaving() || node.isUnder(OrderKind.OFFLINE)) {
            return done();
        }
        if (node.isUnder(OrderKind.MAINTENANCE)) {
            return refused(
                    "%s is in maintenance: end that first ('cyxcloud node maintenance %s --end')"
                            .formatted(node.id(), node.id()));
        }
        if (!node.health().answers()) {
            return refused(
                    "%s is not responding, so its shards cannot be copied: start it, or remove".formatted(node.id()) + " it once it has failed ('cyxcloud node remove %s')".formatted(node.id()));
        }
        String refusal = room.toDrain(map, node, order.unusedClasses(), sight);
        return refusal.isEmpty() ? done(new NodeDraining(node.id(), nowMs)) : refused(refusal);
    }

    private Decision<NodeEvent, String> replace(
            ClusterMap map, NodeInfo node, ReplaceNode order, Sight sight, long nowMs) {
        NodeInfo successor = map.node(order.successor()).orElse(null);
        if (successor == null || order.successor().equals(node.id())) {
            return refused(
                    "there is no node %s to replace %s: start it first".formatted(order.successor(), node.id()));
        }
        if (order.successor().equals(node.successor())) {
            return done();
        }
        if (!successor.health().takesShards()) {
            return refused(
                    "%s does not accept shards; run 'cyxcloud node show %s' for the reason".formatted(successor.id(), successor.id()));
        }
        return switch (node.health()) {
            // The shards of a failed node must be rebuilt anyway.
            case FAILED -> done(new NodeDraining(node.id(), nowMs, successor.id()));
            case SUSPECTED ->
                    refused(
                            "%s is not responding; retry in a few seconds, when it has returned or failed".formatted(node.id()));
            case MAINTENANCE ->
                    refused(
                            "%s is in maintenance: end that first ('cyxcloud node maintenance %s"
                                            .formatted(node.id(), node.id())
                                    + " --end')");
            case OFFLINE ->
                    refused(
                            "%s is offline and holds no needed shards; run 'cyxcloud node remove %s'".formatted(node.id(), node.id()));
            case HEALTHY, DEGRADED, DRAINING -> {
                String refusal = room.toReplace(map, node, successor, order.unusedClasses(), sight);
                yield refusal.isEmpty()
                        ? done(new NodeDraining(node.id(), nowMs, successor.id()))
                        : refused(refusal);
            }
        };
    }

    private static Decision<NodeEvent, String> cancel(NodeInfo node, Sight sight, long nowMs) {
        if (node.isLeaving()) {
            return done(new DrainCancelled(node.id(), nowMs));
        }
        if (!node.isUnder(OrderKind.OFFLINE)) {
            return refused(node.id() + " is not draining");
        }
        return sight.isHeard(node.id())
                ? done(new DrainCancelled(node.id(), nowMs))
                : refused(node.id() + " is offline and not responding: start it first");
    }

    private Decision<NodeEvent, String> maintain(
            ClusterMap map, NodeInfo node, MaintainNode order, long nowMs) {
        if (node.isLeaving() || node.isUnder(OrderKind.OFFLINE)) {
            return refused(
                    "%s is draining or offline; run 'cyxcloud node cancel-drain %s' first".formatted(node.id(), node.id()));
        }
        if (node.health() == NodeHealth.FAILED) {
            return refused(
                    node.id() + " has failed and its shards count as unavailable: start it first");
        }
        String refusal = room.toMaintain(map, node);
        return refusal.isEmpty()
                ? done(new MaintenanceBegun(node.id(), nowMs + order.forMs(), nowMs))
                : refused(refusal);
    }

    private static Decision<NodeEvent, String> remove(NodeInfo node, Sight sight, long nowMs) {
        if (node.health() == NodeHealth.FAILED) {
            return done(new NodeRemoved(node.id(), nowMs));
        }
        if (!node.isUnder(OrderKind.OFFLINE)) {
            return refused(
                    "%s is a member; run 'cyxcloud node drain %s' first, or stop the node if its data is lost".formatted(node.id(), node.id()));
        }
        return sight.isSilent(node.id())
                ? done(new NodeRemoved(node.id(), nowMs))
                : refused(node.id() + " is still running and would rejoin: stop it first");
    }

    private static Decision<NodeEvent, String> done(NodeEvent... events) {
        return new Decision<>(List.of(events), "");
    }

    private static Decision<NodeEvent, String> refused(String why) {
        return Decision.reply(why);
    }
}
