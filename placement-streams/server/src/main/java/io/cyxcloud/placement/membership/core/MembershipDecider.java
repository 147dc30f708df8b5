package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.node.MembershipCommand.AdminCommand;
import io.cyxcloud.events.node.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.node.MembershipCommand.ReportUnreachable;
import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.node.NodeEvent.MaintenanceEnded;
import io.cyxcloud.events.node.NodeEvent.NodeDegraded;
import io.cyxcloud.events.node.NodeEvent.NodeDraining;
import io.cyxcloud.events.node.NodeEvent.NodeFailed;
import io.cyxcloud.events.node.NodeEvent.NodeJoined;
import io.cyxcloud.events.node.NodeEvent.NodeOffline;
import io.cyxcloud.events.node.NodeEvent.NodeRemoved;
import io.cyxcloud.events.node.NodeEvent.NodeReturned;
import io.cyxcloud.events.node.NodeEvent.NodeSuspected;
import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.selection.core.StandardClass;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides cluster membership and node health from heartbeats, timeouts, unreachability reports and
 * admin commands. Owned by the membership task's thread. The caller supplies the time.
 *
 * <p>The cluster map is a fold of the returned events. Heartbeat times are not part of the map.
 * They are lost with the process, and every node then gets a full timeout.
 *
 * <p>A node's silence is measured from its last heartbeat. If <em>all</em> nodes were silent or
 * this process was paused, the problem is probably local, so the timeouts of all nodes restart. If
 * more than a third of the nodes fall silent together, they are suspected but not failed, which
 * avoids a repair storm. When such a group starts to return, its remaining nodes get a grace
 * period.
 *
 * <p>On an overloaded host the timeouts would restart for ever. Silence is therefore also measured
 * by a {@link ListeningClock}.
 *
 * <p>A silent node in maintenance stays suspected and fails only when its maintenance window ends.
 * A replaced node is removed once it is offline and silent.
 */
public final class MembershipDecider {

    private final MembershipLimits limits;
    private final AdminCommandDecider adminCommands;
    private final DrainTracker drains;
    private final SlowNodeDetector slow = new SlowNodeDetector();
    private final UnreachableNodeDetector unreachable = new UnreachableNodeDetector();
    private final Map<NodeId, Long> lastHeartbeatMs = new HashMap<>();
    private final Map<NodeId, Heartbeat> latestHeartbeats = new HashMap<>();
    private final Map<NodeId, Long> failureDeferredMs = new HashMap<>();
    private final ListeningClock listening;
    private ClusterMap map;
    private long silenceFloorMs = Long.MIN_VALUE;
    private long lastAnyHeartbeatMs = Long.MIN_VALUE;
    private long tickMs = Long.MIN_VALUE;
    private int deferredFailures;

    /**
     * Resumes from an existing cluster map.
     *
     * @param chunkPartitionCount the number of chunk partitions that report shard counts for
     *     draining nodes
     */
    public MembershipDecider(ClusterMap map, MembershipLimits limits, int chunkPartitionCount) {
        this(map, limits, chunkPartitionCount, new ListeningClock());
    }

    /** Resumes with the silence that earlier deciders of this process have observed. */
    public MembershipDecider(
            ClusterMap map,
            MembershipLimits limits,
            int chunkPartitionCount,
            ListeningClock listening) {
        listening.resume(map.epoch());
        this.listening = listening;
        this.map = map;
        this.limits = limits;
        this.adminCommands = new AdminCommandDecider(new NodeRemovalCheck(limits.classes()));
        this.drains = new DrainTracker(chunkPartitionCount, limits.drainMsMin());
    }

    public ClusterMap map() {
        return map;
    }

    /**
     * Processes a heartbeat.
     *
     * @return the resulting events, already folded into {@link #map}
     */
    public List<NodeEvent> onHeartbeat(Heartbeat heartbeat, long nowMs) {
        Heartbeat before = latestHeartbeats.get(heartbeat.node());
        if (before != null
                && heartbeat.startedMs() < before.startedMs()
                && nowMs - lastHeartbeatMs.getOrDefault(heartbeat.node(), nowMs)
                        < limits.suspectedAfterMs()) {
            return List.of(); // A newer process with this node id is alive, or was very recently.
        }
        if (before != null && heartbeat.startedMs() > before.startedMs()) {
            unreachable.remove(heartbeat.node()); // The reports concern the previous process.
        }
        if (lastAnyHeartbeatMs == Long.MIN_VALUE
                || nowMs - lastAnyHeartbeatMs >= limits.quietMs()) {
            silenceFloorMs = nowMs;
        }
        listening.onHeartbeat(
                heartbeat.node(),
                lastAnyHeartbeatMs == Long.MIN_VALUE ? 0 : nowMs - lastAnyHeartbeatMs);
        lastAnyHeartbeatMs = nowMs;
        lastHeartbeatMs.put(heartbeat.node(), nowMs);
        latestHeartbeats.put(heartbeat.node(), heartbeat);
        slow.onHeartbeat(heartbeat, nowMs);
        return fold(eventsOf(heartbeat, nowMs));
    }

