package io.cyxcloud.perf.measure;

import java.util.Arrays;

/** Computes medians. For an even count, the median is the mean of the two middle values. */
public final class Median {
    private Median() {}

    /** Returns the median of at least one value. */
    public static double of(double... values) {
        double[] sorted = Arrays.stream(values).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
