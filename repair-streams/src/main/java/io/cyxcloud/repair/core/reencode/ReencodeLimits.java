package io.cyxcloud.repair.core.reencode;

/**
 * The timing and budget of re-encoding.
 *
 * @param afterMs how long the members must have been unchanged and up before it starts
 * @param bytesPerHour the data to re-encode per hour, without parity; 0 turns re-encoding off
 * @param keepOldMs how long replaced shards are kept, so that the log's backup includes their
 *     replacement before they are gone
 */
public record ReencodeLimits(long afterMs, long bytesPerHour, long keepOldMs) {
    public static final ReencodeLimits DEFAULT =
            new ReencodeLimits(60_000, 4_000_000_000_000L, 900_000);

    private static final double HOUR_MS = 3_600_000;

    /** A higher rate is for idle disks, so it falls steeply under load, as rebalancing does. */
    private static final long LOADED_BYTES_PER_HOUR = 100_000_000_000L;

    public ReencodeLimits {
        if (afterMs < 0 || bytesPerHour < 0 || keepOldMs < 0) {
            throw new IllegalArgumentException("the limits of re-encoding must not be negative");
        }
    }

    /**
     * Returns the time that the budget allots to some bytes, in ms.
     *
     * @param fraction the part of the budget that foreground load leaves, above 0 and at most 1
     */
    public long allottedMs(long bytes, double fraction) {
        double loaded = Math.min(bytesPerHour, LOADED_BYTES_PER_HOUR) * fraction;
        return Math.round(bytes * HOUR_MS / Math.max(loaded, bytesPerHour * Math.pow(fraction, 3)));
    }
}
