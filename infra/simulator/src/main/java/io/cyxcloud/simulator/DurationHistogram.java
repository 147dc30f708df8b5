package io.cyxcloud.simulator;

/**
 * A histogram of durations in ms, accurate to 3%. It has 32 buckets per power of two and keeps the
 * exact sum. Not thread-safe.
 */
final class DurationHistogram {
    private static final int PARTS_BITS = 5;
    private static final int PARTS = 1 << PARTS_BITS;

    private final long[] counts = new long[64 * PARTS];
    private long count;
    private double sumMs;

    void add(long ms) {
        long value = Math.max(0, ms);
        counts[bucket(value)]++;
        count++;
        sumMs += value;
    }

    void addAll(DurationHistogram others) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += others.counts[i];
        }
        count += others.count;
        sumMs += others.sumMs;
    }

    long count() {
        return count;
    }

    /** Returns the mean, or 0 if the histogram is empty. */
    double meanMs() {
        return count == 0 ? 0 : sumMs / count;
    }

    /** Returns the value at a quantile, or 0 if the histogram is empty. */
    long quantileMs(double quantile) {
        long rank = (long) Math.ceil(quantile * count);
        long seen = 0;
        for (int i = 0; i < counts.length; i++) {
            seen += counts[i];
            if (counts[i] > 0 && seen >= rank) {
                return lowest(i);
            }
        }
        return 0;
    }

    private static int bucket(long value) {
        if (value < PARTS) {
            return (int) value;
        }
        int shift = 63 - Long.numberOfLeadingZeros(value) - PARTS_BITS;
        return (shift + 1) * PARTS + (int) (value >>> shift) - PARTS;
    }

    private static long lowest(int bucket) {
        if (bucket < PARTS) {
            return bucket;
        }
        int shift = bucket / PARTS - 1;
        return (long) (PARTS + bucket % PARTS) << shift;
    }
}
