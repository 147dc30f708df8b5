package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.row.WatermarkRow;
import org.jspecify.annotations.Nullable;

/**
 * The watermarks of all object partitions as seen by one chunk partition. Confined to the task's
 * thread.
 */
final class ObjectWatermarks {
    private final ChunkTables tables;
    private final GarbageLimits initial;
    private volatile GarbageLimits limits;
    private long timeMs;
    private long highestMs;
    private int lowestCount;

    ObjectWatermarks(ChunkTables tables, GarbageLimits initial) {
        this.tables = tables;
        this.initial = initial;
        this.limits = initial;
        load();
    }

    /**
     * Returns the lowest watermark, or 0 if unknown. All older references from every object
     * partition have been folded here.
     */
    long timeMs() {
        return timeMs;
    }

    /**
     * Returns the time at which a sweep runs, Unix ms: {@link #timeMs}, less as many whole seconds
     * as it is ahead of the wall clock. A broker clock that jumped ahead then cannot expire every
     * history window at once, and work that is already due does not wait.
     */
    long sweepTimeMs(long wallClockMs) {
        long leadMs = Math.max(0, timeMs - wallClockMs);
        return timeMs - Math.ceilDiv(leadMs, 1_000) * 1_000;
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

    /**
     * Returns the limits that keep what any object partition kept at its watermark. Thread-safe.
     */
    GarbageLimits limits() {
        return limits;
    }

    /** Returns whether every partition has opened under this count or a higher one. */
    boolean hasReached(int partitionCount) {
        return lowestCount >= partitionCount;
    }

    /** Stores a watermark, and returns whether it has changed the {@link #limits}. */
    boolean apply(ObjectWatermark watermark) {
        GarbageLimits before = limits;
        var row =
                new WatermarkRow(
                        watermark.partitionCount(), watermark.watermarkMs(), watermark.settings());
        // A watermark decreases after a confirmed backward jump. A lower one only delays deletion.
        if (!row.equals(tables.watermark(watermark.partition()))) {
            tables.putWatermark(watermark.partition(), row);
            load();
        }
        return !limits.equals(before);
    }

    private void load() {
        WatermarkRow first = tables.watermark(0);
        timeMs = first == null ? 0 : first.watermarkMs();
        highestMs = timeMs;
        FoldSettings merged = settingsOf(first);
        int count = first == null ? 0 : first.partitionCount();
        lowestCount = count;
        for (int partition = 1; partition < count; partition++) {
            WatermarkRow row = tables.watermark(partition);
            // In a growth, a partition's watermark covers its children until it has the new count.
            count = row == null ? count : Math.max(count, row.partitionCount());
            lowestCount = Math.min(lowestCount, row == null ? 0 : row.partitionCount());
            long upToMs = row == null ? 0 : row.watermarkMs();
            timeMs = Math.min(timeMs, upToMs);
            highestMs = Math.max(highestMs, upToMs);
            // Nothing is deleted while a watermark is missing.
            merged = row == null ? merged : merged.merge(settingsOf(row));
        }
        limits = merged.equals(initial.settings()) ? initial : GarbageLimits.of(merged);
    }

    private FoldSettings settingsOf(@Nullable WatermarkRow row) {
        return row == null || row.settings() == null ? initial.settings() : row.settings();
    }
}
