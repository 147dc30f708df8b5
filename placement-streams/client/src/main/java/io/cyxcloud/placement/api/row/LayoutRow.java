package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.value.Bytes;

/**
 * The keys that an object partition owns. The count of partition 0 is the cluster's.
 *
 * @param count the partition count under which it owns keys; 0 until a child has all its rows
 * @param targetCount the count after the current growth, or else {@code count}
 * @param generation identifies the copy that it takes part in; rises with each attempt, and never
 *     falls
 * @param cursor the last key of the parent's store that was adopted or pruned; empty for none
 * @param offsetBase added to command offsets wherever they must rise for a key across a growth
 * @param rowCount the rows that a child has adopted, or a parent has pruned; only shows progress
 */
public record LayoutRow(
        GrowthPhase phase,
        int count,
        int targetCount,
        long generation,
        Bytes cursor,
        long offsetBase,
        long rowCount) {
    /** Creates the layout at the start of a phase. */
    public LayoutRow(
            GrowthPhase phase,
            int count,
            int targetCount,
            long generation,
            Bytes cursor,
            long offsetBase) {
        this(phase, count, targetCount, generation, cursor, offsetBase, 0);
    }

    public LayoutRow withRowCount(long rows) {
        return new LayoutRow(phase, count, targetCount, generation, cursor, offsetBase, rows);
    }

    /** Returns the layout of a partition that has stored none. */
    public static LayoutRow initial(int partition, int initialCount) {
        return partition < initialCount
                ? new LayoutRow(GrowthPhase.STABLE, initialCount, initialCount, 0, Bytes.EMPTY, 0)
                : new LayoutRow(GrowthPhase.CLEARING, 0, 0, 0, Bytes.EMPTY, 0);
    }

    /** Returns whether it takes part in a copy that it can still leave. */
    public boolean canAbandon() {
        return switch (phase) {
            case COPYING, SEALED, ADOPTING -> true;
            case SWITCHED -> cursor.size() > 0; // Only a child has one.
            case STABLE, CLEARING, PRUNING -> false;
        };
    }
}
