package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.DiskDegraded;
import io.cyxcloud.events.disk.DiskEvent.DiskDraining;
import io.cyxcloud.events.disk.DiskEvent.DiskFailed;
import io.cyxcloud.events.disk.DiskEvent.DiskJoined;
import io.cyxcloud.events.disk.DiskEvent.DiskOffline;
import io.cyxcloud.events.disk.DiskEvent.DiskRemoved;
import io.cyxcloud.events.disk.DiskEvent.DiskReturned;
import io.cyxcloud.events.disk.DiskEvent.DiskSuspected;
import io.cyxcloud.events.disk.DiskEvent.MaintenanceEnded;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.disk.MembershipCommand.AdminCommand;
import io.cyxcloud.events.disk.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.disk.MembershipCommand.ReportUnreachable;
import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.selection.core.StandardClass;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides cluster membership and disk health from heartbeats, timeouts, unreachability reports and
 * admin commands. Owned by the membership task's thread. The caller supplies the time.
 *
 * <p>The cluster map is a fold of the returned events. Heartbeat times are not part of the map.
 * They are lost with the process, and every disk then gets a full timeout.
 *
 * <p>A disk's silence is measured from its last heartbeat. If <em>all</em> disks were silent or
 * this process was paused, the problem is probably local, so the timeouts of all disks restart. If
 * more than a third of the disks fall silent together, they are suspected but not failed, which
 * avoids a repair storm. When such a group starts to return, its remaining disks get a grace
 * period.
 *
 * <p>On an overloaded host the timeouts would restart for ever. Silence is therefore also measured
 * by a {@link ListeningClock}.
 *
 * <p>A silent disk in maintenance stays suspected and fails only when its maintenance window ends.
 * A replaced disk is removed once it is offline and silent.
 */
public final class MembershipDecider {

