package io.cyxcloud.placement.runtime;

import io.cyxcloud.placement.store.Rows;

import java.util.function.LongSupplier;

/**
 * Tracks the commands whose events were already in the log when a task's store was created. Those
 * commands are folded again, but their events are not emitted a second time. Confined to the task's
 * thread.
 */
public final class EmittedCommands {
    private final Rows rows;
    private final LongSupplier lastEmittedOffset;
    private boolean loaded;
    private long upTo;

    /**
     * Creates a tracker.
     *
     * @param lastEmittedOffset queried once in the life of a store, at its first command
     */
    public EmittedCommands(Rows rows, LongSupplier lastEmittedOffset) {
        this.rows = rows;
        this.lastEmittedOffset = lastEmittedOffset;
    }

    /**
     * Returns whether the command's events are already in the log. Call it before the command's
     * rows are written.
     */
    public boolean isAlreadyEmitted(long offset) {
        if (!loaded) {
            if (rows.position(0) < 0) {
                long emittedOffset = lastEmittedOffset.getAsLong();
                if (emittedOffset >= 0) {
                    rows.putEmittedUpTo(emittedOffset);
                }
            }
            upTo = rows.emittedUpTo();
            loaded = true;
        }
        return offset <= upTo;
    }
}
