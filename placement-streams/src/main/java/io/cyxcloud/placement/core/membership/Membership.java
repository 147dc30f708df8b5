package io.cyxcloud.placement.core.membership;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.node.MembershipCommand.NoteHoldings;
import io.cyxcloud.events.node.MembershipCommand.NoteUnreached;
import io.cyxcloud.events.node.MembershipCommand.OfOperator;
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
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.NodeOrder;
import io.cyxcloud.events.value.OrderKind;
import io.cyxcloud.placement.core.Decision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides cluster membership and node health from heartbeats, timeouts, unreachability reports and admin commands. Owned by the membership task's thread. The caller supplies the time.
 * 
 * <p>The cluster map is a fold of the returned events. Heartbeat times are not part of the map. They are lost on restart, and every node then gets a full timeout.
 * 
 * <p>A node's silence is measured from its last heartbeat. If <em>all</em> nodes were silent or this process was paused, the problem is probably local, so the timeouts of all nodes restart. If more than a third of the nodes fall silent together, they are suspected but not failed, which avoids a repair storm. When such a group starts to return, its remaining nodes get a grace period.
 * 
 * <p>A silent node in maintenance stays suspected and fails only when its maintenance window ends. A replaced node is removed once it is offline and silent.
 */
public final class Membership {
    private final MembershipLimits limits;
    private final Orders orders;
    private final Holdings holdings;
    private final SlowNodes slow = new SlowNodes();
    private final UnreachedNodes unreached = new UnreachedNodes();
    private final Map<NodeId, Long> heardMs = new HashMap<>();
    private final Map<NodeId, Heartbeat> latest = new HashMap<>();
    private final Map<NodeId, Long> heldMs = new HashMap<>();
    private ClusterMap map;
    private long floorMs = Long.MIN_VALUE;
    private long anyHeardMs = Long.MIN_VALUE;
    private long tickMs = Long.MIN_VALUE;
    private int held;

    /**
 * Resumes from an existing cluster map.
 * @param chunkPartitionCount the number of chunk partitions that report shard counts for draining nodes
 */
    public Membership(ClusterMap map, MembershipLimits limits, int chunkPartitionCount) {
        this.map = map;
        this.limits = limits;
        this.orders = new Orders(new RoomCheck(limits.classes()));
        this.holdings = new Holdings(chunkPartitionCount, limits.drainMsMin());
    }

    public ClusterMap map() {
        return map;
    }

    /**
 * Processes a heartbeat.
 * @return the resulting events, already folded into {@link #map}
 */
    public List<NodeEvent> heard(Heartbeat heartbeat, long nowMs) {
        Heartbeat before = latest.get(heartbeat.node());
        if (before != null
                && heartbeat.startedMs() < before.startedMs()
                && nowMs - heardMs.getOrDefault(heartbeat.node(), nowMs)
                        < limits.suspectedAfterMs()) {
            return List.of(); // A newer process with this node id is alive, or was very recently.
        }
        if (before != null && heartbeat.startedMs() > before.startedMs()) {
            unreached.forget(heartbeat.node()); // The reports concern the previous process.
        }
        if (anyHeardMs == Long.MIN_VALUE || nowMs - anyHeardMs >= limits.quietMs()) {
            floorMs = nowMs;
        }
        anyHeardMs = nowMs;
        heardMs.put(heartbeat.node(), nowMs);
        latest.put(heartbeat.node(), heartbeat);
        slow.heard(heartbeat, nowMs);
        return fold(eventsOf(heartbeat, nowMs));
    }

    /**
 * Decides an admin command.
 * @return the resulting events, already folded into {@link #map}, and the rejection reason, which is empty if the command was accepted
 */
    public Decision<NodeEvent, String> order(OfOperator order, long nowMs) {
        Decision<NodeEvent, String> decision = orders.decide(map, order, sight(nowMs), nowMs);
        return new Decision<>(fold(decision.events()), decision.reply());
    }

