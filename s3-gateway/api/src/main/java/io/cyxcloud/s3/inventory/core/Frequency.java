package io.cyxcloud.s3.inventory.core;

/** How often an inventory report is generated. */
enum Frequency {
    DAILY("Daily", 0, 1),
    /** On Sundays. The first Sunday of the Unix epoch was 4 January 1970. */
    WEEKLY("Weekly", 3, 7);

    private static final long DAY_MS = 24 * 3_600_000L;

    private final String text;
    private final long firstMs;
    private final long periodMs;

    Frequency(String text, int firstDay, int days) {
        this.text = text;
        this.firstMs = firstDay * DAY_MS;
        this.periodMs = days * DAY_MS;
    }

    String text() {
        return text;
    }

    /** Returns the latest midnight (UTC) at which a report was due. Times are in Unix ms. */
    long latestDueMs(long nowMs) {
        return nowMs - Math.floorMod(nowMs - firstMs, periodMs);
    }
}
