package io.cyxcloud.repair.core;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkLost;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumMissing;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.chunk.ChunkEvent.ShardsDraining;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.RepairEvent.RepairCancelled;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.repair.row.RepairRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Folds chunk events and repair outcomes into a chunk's row. The row is null when nothing needs to
 * be repaired or moved.
 *
 * <p>A shard counts as rebuilt only through its disk's acknowledgement, which arrives as a new
 * chunk event. A repair outcome only ends the command.
 */
public final class RepairFold {
    /** Number of failed target disks remembered per chunk. */
    private static final int FAILED_DISKS_MAX = 16;

    /** Tolerated between repair processes. */
    private static final long CLOCK_SKEW_MS_MAX = 10_000;

    private RepairFold() {}

    /**
     * Applies a chunk event.
     *
     * @param eventMs the event's timestamp, by the producer's clock
     */
    public static @Nullable RepairRow apply(
            @Nullable RepairRow row, ChunkEvent event, long eventMs, long nowMs) {
        return switch (event) {
            case ChunkComplete _, ChunkReleased _ -> null;
            case ChunkDegraded degraded -> {
                ChunkLayout layout = degraded.layout();
                if (degraded.missing().isEmpty()) {
                    yield null;
                }
                // a producer clock that is ahead must not delay the repair
                long sinceMs = Math.min(eventMs, nowMs);
                yield row == null
                        ? RepairRow.of(
                                degraded.missing(),
                                degraded.availableCount(),
                                layout,
                                sinceMs,
                                nowMs)
                        : row.withHealth(
                                degraded.missing(),
                                degraded.availableCount(),
                                layout,
                                sinceMs,
                                nowMs);
            }
            case ShardsDraining drainEvent ->
                    applyDraining(row, drainEvent, Math.min(eventMs, nowMs), nowMs);
            case ChunkLost _, QuorumSatisfied _, QuorumMissing _ -> row;
        };
    }

    private static @Nullable RepairRow applyDraining(
            @Nullable RepairRow row, ShardsDraining drainEvent, long sinceMs, long nowMs) {
        boolean isNothingMissing = row == null || row.missing().isEmpty();
        if (drainEvent.draining().isEmpty() && isNothingMissing) {
            return null;
        }
        RepairRow before =
                row == null
                        ? RepairRow.of(
                                List.of(),
                                drainEvent.availableCount(),
                                drainEvent.layout(),
                                sinceMs,
                                nowMs)
                        : row;
        return before.withDraining(
                drainEvent.draining(), drainEvent.availableCount(), drainEvent.layout(), nowMs);
    }

    /** Applies the outcome for one shard. Outcomes of earlier attempts are ignored. */
    public static RepairRow apply(
            RepairRow row, RepairEvent event, RepairLimits limits, long nowMs) {
        return switch (event) {
            case ShardRelocated moved ->
                    applyOutcome(row, event, moved.to(), 0, false, limits, nowMs);
            case RepairCancelled cancelled ->
                    applyOutcome(
                            row,
                            event,
                            cancelled.target(),
                            cancelled.attempt(),
                            false,
                            limits,
                            nowMs);
            case RepairFailed failed ->
                    applyOutcome(
                            row, event, failed.target(), failed.attempt(), true, limits, nowMs);
        };
    }

    /**
     * Makes the row due now if it was written by a clock that was ahead, and otherwise returns it
     * unchanged. Its lease, backoff or grace period would delay the repair until that clock's time.
     */
    public static RepairRow withoutFutureTimes(RepairRow row, RepairLimits limits, long nowMs) {
        RepairScheduled command = row.inFlight();
        long latestMs = nowMs + CLOCK_SKEW_MS_MAX;
        if (row.sinceMs() <= latestMs
                && row.notBeforeMs() <= latestMs + limits.backoffMsAfter(row.attempts())
                && row.dueMs() <= latestMs + limits.waitMsMax()
                && (command == null || command.leaseEndMs() <= latestMs + limits.leaseMs())) {
            return row;
        }
        return RepairRow.of(
                        row.missing(),
                        row.availableCount(),
                        row.layout(),
                        Math.min(row.sinceMs(), nowMs),
                        nowMs)
                .withDraining(row.draining(), row.availableCount(), row.layout(), nowMs);
    }

    /**
     * Ends the in-flight command after its lease expired. Targets without an outcome count as
     * failed.
     */
    public static RepairRow expireLease(RepairRow row, RepairLimits limits, long nowMs) {
        RepairScheduled command = row.inFlight();
        if (command == null) {
            return row;
        }
        List<DiskId> failed = new ArrayList<>(row.failedDisks());
        for (ShardTarget target : command.targets()) {
            if (!row.finishedShards().contains(target.index())) {
                failed.add(target.disk());
            }
        }
        return finishAttempt(row, failed, limits, nowMs);
    }

    /** Records the outcome for one shard. {@code attempt} is 0 if the event does not carry it. */
    private static RepairRow applyOutcome(
            RepairRow row,
            RepairEvent event,
            DiskId disk,
            int attempt,
            boolean didFail,
            RepairLimits limits,
            long nowMs) {
        RepairScheduled command = row.inFlight();
        ShardTarget target = new ShardTarget(event.shard().index(), disk);
        if (command == null
                || (attempt != 0 && attempt != command.attempt())
                || !command.targets().contains(target)
                || row.finishedShards().contains(target.index())) {
            return row;
        }
        List<DiskId> failed = new ArrayList<>(row.failedDisks());
        failed.remove(disk);
        if (didFail) {
            failed.add(disk);
        }
        List<Integer> completed = new ArrayList<>(row.finishedShards());
        completed.add(target.index());
        return completed.size() < command.targets().size()
                ? row.withFinishedShards(completed, failed)
                : finishAttempt(row, failed, limits, nowMs);
    }

    /**
     * Ends the attempt and starts a backoff. The backoff also follows a success, because the chunk
     * would otherwise be rebuilt again before the disks' acknowledgements arrive. It grows with
     * each attempt that restores no shard, whatever the agent reported.
     */
    private static RepairRow finishAttempt(
            RepairRow row, List<DiskId> failed, RepairLimits limits, long nowMs) {
        long backoffEndMs = nowMs + limits.backoffMsAfter(row.attempts());
        List<DiskId> last = failed.stream().distinct().toList();
        return row.withEnded(
                last.subList(Math.max(0, last.size() - FAILED_DISKS_MAX), last.size()),
                backoffEndMs,
                backoffEndMs);
    }
}
