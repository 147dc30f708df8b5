package io.cyxcloud.simulator;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.placement.membership.core.MembershipDecider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Feeds individual heartbeats and ticks to membership, but only around state changes. Not
 * thread-safe.
 *
 * <p>While the cluster map matches the nodes' true state, heartbeats and ticks only update each
 * node's last-heard time. They are therefore skipped from {@link #MARGIN_MS} after one change until
 * the same margin before the next, whose time is known. Membership treats the gap as its own pause
 * and restarts every node's timeout. That effect ends before the change, because the margin exceeds
 * every timeout.
 */
final class SimHeartbeats {
    static final long TICK_MS = 250;

    /** Exceeds the node failure timeout and the mass silence window. */
    static final long MARGIN_MS = 20_000;

    private static final long HEARTBEAT_MS = 1_000;
    private static final long DELAY_MS_MAX = 150;
    private static final long LATE_MS_MAX = 1_500;
    private static final double LATE_FRACTION = 0.01;
    private static final double LOST_FRACTION = 0.002;

    /** Receives membership decisions. */
    interface Listener {
        /** Called with node events that have been applied to the cluster map. */
        void decided(List<DiskEvent> events);

        /** Called after each tick. */
        void ticked();
    }

    private record Arrival(long atMs, SimNode node, long sequence) {}

    private static final Comparator<Arrival> ORDER =
            Comparator.comparingLong(Arrival::atMs)
                    .thenComparingInt(arrival -> arrival.node().number)
                    .thenComparingLong(Arrival::sequence);

    private final SimEventQueue agenda;
    private final SimFleet fleet;
    private final ProductionRules rules;
    private final SimLog log;
    private final KeyedRandom chance;
    private final boolean everyHeartbeat;
    private final Listener listener;
    private final MembershipDecider membership;
    private final PriorityQueue<Arrival> arrivals = new PriorityQueue<>(ORDER);
    private long[] sentUntil;
    private long[] lastHeartbeatMs;
    private long awakeUntilMs;
    private boolean awake;

    /**
     * Creates an idle instance.
     *
     * @param everyHeartbeat whether to simulate every heartbeat instead of skipping quiet periods
     */
    SimHeartbeats(
            SimEventQueue agenda,
            SimFleet fleet,
            ProductionRules rules,
            SimLog log,
            KeyedRandom chance,
            boolean everyHeartbeat,
            Listener listener) {
        this.agenda = agenda;
        this.fleet = fleet;
        this.rules = rules;
        this.log = log;
        this.chance = chance;
        this.everyHeartbeat = everyHeartbeat;
        this.listener = listener;
        this.membership = rules.membership();
        sentUntil = new long[fleet.nodes().size()];
        lastHeartbeatMs = new long[fleet.nodes().size()];
    }

    ClusterMap map() {
        return membership.map();
    }

    /** Returns when the node's last heartbeat was consumed. */
    long lastHeartbeatMs(SimNode node) {
        return node.number < lastHeartbeatMs.length ? lastHeartbeatMs[node.number] : 0;
    }

    /** Announces that a node will change state at this time. */
    void expectChangeAt(long atMs) {
        agenda.scheduleAt(atMs - MARGIN_MS, () -> stayAwake(atMs + MARGIN_MS));
    }

    private void stayAwake(long untilMs) {
        awakeUntilMs = Math.max(awakeUntilMs, untilMs);
        if (!awake) {
            awake = true;
            arrivals.clear();
            grow();
            Arrays.fill(sentUntil, agenda.nowMs());
            agenda.scheduleAt(alignToTick(agenda.nowMs() + 1), this::step);
        }
    }

    private void grow() {
        int count = fleet.nodes().size();
        int before = sentUntil.length;
        if (before < count) {
            sentUntil = Arrays.copyOf(sentUntil, count);
            lastHeartbeatMs = Arrays.copyOf(lastHeartbeatMs, count);
            Arrays.fill(sentUntil, before, count, agenda.nowMs());
        }
    }

    private static long alignToTick(long atMs) {
        return Math.ceilDiv(atMs, TICK_MS) * TICK_MS;
    }

    private void step() {
        long nowMs = agenda.nowMs();
        grow();
        fleet.nodes().forEach(node -> send(node, nowMs));
        while (!arrivals.isEmpty() && arrivals.element().atMs() <= nowMs) {
            Arrival arrival = arrivals.remove();
            lastHeartbeatMs[arrival.node().number] = arrival.atMs();
            publish(rules.observed(membership, heartbeat(arrival), arrival.atMs()));
        }
        publish(rules.tick(membership, nowMs));
        listener.ticked();
        if (!everyHeartbeat && nowMs >= awakeUntilMs && isSettled()) {
            awake = false;
        } else {
            agenda.scheduleAt(nowMs + TICK_MS, this::step);
        }
    }

    private void publish(List<DiskEvent> events) {
        if (!events.isEmpty()) {
            awakeUntilMs = Math.max(awakeUntilMs, agenda.nowMs() + MARGIN_MS);
            listener.decided(events);
        }
    }

    /** Queues the heartbeats that the node sent since the last step, with their arrival times. */
    private void send(SimNode node, long nowMs) {
        long phaseMs = chance.between(0, HEARTBEAT_MS - 1, node.number, 0, 0);
        long sequence = Math.ceilDiv(sentUntil[node.number] - phaseMs, HEARTBEAT_MS);
        for (; sequence * HEARTBEAT_MS + phaseMs < nowMs; sequence++) {
            long sentMs = sequence * HEARTBEAT_MS + phaseMs;
            double draw = chance.uniform(node.number, sequence, 1);
            boolean isSent =
                    node.reachesLog() && sentMs >= node.startedMs() && draw >= LOST_FRACTION;
            if (isSent) {
                long maxMs = draw < LOST_FRACTION + LATE_FRACTION ? LATE_MS_MAX : DELAY_MS_MAX;
                long delayMs =
                        chance.between(5, maxMs, node.number, sequence, 2)
                                * Math.min(2, node.slowFactor());
                arrivals.add(new Arrival(log.readMs(sentMs + delayMs), node, sequence));
            }
        }
        sentUntil[node.number] = nowMs;
    }

    private static Heartbeat heartbeat(Arrival arrival) {
        SimNode node = arrival.node();
        return new Heartbeat(
                node.id,
                node.location,
                node.endpoint,
                SimNode.CAPACITY_BYTES,
                0,
                0,
                node.startedMs(),
                arrival.sequence(),
                node.isDegraded() ? "a disk is lost" : "",
                "simulated",
                arrival.atMs(),
                "",
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                -1,
                0,
                0);
    }

    /** Returns whether the cluster map matches the true state of every node. */
    boolean isSettled() {
        List<SimNode> known = new ArrayList<>();
        for (DiskInfo info : map().disks()) {
            SimNode node = fleet.node(info.id());
            known.add(node);
            if (info.health() != health(node)) {
                return false;
            }
        }
        return known.size() == fleet.nodes().size();
    }

    private static DiskHealth health(SimNode node) {
        if (!node.reachesLog()) {
            return DiskHealth.FAILED;
        }
        return node.isDegraded() ? DiskHealth.DEGRADED : DiskHealth.HEALTHY;
    }
}