    /**
     * Decides an admin command.
     *
     * @return the resulting events, already folded into {@link #map}, and the rejection reason,
     *     which is empty if the command was accepted
     */
    public Decision<NodeEvent, String> onAdminCommand(AdminCommand order, long nowMs) {
        Decision<NodeEvent, String> decision =
                adminCommands.decide(map, order, liveness(nowMs), nowMs);
        return new Decision<>(fold(decision.events()), decision.reply());
    }

    /** Records a chunk partition's shard count for a draining node. */
    public void onReport(ReportDrainProgress report, long nowMs) {
        map.node(report.node()).ifPresent(node -> drains.record(report, node, nowMs));
    }

    /**
     * Records a report that a node is unreachable. It takes effect with the node's next heartbeat.
     */
    public void onReport(ReportUnreachable report, long nowMs) {
        if (map.node(report.node()).isPresent()) {
            unreachable.onReport(report, nowMs);
        }
    }

    /** Evaluates timeouts. Returns the resulting events, already folded into {@link #map}. */
    public List<NodeEvent> tick(long nowMs) {
        if (tickMs == Long.MIN_VALUE || nowMs - tickMs > limits.pauseMs()) {
            silenceFloorMs = nowMs;
        }
        tickMs = nowMs;
        deferredFailures = 0;
        if (nowMs - Math.max(lastAnyHeartbeatMs, silenceFloorMs) >= limits.quietMs()
                && map.nodes().size() >= limits.massNodesMin()) {
            // No heartbeats arrive at all, so this process is assumed to be isolated.
            return List.of();
        }
        List<NodeEvent> events = new ArrayList<>();
        for (NodeInfo node : map.nodes()) {
            decide(node, nowMs).ifPresent(events::add);
        }
        return fold(events);
    }

    /**
     * Returns the number of nodes whose failure the last tick deferred because too many nodes were
     * silent at once.
     */
    public int deferredFailureCount() {
        return deferredFailures;
    }

    private List<NodeEvent> eventsOf(Heartbeat heartbeat, long nowMs) {
        Optional<NodeInfo> known = map.node(heartbeat.node());
        List<NodeEvent> events = new ArrayList<>();
        String degradedReason = degradedReason(heartbeat, known.orElse(null), nowMs);
        boolean healthy = degradedReason.isEmpty();
        boolean full = heartbeat.isFull() && heartbeat.failedReason().isEmpty();
        NodeDegraded degraded = new NodeDegraded(heartbeat.node(), degradedReason, nowMs, full);
        if (known.isEmpty()
                || known.get().hasAdminState(AdminStateKind.REMOVED)
                || hasRegistrationChanged(known.get(), heartbeat)) {
            events.add(
                    new NodeJoined(
                            heartbeat.node(),
                            heartbeat.location(),
                            heartbeat.endpoint(),
                            heartbeat.capacityBytes(),
                            nowMs));
            if (!healthy) {
                events.add(degraded);
            }
            if (known.isEmpty()) { // Only a retired node can name a successor that is not a member.
                map.nodes().stream()
                        .filter(old -> heartbeat.node().equals(old.successor()))
                        .forEach(old -> events.add(new NodeRemoved(old.id(), nowMs)));
            }
            return events;
        }
        switch (known.get().health()) {
            case HEALTHY -> {
                if (!healthy) {
                    events.add(degraded);
                }
            }
            case SUSPECTED, FAILED ->
                    events.add(healthy ? new NodeReturned(heartbeat.node(), nowMs) : degraded);
            case DEGRADED -> {
                if (healthy) {
                    events.add(new NodeReturned(heartbeat.node(), nowMs));
                } else if (known.get().full() != full) {
                    events.add(degraded);
                }
            }
            case DRAINING, OFFLINE, MAINTENANCE -> {} // The admin state takes precedence.
        }
        return events;
    }

    /**
     * Returns why a live node is degraded, or an empty string. The node's own report takes
     * precedence over reports from others.
     */
    private String degradedReason(Heartbeat heartbeat, @Nullable NodeInfo known, long nowMs) {
        if (!heartbeat.degradedReason().isEmpty()) {
            return heartbeat.degradedReason();
        }
        String unreachableReason =
                unreachable.degradedReason(heartbeat.node(), map.nodes().size(), nowMs);
        boolean alreadyDegraded = known != null && known.health() == NodeHealth.DEGRADED;
        if (!unreachableReason.isEmpty()) {
            return unreachableReason;
        }
        String slowReason = slow.degradedReason(heartbeat.node(), alreadyDegraded);
        return slowReason.isEmpty() || isNeededForWrites(heartbeat.node()) ? "" : slowReason;
    }

    /** With a bare quorum left, a pause of any other disk would fail writes. */
    private boolean isNeededForWrites(NodeId id) {
        return StandardClass.storableShards(
                        map, node -> node.health().acceptsShards() && !node.id().equals(id))
                <= StandardClass.of(map).scheme().writeQuorum();
    }

