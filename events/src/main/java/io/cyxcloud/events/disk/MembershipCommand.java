package io.cyxcloud.events.disk;

import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DiskId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands of {@code cyx.membership-commands}: admin commands, drain progress from chunk
 * partitions, and reports from gateways. Times are Unix ms.
 */
public sealed interface MembershipCommand {
    DiskId disk();

    /**
     * A command from an operator. It is executed at most once, and its outcome is a {@link
     * DiskEvent.AdminCommandDecided} with the same command id.
     */
    sealed interface AdminCommand extends MembershipCommand {
        CommandId commandId();
    }

    /**
     * Copies the disk's shards to other disks, and takes it offline once no shard depends on it.
     *
     * @param unusedClasses storage classes that need not be placeable on the remaining disks
     */
    record DrainDisk(CommandId commandId, DiskId disk, List<String> unusedClasses, long atMs)
            implements AdminCommand {
        public DrainDisk {
            unusedClasses = List.copyOf(unusedClasses);
        }
    }

    /**
     * Moves the shards of a live or failed disk to a successor. The disk is removed once no shard
     * depends on it and its heartbeats have stopped.
     *
     * @param successor disk that receives the shards, as far as placement rules allow
     * @param unusedClasses storage classes that need not be placeable on the remaining disks
     */
    record ReplaceDisk(
            CommandId commandId,
            DiskId disk,
            DiskId successor,
            List<String> unusedClasses,
            long atMs)
            implements AdminCommand {
        public ReplaceDisk {
            unusedClasses = List.copyOf(unusedClasses);
        }
    }

    /** Returns a draining disk, or an offline disk that still responds, to normal service. */
    record CancelDrain(CommandId commandId, DiskId disk, long atMs) implements AdminCommand {}

    /**
     * Puts a disk into maintenance, during which it may be unreachable without triggering repair.
     *
     * @param durationMs length of the maintenance from when the command is accepted; 1 ms to 7 days
     */
    record StartMaintenance(CommandId commandId, DiskId disk, long durationMs, long atMs)
            implements AdminCommand {
        /** One week. Drain the disk for a longer outage. */
        public static final long DURATION_MS_MAX = 7L * 24 * 3_600_000;

        public StartMaintenance {
            if (durationMs < 1 || durationMs > DURATION_MS_MAX) {
                throw new IllegalArgumentException(
                        durationMs + " ms of maintenance: expected 1 ms to 7 days");
            }
        }
    }

    /** Ends a disk's maintenance early and returns it to normal service. */
    record EndMaintenance(CommandId commandId, DiskId disk, long atMs) implements AdminCommand {}

    /** Removes an offline or failed disk that will not return. */
    record RemoveDisk(CommandId commandId, DiskId disk, long atMs) implements AdminCommand {}

    /**
     * Declares a disk's data lost, whatever its state, so that repair starts at once. The disk is
     * removed now or, if its successor is not a member yet, in the step in which that joins.
     *
     * @param successor the disk that takes its place; null if there is none
     */
    record RetireDisk(CommandId commandId, DiskId disk, @Nullable DiskId successor, long atMs)
            implements AdminCommand {}

    /** An admin command that applies to the whole cluster. */
    sealed interface ForCluster extends AdminCommand {
        @Override
        default DiskId disk() {
            return DiskId.ALL_DISKS;
        }
    }

    /** Stops scheduling rebalancing moves. Moves in flight still complete. */
    record PauseRebalance(CommandId commandId, long atMs) implements ForCluster {}

    /** Resumes scheduling rebalancing moves. */
    record ResumeRebalance(CommandId commandId, long atMs) implements ForCluster {}

    /**
     * Reports that a shard client cannot reach a disk. Sent once a second while the problem lasts.
     *
     * @param reporter unique name of the reporting process
     */
    record ReportUnreachable(DiskId disk, String reporter, long atMs)
            implements MembershipCommand {}

    /**
     * Reports the result of a chunk partition's scan over the shards of a draining disk.
     *
     * @param partition the reporting chunk partition
     * @param epoch oldest cluster map epoch that the scan may have used
     * @param shardCount shards that have no copy on a disk that stays in service
     * @param bytes total size of those shards
     */
    record ReportDrainProgress(
            DiskId disk, int partition, long epoch, long shardCount, long bytes, long atMs)
            implements MembershipCommand {
        public ReportDrainProgress {
            if (partition < 0 || shardCount < 0 || bytes < 0) {
                throw new IllegalArgumentException(
                        "invalid drain progress: %d shards, %d bytes, partition %d"
                                .formatted(shardCount, bytes, partition));
            }
        }
    }
}
