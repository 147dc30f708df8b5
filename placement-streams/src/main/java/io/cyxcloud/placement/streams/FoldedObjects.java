package io.cyxcloud.placement.streams;

import io.cyxcloud.events.chunk.StreamEvent.ObjectsFolded;
import io.cyxcloud.events.state.FoldedRow;
import io.cyxcloud.placement.core.time.PartitionClock;

/**
 * The watermarks of all object partitions as seen by one chunk partition. Confined to the task's thread.
 */
final class FoldedObjects {
    private final ChunkTables tables;
    private long timeMs;
    private long highestMs;

    FoldedObjects(ChunkTables tables) {
        this.tables = tables;
        load();
    }

    /**
 * Returns the lowest watermark, or 0 if unknown. All older references from every object partition have been folded here.
 */
    long timeMs() {
        return timeMs;
    }

    /**
     * Returns whether every watermark is close to a wall-clock time, Unix ms. Otherwise a rebuild
     * may be passing a period in which log time was ahead. Commits that follow the correction are
     * then not folded yet, although the watermarks have passed their leases.
     */
    boolean isCurrent(long nowMs) {
        if (nowMs == Long.MAX_VALUE) {
            return true; // An offline replay has no clock and deletes no shards.
        }
        return PartitionClock.agree(nowMs, timeMs) && PartitionClock.agree(nowMs, highestMs);
    }

    void apply(ObjectsFolded said) {
        FoldedRow before = tables.folded(said.partition());
        // A watermark decreases after a confirmed backward jump. A lower one only delays deletion.
        if (before == null || before.upToMs() != said.upToMs()) {
            tables.putFolded(said.partition(), new FoldedRow(said.partitionCount(), said.upToMs()));
            load();
        }
    }

    private void load() {
        FoldedRow first = tables.folded(0);
        timeMs = first == null ? 0 : first.upToMs();
        highestMs = timeMs;
        for (int partition = 1; first != null && partition < first.partitionCount(); partition++) {
            FoldedRow row = tables.folded(partition);
            long upToMs = row == null ? 0 : row.upToMs();
            timeMs = Math.min(timeMs, upToMs);
            highestMs = Math.max(highestMs, upToMs);
        }
    }
}
