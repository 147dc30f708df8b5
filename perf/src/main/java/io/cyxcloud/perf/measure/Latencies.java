package io.cyxcloud.perf.measure;

import org.HdrHistogram.Histogram;

/** The precision with which all benchmarks record latencies. */
public final class Latencies {
    /** An error below 1%, in about 30 KiB. Each of a benchmark's workers has its own histograms. */
    private static final int SIGNIFICANT_DIGITS = 2;

    private Latencies() {}

    /** Returns an empty, self-resizing histogram for nanoseconds. It is not thread-safe. */
    public static Histogram histogram() {
        return new Histogram(SIGNIFICANT_DIGITS);
    }
}
