package io.cyxcloud.repair.row;

import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.value.DiskId;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The repair state of a chunk that is degraded or has draining shards. Times are Unix ms.
 *
 * @param missing indexes of the missing shards, from the latest ChunkDegraded
 * @param availableCount number of available shards
 * @param sinceMs time at which shards were first reported missing, Unix ms
 * @param dueMs time of the next evaluation, Unix ms; 0 to wait for the next event
 * @param attempts repair commands sent since a shard last came back
 * @param inFlight the repair command in flight; null if none
 * @param finishedShards shard indexes of that command whose outcome is known
 * @param failedDisks target disks that did not receive their shard in recent attempts
 * @param notBeforeMs end of the backoff after a failed attempt, Unix ms
 * @param draining indexes of the shards to copy off draining disks
 */
public record RepairRow(
        List<Integer> missing,
        int availableCount,
        ChunkLayout layout,
        long sinceMs,
        long dueMs,
        int attempts,
        @Nullable RepairScheduled inFlight,
        List<Integer> finishedShards,
        List<DiskId> failedDisks,
        long notBeforeMs,
        List<Integer> draining) {
    /** Time within which a disk's acknowledgement almost always reaches the chunk's row. */
    static final long ACKNOWLEDGED_WITHIN_MS = 2_000;

    public RepairRow {
        missing = List.copyOf(missing);
        finishedShards = List.copyOf(finishedShards);
        failedDisks = List.copyOf(failedDisks);
        draining = List.copyOf(draining);
    }

    /** Creates the row for a newly reported chunk, due immediately. */
    public static RepairRow of(
            List<Integer> missing,
            int availableCount,
            ChunkLayout layout,
            long sinceMs,
            long nowMs) {
        return new RepairRow(
                missing,
                availableCount,
                layout,
                sinceMs,
                nowMs,
                0,
                null,
                List.of(),
                List.of(),
                0,
                List.of());
    }

    /**
     * Applies a chunk health event and makes the row due immediately. Clears the draining shards,
     * which a separate event reports afterwards.
     *
     * <p>If fewer shards are available than before, any backoff is shortened to the time that the
     * last attempt's acknowledgements need to arrive. Until then, the disks that received those
     * shards still look free.
     *
     * <p>The attempt count resets if a shard came back, or if another shard was lost while a
     * command is in flight. {@code sinceMs} resets if all previously missing shards came back.
     *
     * @param eventMs time of the event, Unix ms
     */
    public RepairRow withHealth(
            List<Integer> newMissing,
            int newAvailableCount,
            ChunkLayout newLayout,
            long eventMs,
            long nowMs) {
        boolean resetAttempts =
                !newMissing.containsAll(missing)
                        || (inFlight != null && newAvailableCount < availableCount);
        return new RepairRow(
                newMissing,
                newAvailableCount,
                newLayout,
                Collections.disjoint(missing, newMissing) ? eventMs : sinceMs,
                nowMs,
                resetAttempts ? 0 : attempts,
                inFlight,
                finishedShards,
                failedDisks,
                newAvailableCount < availableCount
                        ? Math.min(notBeforeMs, nowMs + ACKNOWLEDGED_WITHIN_MS)
                        : notBeforeMs,
                List.of());
    }

    /**
     * Sets the shards to copy off draining disks and makes the row due immediately. The attempt
     * count resets if a previously draining shard is no longer listed.
     */
    public RepairRow withDraining(
            List<Integer> newDraining, int newAvailableCount, ChunkLayout newLayout, long nowMs) {
        return new RepairRow(
                missing,
                newAvailableCount,
                newLayout,
                sinceMs,
                nowMs,
                newDraining.containsAll(draining) ? attempts : 0,
                inFlight,
                finishedShards,
                failedDisks,
                notBeforeMs,
                newDraining);
    }

    /** Returns the indexes of the shards that are stored on some disk and not missing. */
    public BitSet availableShards() {
        BitSet available = new BitSet();
        for (ShardHolder holder : layout.holders()) {
            if (holder.state() == ShardState.STORED) {
                available.set(holder.index());
            }
        }
        missing.forEach(available::clear);
        return available;
    }

    /**
     * Returns the missing shards that can be rebuilt. These are all of them if the chunk is
     * decodable, and otherwise those that are the only loss in their local group.
     */
    public List<Integer> rebuildable() {
        BitSet available = availableShards();
        return layout.scheme().isDecodable(available)
                ? missing
                : missing.stream()
                        .filter(index ->
                                layout.scheme()
                                        .family()
                                        .sources(index, new BitSet(), available)
                                        .isPresent())
                        .toList();
    }

    public RepairRow withDue(long ms) {
        return new RepairRow(
                missing,
                availableCount,
                layout,
                sinceMs,
                ms,
                attempts,
                inFlight,
                finishedShards,
                failedDisks,
                notBeforeMs,
                draining);
    }

    /** Records that a command was sent. The row is due again when the command's lease ends. */
    public RepairRow withSent(RepairScheduled command) {
        return new RepairRow(
                missing,
                availableCount,
                layout,
                sinceMs,
                command.leaseEndMs(),
                attempts + 1,
                command,
                List.of(),
                failedDisks,
                notBeforeMs,
                draining);
    }

    /** Records the shards of the in-flight command whose outcome is known. */
    public RepairRow withFinishedShards(List<Integer> indexes, List<DiskId> newFailedDisks) {
        return new RepairRow(
                missing,
                availableCount,
                layout,
                sinceMs,
                dueMs,
                attempts,
                inFlight,
                indexes,
                newFailedDisks,
                notBeforeMs,
                draining);
    }

    /** Records that the in-flight command has ended. */
    public RepairRow withEnded(List<DiskId> newFailedDisks, long backoffUntilMs, long nextMs) {
        return new RepairRow(
                missing,
                availableCount,
                layout,
                sinceMs,
                nextMs,
                attempts,
                null,
                List.of(),
                newFailedDisks,
                backoffUntilMs,
                draining);
    }
}
