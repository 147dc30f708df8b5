package io.cyxcloud.machine.core;

/**
 * How long a disk's recent syncs took, to judge a disk that every write to the log waits for.
 * Immutable.
 *
 * @param sustainedMs the time that each of several consecutive syncs has taken at least
 * @param peakMs the time of the slowest recent sync
 */
public record SyncTimes(long sustainedMs, long peakMs) {
    /** A disk that is not slow. It makes no other disk look slow, but lets one stay so. */
    public static final SyncTimes UNKNOWN = new SyncTimes(0, Integer.MAX_VALUE);

    /**
     * A commit of the folds takes up to ten syncs, and its transaction is aborted after 5 s. So
     * requests fail from about twice this time.
     */
    public static final long SLOW_MS = 250;

    private static final int SLOW_FACTOR = 5;

    /** Compares with the other disk's peak, so that a load on all disks makes none of them slow. */
    public boolean isSlowBeside(SyncTimes other) {
        return isSlowBeside(other, SLOW_MS);
    }

    /** Does the same with another limit in the place of {@link #SLOW_MS}. */
    public boolean isSlowBeside(SyncTimes other, long limitMs) {
        return sustainedMs >= Math.max(limitMs, SLOW_FACTOR * other.peakMs);
    }

    /**
     * Judges a disk that the log has left. Its syncs take half the time because they no longer
     * queue, and a single slow sync of the other disk is no reason to return to it.
     */
    public boolean staysSlowBeside(SyncTimes other) {
        return 2 * sustainedMs >= Math.max(SLOW_MS, SLOW_FACTOR * other.sustainedMs);
    }
}
