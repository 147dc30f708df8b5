package io.cyxcloud.perf.measure;

import io.cyxcloud.events.thread.BlockingTask;
import java.io.IOException;

/** Measures wall-clock time. */
public final class Stopwatch {
    private Stopwatch() {}

    public static double seconds(BlockingTask work) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        work.run();
        return (System.nanoTime() - startNs) / 1e9;
    }
}