    private static boolean hasRegistrationChanged(NodeInfo known, Heartbeat heartbeat) {
        return !known.location().equals(heartbeat.location())
                || !known.endpoint().equals(heartbeat.endpoint())
                || known.capacityBytes() != heartbeat.capacityBytes();
    }

    private Optional<NodeEvent> decide(NodeInfo node, long nowMs) {
        AdminState order = node.adminState();
        if (order != null && order.untilMs() > 0 && order.untilMs() <= nowMs) {
            return Optional.of(new MaintenanceEnded(node.id(), nowMs));
        }
        if (drains.isDrained(node) && !isAnySuspected()) {
            return Optional.of(new NodeOffline(node.id(), nowMs));
        }
        long silentMs = silentMs(node.id(), nowMs);
        return switch (node.health()) {
            case HEALTHY, DEGRADED, DRAINING, MAINTENANCE ->
                    silentMs >= limits.suspectedAfterMs()
                            ? Optional.of(new NodeSuspected(node.id(), silentMs, nowMs))
                            : Optional.empty();
            case SUSPECTED -> {
                if (silentMs < limits.failedAfterMs()
                        || node.hasAdminState(AdminStateKind.MAINTENANCE)) {
                    yield Optional.empty();
                }
                if (isMassSilence(node.id(), nowMs)) {
                    deferredFailures++;
                    failureDeferredMs.put(node.id(), nowMs);
                    yield Optional.empty();
                }
                if (nowMs - failureDeferredMs.getOrDefault(node.id(), 0L)
                        < limits.suspectedAfterMs()) {
                    // Grace period: the other silent nodes are returning one by one.
                    yield Optional.empty();
                }
                yield Optional.of(
                        new NodeFailed(node.id(), "silent for " + silentMs + " ms", nowMs));
            }
            case FAILED -> Optional.empty();
            case OFFLINE ->
                    isReplaced(order) && silentMs >= limits.failedAfterMs()
                            ? Optional.of(new NodeRemoved(node.id(), nowMs))
                            : Optional.empty();
        };
    }

    /** Returns whether a successor node has taken over all of the node's shards. */
    private static boolean isReplaced(@Nullable AdminState order) {
        return order != null && order.kind() == AdminStateKind.OFFLINE && order.successor() != null;
    }

    /**
     * Returns whether any node outside maintenance is suspected, in which case it is unknown which
     * copies will survive.
     */
    private boolean isAnySuspected() {
        return map.nodes().stream()
                .anyMatch(node ->
                        node.health() == NodeHealth.SUSPECTED
                                && !node.hasAdminState(AdminStateKind.MAINTENANCE));
    }

    /**
     * Returns whether the node fell silent together with more than a third of the members. Nodes
     * that have been silent only briefly also count, because an outage need not reach all nodes
     * within a second.
     */
    private boolean isMassSilence(NodeId id, long nowMs) {
        long members =
                map.nodes().stream().filter(other -> other.health() != NodeHealth.OFFLINE).count();
        List<NodeInfo> silent =
                map.nodes().stream()
                        .filter(other -> other.health() != NodeHealth.OFFLINE)
                        .filter(other -> other.health() != NodeHealth.FAILED)
                        .filter(other -> !other.hasAdminState(AdminStateKind.MAINTENANCE))
                        .filter(other -> silentMs(other.id(), nowMs) >= limits.quietMs())
                        .filter(other ->
                                Math.abs(silentMs(other.id(), nowMs) - silentMs(id, nowMs))
                                        <= limits.massWindowMs())
                        .toList();
        // The disks of one machine do fall silent together.
        long hostCount = silent.stream().map(FailureDomain.HOST::nameOf).distinct().count();
        return hostCount >= limits.massNodesMin() && silent.size() * 3L > members;
    }

    private NodeLiveness liveness(long nowMs) {
        return new NodeLiveness() {
            @Override
            public boolean isLive(NodeId node) {
                return lastHeartbeatMs.containsKey(node) && !isSilent(node);
            }

            @Override
            public boolean isSilent(NodeId node) {
                return silentMs(node, nowMs) >= limits.suspectedAfterMs();
            }

            @Override
            public long usedBytes(NodeInfo node) {
                Heartbeat report = latestHeartbeats.get(node.id());
                return report == null ? node.capacityBytes() : report.usedBytes();
            }
        };
    }

    private long silentMs(NodeId id, long nowMs) {
        return Math.max(nowMs - silenceStartMs(id), listening.silentMs(id));
    }

    private long silenceStartMs(NodeId id) {
        return Math.max(lastHeartbeatMs.getOrDefault(id, silenceFloorMs), silenceFloorMs);
    }

    private List<NodeEvent> fold(List<NodeEvent> events) {
        for (NodeEvent event : events) {
            map = NodeFold.apply(map, event);
            listening.onOwnChange(map.epoch());
            if (event instanceof NodeRemoved || event instanceof NodeFailed) {
                slow.remove(event.node());
                unreachable.remove(event.node());
            }
            if (event instanceof NodeFailed
                    || event instanceof NodeDraining
                    || event instanceof NodeOffline) {
                drains.reset(map.epoch());
            }
        }
        return List.copyOf(events);
    }
}
