package io.cyxcloud.events.disk;

import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import org.jspecify.annotations.Nullable;

/** Events of {@code cyx.disk-events}: changes in cluster membership. Times are Unix ms. */
public sealed interface DiskEvent {
    DiskId disk();

    /** A disk was seen for the first time, or returned with a different address or capacity. */
    record DiskJoined(
            DiskId disk,
            DiskLocation location,
            DiskEndpoint endpoint,
            long capacityBytes,
            long atMs)
            implements DiskEvent {}

    /** The disk's heartbeats are overdue. */
    record DiskSuspected(DiskId disk, long silentMs, long atMs) implements DiskEvent {}

    /** The disk's heartbeats have been absent for so long that its shards count as unavailable. */
    record DiskFailed(DiskId disk, String reason, long atMs) implements DiskEvent {}

    /**
     * The disk responds, but one of its drives is unhealthy.
     *
     * @param full whether the disk has no space for new shards
     */
    record DiskDegraded(DiskId disk, String reason, long atMs, boolean full) implements DiskEvent {}

    /** The disk sends heartbeats again and its drives are healthy. */
    record DiskReturned(DiskId disk, long atMs) implements DiskEvent {}

    /**
     * An operator started draining the disk. It accepts no new shards, and its shards are copied
     * elsewhere.
     *
     * @param successor disk that receives the shards; null to let placement choose
     */
    record DiskDraining(DiskId disk, long atMs, @Nullable DiskId successor) implements DiskEvent {
        /** Creates the event without a successor. */
        public DiskDraining(DiskId disk, long atMs) {
            this(disk, atMs, null);
        }
    }

    /** An operator returned a draining or offline disk to normal service. */
    record DrainCancelled(DiskId disk, long atMs) implements DiskEvent {}

    /** The drain finished: no needed shard exists only on this disk, so it may be powered off. */
    record DiskOffline(DiskId disk, long atMs) implements DiskEvent {}

    /**
     * An operator put the disk into maintenance. It accepts no new shards and may be unreachable
     * until the maintenance ends.
     */
    record MaintenanceStarted(DiskId disk, long untilMs, long atMs) implements DiskEvent {}

    /** The disk's maintenance expired or was ended by an operator. */
    record MaintenanceEnded(DiskId disk, long atMs) implements DiskEvent {}

    /** An operator removed the disk from the cluster. It rejoins if it sends another heartbeat. */
    record DiskRemoved(DiskId disk, long atMs) implements DiskEvent {}

    /** An event that applies to the whole cluster. */
    sealed interface ForCluster extends DiskEvent {
        @Override
        default DiskId disk() {
            return DiskId.ALL_DISKS;
        }
    }

    /** An operator paused rebalancing, so no new moves are scheduled. */
    record RebalancePaused(long atMs) implements ForCluster {}

    /** An operator resumed rebalancing. */
    record RebalanceResumed(long atMs) implements ForCluster {}

    /**
     * The outcome of an admin command. This event itself does not change the cluster map.
     *
     * @param rejection human-readable reason for rejecting the command; empty if it was executed
     */
    record AdminCommandDecided(DiskId disk, CommandId commandId, String rejection, long atMs)
            implements DiskEvent {}
}
