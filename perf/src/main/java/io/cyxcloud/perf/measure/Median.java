package io.cyxcloud.perf.measure;

import java.util.Arrays;

/** The middle of some figures; of an even number of them, halfway between the two. */
public final class Median {
    private Median() {}

    /** Of at least one. */
    public static double of(double... figures) {
        double[] sorted = Arrays.stream(figures).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
