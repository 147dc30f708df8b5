package io.cyxcloud.shardstore.engine.api;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A latency histogram that resets each time it is read. It has four buckets per power of two from 1
 * us to 17 minutes, so a quantile is at most a fifth too high. Thread-safe.
 */
public final class LatencyWindow {
    /**
     * The statistics of one window.
     *
     * @param p99Us the 99th percentile in microseconds, or 0 without samples
     */
    public record Snapshot(long count, long p99Us) {}

    private static final int STEPS = 4;
    private static final int POWERS = 30;
    public static final int BUCKET_COUNT = STEPS * POWERS;
    private static final double P99 = 0.99;
    private static final int NANOS_PER_MICRO = 1000;

    private final AtomicLongArray counts = new AtomicLongArray(BUCKET_COUNT);

    public void record(long nanos) {
        counts.incrementAndGet(bucket(Math.max(1, nanos / NANOS_PER_MICRO)));
    }

    /**
     * Returns the 99th percentile in microseconds, or 0 without samples, and starts a new window.
     */
    public long takeP99Us() {
        return take().p99Us();
    }

    /** Returns the current window and starts a new one. */
    public Snapshot take() {
        long[] taken = takeCounts();
        return new Snapshot(Arrays.stream(taken).sum(), quantileUs(taken, P99));
    }

    /** Returns the count of each bucket and starts a new window. Counts of windows can be added. */
    public long[] takeCounts() {
        long[] taken = new long[BUCKET_COUNT];
        Arrays.setAll(taken, i -> counts.getAndSet(i, 0));
        return taken;
    }

    /** Returns a quantile of {@link #takeCounts} in microseconds, or 0 without samples. */
    public static long quantileUs(long[] counts, double quantile) {
        long rank = (long) Math.ceil(Arrays.stream(counts).sum() * quantile);
        long seen = 0;
        for (int i = 0; i < counts.length; i++) {
            seen += counts[i];
            if (rank > 0 && seen >= rank) {
                return upperUs(i);
            }
        }
        return 0;
    }

    private int bucket(long us) {
        int power = Long.SIZE - 1 - Long.numberOfLeadingZeros(us);
        long low = 1L << power;
        int step = (int) ((us - low) * STEPS / low);
        return Math.min(power * STEPS + step, counts.length() - 1);
    }

    private static long upperUs(int bucket) {
        long low = 1L << (bucket / STEPS);
        return low + low * (bucket % STEPS + 1) / STEPS;
    }
}
