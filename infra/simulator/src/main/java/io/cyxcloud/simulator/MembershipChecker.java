package io.cyxcloud.simulator;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.DiskFailed;
import io.cyxcloud.events.disk.DiskEvent.DiskSuspected;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import java.util.List;
import java.util.function.Supplier;

/** Checks membership decisions against the true state of the nodes. Not thread-safe. */
final class MembershipChecker {
    private static final MembershipLimits LIMITS = MembershipLimits.DEFAULT;

    /** Nodes that go silent within this interval count as going silent together. */
    private static final long SIMULTANEOUS_MS = 4_000;

    /** Membership notices within this time that a node's heartbeats have resumed. */
    private static final long RECOVERY_DELAY_MS = 2_000;

    /** Allowance for late heartbeats and ticks. */
    private static final long SLACK_MS = 6_000;

    private final SimEventQueue agenda;
    private final SimFleet fleet;
    private final SimLog log;
    private final SimMeasurements measured;
    private long manySilentMs = Long.MIN_VALUE / 2;

    MembershipChecker(SimEventQueue agenda, SimFleet fleet, SimLog log, SimMeasurements measured) {
        this.agenda = agenda;
        this.fleet = fleet;
        this.log = log;
        this.measured = measured;
    }

    /** Checks node events that have been applied to the cluster map. */
    void decided(List<DiskEvent> events, SimHeartbeats heartbeats) {
        for (DiskEvent event : events) {
            SimNode node = fleet.node(event.disk());
            if (event instanceof DiskSuspected) {
                check(
                        agenda.nowMs() - heartbeats.lastHeartbeatMs(node)
                                >= LIMITS.suspectedAfterMs(),
                        SimInvariant.FALSE_ALARM,
                        () -> event + ", heard at " + heartbeats.lastHeartbeatMs(node));
            } else if (event instanceof DiskFailed) {
                check(
                        agenda.nowMs() - heartbeats.lastHeartbeatMs(node) >= LIMITS.failedAfterMs(),
                        SimInvariant.FALSE_ALARM,
                        () -> event + ", heard at " + heartbeats.lastHeartbeatMs(node));
                check(
                        !isPartOfMassSilence(node, events, heartbeats.map()),
                        SimInvariant.MASS_SILENCE,
                        () -> event + " while more than a third fell silent with it");
                measured.nodesFailed++;
                if (node.silentSinceMs() <= agenda.nowMs()) {
                    measured.detection.recordValue(
                            Math.max(0, agenda.nowMs() - node.silentSinceMs()));
                }
            }
        }
    }

    private boolean isPartOfMassSilence(SimNode node, List<DiskEvent> events, ClusterMap map) {
        long silentMs = LIMITS.suspectedAfterMs() + SIMULTANEOUS_MS / 2;
        long nodeSinceMs = node.recentSilenceStartMs(agenda.nowMs(), RECOVERY_DELAY_MS);
        int count = 0;
        for (DiskInfo other : map.disks()) {
            SimNode there = fleet.node(other.id());
            boolean failedBefore =
                    other.health() == DiskHealth.FAILED
                            && events.stream().noneMatch(event -> event.disk().equals(other.id()));
            long sinceMs = there.recentSilenceStartMs(agenda.nowMs(), RECOVERY_DELAY_MS);
            if (!failedBefore
                    && sinceMs <= agenda.nowMs() - silentMs
                    && Math.abs(sinceMs - nodeSinceMs) <= SIMULTANEOUS_MS) {
                count++;
            }
        }
        return count >= LIMITS.massDisksMin() && count * 3 > map.disks().size();
    }

    /**
     * Checks at each tick that silent nodes have been failed in time, except during a mass silence.
     */
    void ticked(ClusterMap map) {
        long nowMs = agenda.nowMs();
        if (nowMs - log.pausedUntilMs() < 2 * SLACK_MS + LIMITS.failedAfterMs()) {
            return;
        }
        int silent = 0;
        boolean late = false;
        for (DiskInfo info : map.disks()) {
            SimNode node = fleet.node(info.id());
            if (node.silentSinceMs() <= nowMs && info.health() != DiskHealth.FAILED) {
                silent++;
                if (nowMs - node.silentSinceMs() > LIMITS.failedAfterMs() + SLACK_MS) {
                    late = true;
                }
            }
        }
        if (silent * 3 > map.disks().size() - silent) {
            manySilentMs = nowMs; // Failures are deferred until the other nodes' heartbeats resume.
        }
        check(
                !late || nowMs - manySilentMs <= SLACK_MS,
                SimInvariant.DETECTION,
                () -> "a silent node was not marked failed in time");
    }

    private void check(boolean condition, SimInvariant check, Supplier<String> detail) {
        if (!condition) {
            throw new SimInvariantViolation(check, agenda.nowMs(), detail.get());
        }
    }
}