    private final MembershipLimits limits;
    private final AdminCommandDecider adminCommands;
    private final DrainTracker drains;
    private final SlowDiskDetector slow = new SlowDiskDetector();
    private final UnreachableDiskDetector unreachable = new UnreachableDiskDetector();
    private final Map<DiskId, Long> lastHeartbeatMs = new HashMap<>();
    private final Map<DiskId, Heartbeat> latestHeartbeats = new HashMap<>();
    private final Map<DiskId, Long> failureDeferredMs = new HashMap<>();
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
     *     draining disks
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
        this.adminCommands = new AdminCommandDecider(new DiskRemovalCheck(limits.classes()));
        this.drains = new DrainTracker(chunkPartitionCount, limits.drainMsMin());
    }

    /** Makes drains wait for the reports of new chunk partitions too. */
    public void onGrowth(int chunkPartitionCount) {
        drains.grow(chunkPartitionCount);
    }

    public ClusterMap map() {
        return map;
    }

    /**
     * Processes a heartbeat.
     *
     * @return the resulting events, already folded into {@link #map}
     */
    public List<DiskEvent> onHeartbeat(Heartbeat heartbeat, long nowMs) {
        Heartbeat before = latestHeartbeats.get(heartbeat.disk());
        if (before != null
                && heartbeat.startedMs() < before.startedMs()
                && nowMs - lastHeartbeatMs.getOrDefault(heartbeat.disk(), nowMs)
                        < limits.suspectedAfterMs()) {
            return List.of(); // A newer process with this disk id is alive, or was very recently.
        }
        if (before != null && heartbeat.startedMs() > before.startedMs()) {
            unreachable.remove(heartbeat.disk()); // The reports concern the previous process.
        }
        if (lastAnyHeartbeatMs == Long.MIN_VALUE
                || nowMs - lastAnyHeartbeatMs >= limits.quietMs()) {
            silenceFloorMs = nowMs;
        }
        listening.onHeartbeat(
                heartbeat.disk(),
                lastAnyHeartbeatMs == Long.MIN_VALUE ? 0 : nowMs - lastAnyHeartbeatMs);
        lastAnyHeartbeatMs = nowMs;
        lastHeartbeatMs.put(heartbeat.disk(), nowMs);
        latestHeartbeats.put(heartbeat.disk(), heartbeat);
        slow.onHeartbeat(heartbeat, nowMs);
        return fold(eventsOf(heartbeat, nowMs));
    }

    /**
     * Decides an admin command.
     *
     * @return the resulting events, already folded into {@link #map}, and the rejection reason,
     *     which is empty if the command was accepted
     */
    public Decision<DiskEvent, String> onAdminCommand(AdminCommand order, long nowMs) {
        Decision<DiskEvent, String> decision =
                adminCommands.decide(map, order, liveness(nowMs), nowMs);
        return new Decision<>(fold(decision.events()), decision.reply());
    }

    /** Records a chunk partition's shard count for a draining disk. */
    public void onReport(ReportDrainProgress report, long nowMs) {
        map.disk(report.disk()).ifPresent(disk -> drains.record(report, disk, nowMs));
    }

    /**
     * Records a report that a disk is unreachable. It takes effect with the disk's next heartbeat.
     */
    public void onReport(ReportUnreachable report, long nowMs) {
        if (map.disk(report.disk()).isPresent()) {
            unreachable.onReport(report, nowMs);
        }
    }

    /** Evaluates timeouts. Returns the resulting events, already folded into {@link #map}. */
    public List<DiskEvent> tick(long nowMs) {
        if (tickMs == Long.MIN_VALUE || nowMs - tickMs > limits.pauseMs()) {
            silenceFloorMs = nowMs;
        }
        tickMs = nowMs;
        deferredFailures = 0;
        if (nowMs - Math.max(lastAnyHeartbeatMs, silenceFloorMs) >= limits.quietMs()
                && map.disks().size() >= limits.massDisksMin()) {
            // No heartbeats arrive at all, so this process is assumed to be isolated.
            return List.of();
        }
        List<DiskEvent> events = new ArrayList<>();
        for (DiskInfo disk : map.disks()) {
            decide(disk, nowMs).ifPresent(events::add);
        }
        return fold(events);
    }

    /**
     * Returns the number of disks whose failure the last tick deferred because too many disks were
     * silent at once.
     */
    public int deferredFailureCount() {
        return deferredFailures;
    }

    private List<DiskEvent> eventsOf(Heartbeat heartbeat, long nowMs) {
        Optional<DiskInfo> known = map.disk(heartbeat.disk());
        List<DiskEvent> events = new ArrayList<>();
        String degradedReason = degradedReason(heartbeat, known.orElse(null), nowMs);
        boolean healthy = degradedReason.isEmpty();
        boolean full = heartbeat.isFull() && heartbeat.failedReason().isEmpty();
        DiskDegraded degraded = new DiskDegraded(heartbeat.disk(), degradedReason, nowMs, full);
        if (known.isEmpty()
                || known.get().hasAdminState(AdminStateKind.REMOVED)
                || hasRegistrationChanged(known.get(), heartbeat)) {
            events.add(
                    new DiskJoined(
                            heartbeat.disk(),
                            heartbeat.location(),
                            heartbeat.endpoint(),
                            heartbeat.capacityBytes(),
                            nowMs));
            if (!healthy) {
                events.add(degraded);
            }
            if (known.isEmpty()) { // Only a retired disk can name a successor that is not a member.
                map.disks().stream()
                        .filter(old -> heartbeat.disk().equals(old.successor()))
                        .forEach(old -> events.add(new DiskRemoved(old.id(), nowMs)));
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
                    events.add(healthy ? new DiskReturned(heartbeat.disk(), nowMs) : degraded);
            case DEGRADED -> {
                if (healthy) {
                    events.add(new DiskReturned(heartbeat.disk(), nowMs));
                } else if (known.get().full() != full) {
                    events.add(degraded);
                }
            }
            case DRAINING, OFFLINE, MAINTENANCE -> {} // The admin state takes precedence.
        }
        return events;
    }

    /**
     * Returns why a live disk is degraded, or an empty string. The disk's own report takes
     * precedence over reports from others.
     */
    private String degradedReason(Heartbeat heartbeat, @Nullable DiskInfo known, long nowMs) {
        if (!heartbeat.degradedReason().isEmpty()) {
            return heartbeat.degradedReason();
        }
        String unreachableReason =
                unreachable.degradedReason(heartbeat.disk(), map.disks().size(), nowMs);
        boolean alreadyDegraded = known != null && known.health() == DiskHealth.DEGRADED;
        if (!unreachableReason.isEmpty()) {
            return unreachableReason;
        }
        String slowReason = slow.degradedReason(heartbeat.disk(), alreadyDegraded);
        return slowReason.isEmpty() || isNeededForWrites(heartbeat.disk()) ? "" : slowReason;
    }

    /** With a bare quorum left, a pause of any other disk would fail writes. */
    private boolean isNeededForWrites(DiskId id) {
        return StandardClass.storableShards(
                        map, disk -> disk.health().acceptsShards() && !disk.id().equals(id))
                <= StandardClass.of(map).scheme().writeQuorum();
    }

    private static boolean hasRegistrationChanged(DiskInfo known, Heartbeat heartbeat) {
        return !known.location().equals(heartbeat.location())
                || !known.endpoint().equals(heartbeat.endpoint())
                || known.capacityBytes() != heartbeat.capacityBytes();
    }

    private Optional<DiskEvent> decide(DiskInfo disk, long nowMs) {
        AdminState order = disk.adminState();
        if (order != null && order.untilMs() > 0 && order.untilMs() <= nowMs) {
            return Optional.of(new MaintenanceEnded(disk.id(), nowMs));
        }
        if (drains.isDrained(disk) && !isAnySuspected()) {
            return Optional.of(new DiskOffline(disk.id(), nowMs));
        }
        long silentMs = silentMs(disk.id(), nowMs);
        return switch (disk.health()) {
            case HEALTHY, DEGRADED, DRAINING, MAINTENANCE ->
                    silentMs >= limits.suspectedAfterMs()
                            ? Optional.of(new DiskSuspected(disk.id(), silentMs, nowMs))
                            : Optional.empty();
            case SUSPECTED -> {
                if (silentMs < limits.failedAfterMs()
                        || disk.hasAdminState(AdminStateKind.MAINTENANCE)) {
                    yield Optional.empty();
                }
                if (isMassSilence(disk.id(), nowMs)) {
                    deferredFailures++;
                    failureDeferredMs.put(disk.id(), nowMs);
                    yield Optional.empty();
                }
                if (nowMs - failureDeferredMs.getOrDefault(disk.id(), 0L)
                        < limits.suspectedAfterMs()) {
                    // Grace period: the other silent disks are returning one by one.
                    yield Optional.empty();
                }
                yield Optional.of(
                        new DiskFailed(disk.id(), "silent for " + silentMs + " ms", nowMs));
            }
            case FAILED -> Optional.empty();
            case OFFLINE ->
                    isReplaced(order) && silentMs >= limits.failedAfterMs()
                            ? Optional.of(new DiskRemoved(disk.id(), nowMs))
                            : Optional.empty();
        };
    }

    /** Returns whether a successor disk has taken over all of the disk's shards. */
    private static boolean isReplaced(@Nullable AdminState order) {
        return order != null && order.kind() == AdminStateKind.OFFLINE && order.successor() != null;
    }

    /**
     * Returns whether any disk outside maintenance is suspected, in which case it is unknown which
     * copies will survive.
     */
    private boolean isAnySuspected() {
        return map.disks().stream()
                .anyMatch(disk ->
                        disk.health() == DiskHealth.SUSPECTED
                                && !disk.hasAdminState(AdminStateKind.MAINTENANCE));
    }

    /**
     * Returns whether the disk fell silent together with more than a third of the members. Disks
     * that have been silent only briefly also count, because an outage need not reach all disks
     * within a second.
     */
    private boolean isMassSilence(DiskId id, long nowMs) {
        long members =
                map.disks().stream().filter(other -> other.health() != DiskHealth.OFFLINE).count();
        List<DiskInfo> silent =
                map.disks().stream()
                        .filter(other -> other.health() != DiskHealth.OFFLINE)
                        .filter(other -> other.health() != DiskHealth.FAILED)
                        .filter(other -> !other.hasAdminState(AdminStateKind.MAINTENANCE))
                        .filter(other -> silentMs(other.id(), nowMs) >= limits.quietMs())
                        .filter(other ->
                                Math.abs(silentMs(other.id(), nowMs) - silentMs(id, nowMs))
                                        <= limits.massWindowMs())
                        .toList();
        // The disks of one machine do fall silent together.
        long machineCount = silent.stream().map(FailureDomain.MACHINE::nameOf).distinct().count();
        return machineCount >= limits.massDisksMin() && silent.size() * 3L > members;
    }

    private DiskLiveness liveness(long nowMs) {
        return new DiskLiveness() {
            @Override
            public boolean isLive(DiskId disk) {
                return lastHeartbeatMs.containsKey(disk) && !isSilent(disk);
            }

            @Override
            public boolean isSilent(DiskId disk) {
                return silentMs(disk, nowMs) >= limits.suspectedAfterMs();
            }

            @Override
            public long usedBytes(DiskInfo disk) {
                Heartbeat report = latestHeartbeats.get(disk.id());
                return report == null ? disk.capacityBytes() : report.usedBytes();
            }
        };
    }

    private long silentMs(DiskId id, long nowMs) {
        return Math.max(nowMs - silenceStartMs(id), listening.silentMs(id));
    }

    private long silenceStartMs(DiskId id) {
        return Math.max(lastHeartbeatMs.getOrDefault(id, silenceFloorMs), silenceFloorMs);
    }

    private List<DiskEvent> fold(List<DiskEvent> events) {
        for (DiskEvent event : events) {
            map = DiskFold.apply(map, event);
            listening.onOwnChange(map.epoch());
            if (event instanceof DiskRemoved || event instanceof DiskFailed) {
                slow.remove(event.disk());
                unreachable.remove(event.disk());
            }
            if (event instanceof DiskFailed
                    || event instanceof DiskDraining
                    || event instanceof DiskOffline) {
                drains.reset(map.epoch());
            }
        }
        return List.copyOf(events);
    }
}
