package io.cyxcloud.admin.status.core;

/**
 * Counts events over the last minute in five-second slots. Timestamps may arrive in any order, and
 * those older than the window are ignored. Not thread-safe.
 */
public final class RateWindow {
    private static final long SLOT_MS = 5_000;
    private static final int SLOTS = 12;

    private final long[] counts = new long[SLOTS];
    private final long[] slots = new long[SLOTS];

    private RateWindow() {}

    public static RateWindow oneMinute() {
        return new RateWindow();
    }

    /** Adds events at a time given in Unix ms. */
    public void add(long atMs, long count) {
        long slot = atMs / SLOT_MS;
        int at = (int) Math.floorMod(slot, (long) SLOTS);
        if (slots[at] < slot) {
            slots[at] = slot;
            counts[at] = 0;
        }
        if (slots[at] == slot) {
            counts[at] += count;
        }
    }

    /** Returns the count for the minute before {@code nowMs}, at five-second resolution. */
    public long sum(long nowMs) {
        long now = nowMs / SLOT_MS;
        long sum = 0;
        for (int i = 0; i < SLOTS; i++) {
            if (slots[i] > now - SLOTS) {
                sum += counts[i];
            }
        }
        return sum;
    }
}