    /**
 * Records a chunk partition's shard count for a draining node.
 */
    public void noted(NoteHoldings said, long nowMs) {
        map.node(said.node()).ifPresent(node -> holdings.note(said, node, nowMs));
    }

    /**
 * Records a report that a node is unreachable. It takes effect with the node's next heartbeat.
 */
    public void noted(NoteUnreached said, long nowMs) {
        if (map.node(said.node()).isPresent()) {
            unreached.noted(said, nowMs);
        }
    }

    /**
 * Evaluates timeouts. Returns the resulting events, already folded into {@link #map}.
 */
    public List<NodeEvent> tick(long nowMs) {
        if (tickMs == Long.MIN_VALUE || nowMs - tickMs > limits.pauseMs()) {
            floorMs = nowMs;
        }
        tickMs = nowMs;
        held = 0;
        if (nowMs - Math.max(anyHeardMs, floorMs) >= limits.quietMs()
                && map.nodes().size() >= limits.massNodesMin()) {
            return List.of(); // No heartbeats arrive at all, so this process is assumed to be isolated.
        }
        List<NodeEvent> events = new ArrayList<>();
        for (NodeInfo node : map.nodes()) {
            decide(node, nowMs).ifPresent(events::add);
        }
        return fold(events);
    }

    /**
 * Returns the number of nodes whose failure the last tick deferred because too many nodes were silent at once.
 */
    public int heldCount() {
        return held;
    }

    private List<NodeEvent> eventsOf(Heartbeat beat, long nowMs) {
        Optional<NodeInfo> known = map.node(beat.node());
        List<NodeEvent> events = new ArrayList<>();
        String complaint = complaint(beat, known.orElse(null), nowMs);
        boolean sound = complaint.isEmpty();
        boolean full = beat.isFull() && beat.failedReason().isEmpty();
        NodeDegraded degraded = new NodeDegraded(beat.node(), complaint, nowMs, full);
        if (known.isEmpty()
                || known.get().isUnder(OrderKind.REMOVED)
                || isElsewhere(known.get(), beat)) {
            events.add(
                    new NodeJoined(
                            beat.node(),
                            beat.location(),
                            beat.endpoint(),
                            beat.capacityBytes(),
                            nowMs));
            if (!sound) {
                events.add(degraded);
            }
            return events;
        }
        switch (known.get().health()) {
            case HEALTHY -> {
                if (!sound) {
                    events.add(degraded);
                }
            }
            case SUSPECTED, FAILED ->
                    events.add(sound ? new NodeReturned(beat.node(), nowMs) : degraded);
            case DEGRADED -> {
                if (sound) {
                    events.add(new NodeReturned(beat.node(), nowMs));
                } else if (known.get().full() != full) {
                    events.add(degraded);
                }
            }
            case DRAINING, OFFLINE, MAINTENANCE -> {} // The admin state takes precedence.
        }
        return events;
    }

    /**
 * Returns why a live node is degraded, or an empty string. The node's own report takes precedence over reports from others.
 */
    private String complaint(Heartbeat beat, @Nullable NodeInfo known, long nowMs) {
        if (!beat.degradedReason().isEmpty()) {
            return beat.degradedReason();
        }
        String notReached = unreached.against(beat.node(), map.nodes().size(), nowMs);
        boolean isKnown = known != null && known.health() == NodeHealth.DEGRADED;
        return notReached.isEmpty() ? slow.against(beat.node(), isKnown) : notReached;
    }

    private static boolean isElsewhere(NodeInfo known, Heartbeat beat) {
        return !known.location().equals(beat.location())
                || !known.endpoint().equals(beat.endpoint())
                || known.capacityBytes() != beat.capacityBytes();
    }

