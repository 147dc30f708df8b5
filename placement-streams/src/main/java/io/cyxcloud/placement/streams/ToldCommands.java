package io.cyxcloud.placement.streams;

import java.util.function.LongSupplier;

/**
 * Tracks the commands whose events were already in the log when a task's store was created. Those commands are folded again, but their events are not emitted a second time. Confined to the task's thread.
 */
final class ToldCommands {
    private final Rows rows;
    private final LongSupplier lastTold;
    private boolean known;
    private long upTo;

    /**
 * Creates a tracker.
 * @param lastTold queried once in the life of a store, at its first command
 */
    ToldCommands(Rows rows, LongSupplier lastTold) {
        this.rows = rows;
        this.lastTold = lastTold;
    }

    /**
 * Returns whether the command's events are already in the log. Call it before the command's rows are written.
 */
    boolean has(long offset) {
        if (!known) {
            if (rows.position(0) < 0) {
                long told = lastTold.getAsLong();
                if (told >= 0) {
                    rows.putTold(told);
                }
            }
            upTo = rows.told();
            known = true;
        }
        return offset <= upTo;
    }
}
