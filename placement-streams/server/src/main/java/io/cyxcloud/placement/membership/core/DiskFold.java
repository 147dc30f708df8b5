package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.AdminCommandDecided;
import io.cyxcloud.events.disk.DiskEvent.DiskDegraded;
import io.cyxcloud.events.disk.DiskEvent.DiskDraining;
import io.cyxcloud.events.disk.DiskEvent.DiskFailed;
import io.cyxcloud.events.disk.DiskEvent.DiskJoined;
import io.cyxcloud.events.disk.DiskEvent.DiskOffline;
import io.cyxcloud.events.disk.DiskEvent.DiskRemoved;
import io.cyxcloud.events.disk.DiskEvent.DiskReturned;
import io.cyxcloud.events.disk.DiskEvent.DiskSuspected;
import io.cyxcloud.events.disk.DiskEvent.DrainCancelled;
import io.cyxcloud.events.disk.DiskEvent.MaintenanceEnded;
import io.cyxcloud.events.disk.DiskEvent.MaintenanceStarted;
import io.cyxcloud.events.disk.DiskEvent.RebalancePaused;
import io.cyxcloud.events.disk.DiskEvent.RebalanceResumed;
import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Folds disk events into the cluster map, advancing the epoch once per event.
 *
 * <p>A disk's observed health and its admin state come from different events. The map stores the
 * admin state and the effective health that results from both. For example, a draining disk that
 * falls silent is suspected, and is draining again when it returns.
 */
public final class DiskFold {
    private DiskFold() {}

    public static ClusterMap apply(ClusterMap map, DiskEvent event) {
        if (event instanceof AdminCommandDecided) {
            return map;
        }
        long epoch = map.epoch() + 1;
        if (event instanceof DiskEvent.ForCluster ofCluster) {
            boolean isPaused =
                    switch (ofCluster) {
                        case RebalancePaused _ -> true;
                        case RebalanceResumed _ -> false;
                    };
            return new ClusterMap(epoch, map.disks(), isPaused);
        }
        TreeMap<DiskId, DiskInfo> disks = new TreeMap<>();
        map.disks().forEach(disk -> disks.put(disk.id(), disk));
        disks.compute(event.disk(), (_, old) -> diskAfter(old, event, epoch));
        return new ClusterMap(epoch, List.copyOf(disks.values()), map.rebalancePaused());
    }

    /** Returns events after which a disk is known, and its shards are as available as now. */
    public static List<DiskEvent> baseline(DiskInfo disk, long atMs) {
        DiskId id = disk.id();
        var joined =
                new DiskJoined(id, disk.location(), disk.endpoint(), disk.capacityBytes(), atMs);
        return switch (disk.health()) {
            case FAILED -> List.of(joined, new DiskFailed(id, "", atMs));
            case OFFLINE ->
                    List.of(
                            joined,
                            disk.hasAdminState(AdminStateKind.REMOVED)
                                    ? new DiskRemoved(id, atMs)
                                    : new DiskOffline(id, atMs));
            case HEALTHY, DEGRADED, SUSPECTED, DRAINING, MAINTENANCE -> List.of(joined);
        };
    }

    private static DiskInfo diskAfter(@Nullable DiskInfo old, DiskEvent event, long epoch) {
        if (event instanceof DiskJoined joined) {
            AdminState adminState =
                    old == null || old.hasAdminState(AdminStateKind.REMOVED)
                            ? null
                            : old.adminState();
            return new DiskInfo(
                    joined.disk(),
                    joined.location(),
                    joined.endpoint(),
                    joined.capacityBytes(),
                    effectiveHealth(adminState, DiskHealth.HEALTHY),
                    adminState);
        }
        if (old == null) {
            throw new IllegalStateException("event for a disk that never joined: " + event);
        }
        AdminState adminState = adminStateAfter(old, event, epoch);
        DiskHealth health = effectiveHealth(adminState, observedHealth(old, event));
        boolean full = event instanceof DiskDegraded degraded ? degraded.full() : old.full();
        return new DiskInfo(
                old.id(),
                old.location(),
                old.endpoint(),
                old.capacityBytes(),
                health,
                adminState,
                full && health == DiskHealth.DEGRADED);
    }

    private static @Nullable AdminState adminStateAfter(DiskInfo old, DiskEvent event, long epoch) {
        return switch (event) {
            case DiskDraining draining ->
                    new AdminState(
                            AdminStateKind.DRAIN, epoch, draining.atMs(), 0, draining.successor());
            case DiskOffline offline ->
                    new AdminState(
                            AdminStateKind.OFFLINE, epoch, offline.atMs(), 0, old.successor());
            case DiskRemoved removed ->
                    new AdminState(AdminStateKind.REMOVED, epoch, removed.atMs(), 0);
            case MaintenanceStarted started ->
                    new AdminState(
                            AdminStateKind.MAINTENANCE, epoch, started.atMs(), started.untilMs());
            case DrainCancelled _, MaintenanceEnded _ -> null;
            case DiskJoined _,
                    DiskReturned _,
                    DiskSuspected _,
                    DiskFailed _,
                    DiskDegraded _,
                    DiskEvent.ForCluster _,
                    AdminCommandDecided _ ->
                    old.adminState();
        };
    }

    /**
     * Returns the disk's observed health, ignoring its admin state. An offline disk starts again as
     * healthy.
     */
    private static DiskHealth observedHealth(DiskInfo old, DiskEvent event) {
        return switch (event) {
            case DiskJoined _, DiskReturned _ -> DiskHealth.HEALTHY;
            case DiskSuspected _ -> DiskHealth.SUSPECTED;
            case DiskFailed _ -> DiskHealth.FAILED;
            case DiskDegraded _ -> DiskHealth.DEGRADED;
            case DiskDraining _,
                    DrainCancelled _,
                    DiskOffline _,
                    DiskRemoved _,
                    MaintenanceStarted _,
                    MaintenanceEnded _,
                    DiskEvent.ForCluster _,
                    AdminCommandDecided _ ->
                    switch (old.health()) {
                        case HEALTHY, DRAINING, OFFLINE, MAINTENANCE -> DiskHealth.HEALTHY;
                        case DEGRADED, SUSPECTED, FAILED -> old.health();
                    };
        };
    }

    private static DiskHealth effectiveHealth(
            @Nullable AdminState adminState, DiskHealth observed) {
        if (adminState == null) {
            return observed;
        }
        return switch (adminState.kind()) {
            case DRAIN -> observed.isResponsive() ? DiskHealth.DRAINING : observed;
            case MAINTENANCE -> observed.isResponsive() ? DiskHealth.MAINTENANCE : observed;
            case OFFLINE, REMOVED -> DiskHealth.OFFLINE;
        };
    }
}
