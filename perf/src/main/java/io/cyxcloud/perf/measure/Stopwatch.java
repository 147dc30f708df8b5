package io.cyxcloud.perf.measure;

import java.io.IOException;

/** Measures wall-clock time. */
public final class Stopwatch {
    /** The work to measure. */
    public interface Work {
        void run() throws IOException, InterruptedException;
    }

    private Stopwatch() {}

    public static double seconds(Work work) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        work.run();
        return (System.nanoTime() - startNs) / 1e9;
    }
}