    private Optional<NodeEvent> decide(NodeInfo node, long nowMs) {
        NodeOrder order = node.order();
        if (order != null && order.untilMs() > 0 && order.untilMs() <= nowMs) {
            return Optional.of(new MaintenanceEnded(node.id(), nowMs));
        }
        if (holdings.isFree(node) && !isAnySuspected()) {
            return Optional.of(new NodeOffline(node.id(), nowMs));
        }
        long silentMs = silentMs(node.id(), nowMs);
        return switch (node.health()) {
            case HEALTHY, DEGRADED, DRAINING, MAINTENANCE ->
                    silentMs >= limits.suspectedAfterMs()
                            ? Optional.of(new NodeSuspected(node.id(), silentMs, nowMs))
                            : Optional.empty();
            case SUSPECTED -> {
                if (silentMs < limits.failedAfterMs() || node.isUnder(OrderKind.MAINTENANCE)) {
                    yield Optional.empty();
                }
                if (isMassSilence(node.id(), nowMs)) {
                    held++;
                    heldMs.put(node.id(), nowMs);
                    yield Optional.empty();
                }
                if (nowMs - heldMs.getOrDefault(node.id(), 0L) < limits.suspectedAfterMs()) {
                    yield Optional.empty(); // Grace period: the other silent nodes are returning one by one.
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

    /**
 * Returns whether a successor node has taken over all of the node's shards.
 */
    private static boolean isReplaced(@Nullable NodeOrder order) {
        return order != null && order.kind() == OrderKind.OFFLINE && order.successor() != null;
    }

    /**
 * Returns whether any node outside maintenance is suspected, in which case it is unknown which copies will survive.
 */
    private boolean isAnySuspected() {
        return map.nodes().stream()
                .anyMatch(node ->
                        node.health() == NodeHealth.SUSPECTED
                                && !node.isUnder(OrderKind.MAINTENANCE));
    }

    /**
 * Returns whether the node fell silent together with more than a third of the members. Nodes that have been silent only briefly also count, because an outage need not reach all nodes within a second.
 */
    private boolean isMassSilence(NodeId id, long nowMs) {
        long members =
                map.nodes().stream().filter(other -> other.health() != NodeHealth.OFFLINE).count();
        long count =
                map.nodes().stream()
                        .filter(other -> other.health() != NodeHealth.OFFLINE)
                        .filter(other -> other.health() != NodeHealth.FAILED)
                        .filter(other -> !other.isUnder(OrderKind.MAINTENANCE))
                        .filter(other -> silentMs(other.id(), nowMs) >= limits.quietMs())
                        .filter(other ->
                                Math.abs(heardAt(other.id()) - heardAt(id))
                                        <= limits.massWindowMs())
                        .count();
        return count >= limits.massNodesMin() && count * 3 > members;
    }

    private Sight sight(long nowMs) {
        return new Sight() {
            @Override
            public boolean isHeard(NodeId node) {
                return heardMs.containsKey(node) && !isSilent(node);
            }

            @Override
            public boolean isSilent(NodeId node) {
                return silentMs(node, nowMs) >= limits.suspectedAfterMs();
            }

            @Override
            public long usedBytes(NodeInfo node) {
                Heartbeat said = latest.get(node.id());
                return said == null ? node.capacityBytes() : said.usedBytes();
            }
        };
    }

    private long silentMs(NodeId id, long nowMs) {
        return nowMs - heardAt(id);
    }

    private long heardAt(NodeId id) {
        return Math.max(heardMs.getOrDefault(id, floorMs), floorMs);
    }

    private List<NodeEvent> fold(List<NodeEvent> events) {
        for (NodeEvent event : events) {
            map = NodeFold.apply(map, event);
            if (event instanceof NodeRemoved || event instanceof NodeFailed) {
                slow.forget(event.node());
                unreached.forget(event.node());
            }
            if (event instanceof NodeFailed
                    || event instanceof NodeDraining
                    || event instanceof NodeOffline) {
                holdings.startOver(map.epoch());
            }
        }
        return List.copyOf(events);
    }
}
