package io.cyxcloud.shardstore.kafka;

/**
 * Aligns periodic appends across the nodes of a process. They share one producer, so records that
 * are appended at the same moment travel in one request, which the broker syncs once.
 */
final class SharedTicks {
    private SharedTicks() {}

    /** Returns the time until the next multiple of the period: above 0 and at most the period. */
    static long nanosUntilNext(long periodNanos) {
        return periodNanos - Math.floorMod(System.nanoTime(), periodNanos);
    }
}
