package io.cyxcloud.perf.kernel;

/**
 * The warm-up and measurement durations for each kernel.
 *
 * @param warmupCpuMs the warm-up duration, in thread CPU time
 * @param forks 1 to measure in a separate JVM, or 0 to measure in this one (tests only)
 */
record KernelPlan(int warmupCpuMs, int iterations, int iterationMs, int forks) {
    /** The default plan. Compiling the largest vector kernel takes up to a second. */
    static final KernelPlan SHORT = new KernelPlan(2000, 15, 100, 1);

    /** A faster plan whose results may be off by 5 to 10%. */
    static final KernelPlan QUICK = new KernelPlan(1000, 5, 50, 1);

    KernelPlan {
        if (warmupCpuMs < 1 || iterations < 1 || iterationMs < 1) {
            throw new IllegalArgumentException("durations and iterations must be positive");
        }
        if (forks < 0 || forks > 1) {
            throw new IllegalArgumentException("forks must be 0 or 1: " + forks);
        }
    }
}
