package io.cyxcloud.placement.projection.core;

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
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskInfo;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Projects disks. The cluster map supplies their attributes, heartbeats their usage, and disk
 * events their history.
 */
final class DiskRows {
    private DiskRows() {}

    static void write(ClusterMap map, RecordCoordinates at, RowChanges out) {
        for (DiskInfo disk : map.disks()) {
            AdminState order = disk.adminState();
            out.merge(
                    Tables.DISKS,
                    Tables.DISK.is(disk.id().value()),
                    Tables.DATACENTER.is(disk.location().datacenter()),
                    Tables.RACK.is(disk.location().rack()),
                    Tables.ADDRESS.is(disk.endpoint().host() + ":" + disk.endpoint().port()),
                    Tables.HEALTH.is(lower(disk.health())),
                    Tables.ADMIN_STATE.is(order == null ? null : lower(order.kind())),
                    Tables.CAPACITY_BYTES.is(disk.capacityBytes()));
        }
    }

    static void write(Heartbeat heartbeat, RecordCoordinates at, RowChanges out) {
        out.merge(
                Tables.DISKS,
                Tables.DISK.is(heartbeat.disk().value()),
                Tables.USED_BYTES.is(heartbeat.usedBytes()),
                Tables.LIVE_BYTES.is(heartbeat.liveBytes()),
                Tables.SOFTWARE.is(heartbeat.softwareVersion()),
                Tables.LAST_HEARTBEAT_AT.is(at.timeMs()));
    }

    static void write(DiskEvent event, RecordCoordinates at, RowChanges out) {
        out.put(
                Tables.DISK_EVENTS,
                Tables.LOG_PARTITION.is(at.partition()),
                Tables.LOG_OFFSET.is(at.offset()),
                Tables.AT.is(at.timeMs()),
                Tables.DISK.is(event.disk().value()),
                Tables.EVENT.is(event.getClass().getSimpleName()),
                Tables.REASON.is(reason(event)));
    }

    static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static @Nullable String reason(DiskEvent event) {
        return switch (event) {
            case DiskFailed failed -> failed.reason();
            case DiskDegraded degraded -> degraded.reason();
            case AdminCommandDecided answered -> answered.rejection();
            case DiskSuspected suspected -> "silent for " + suspected.silentMs() + " ms";
            case DiskJoined _,
                    DiskReturned _,
                    DiskDraining _,
                    DrainCancelled _,
                    DiskOffline _,
                    MaintenanceStarted _,
                    MaintenanceEnded _,
                    DiskRemoved _,
                    RebalancePaused _,
                    RebalanceResumed _ ->
                    null;
        };
    }
}
