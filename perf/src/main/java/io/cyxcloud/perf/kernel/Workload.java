package io.cyxcloud.perf.kernel;

/** An operation that one benchmark thread runs repeatedly. */
@FunctionalInterface
public interface Workload {
    /**
     * Runs the operation once.
     *
     * @return a value that depends on the work, to prevent dead code elimination
     */
    Object run();

    /** Returns whether other threads take part, in which case process CPU time is measured. */
    default boolean usesOtherThreads() {
        return false;
    }
}
