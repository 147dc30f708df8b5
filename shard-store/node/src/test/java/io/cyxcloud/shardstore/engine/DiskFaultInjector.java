package io.cyxcloud.shardstore.engine;

import java.io.IOException;

/**
 * Counts disk-modifying steps and injects a power cut or an I/O error at a chosen one. A power cut
 * can occur before or after the step takes effect.
 */
public final class DiskFaultInjector {
    private long steps;
    private long cutAt = Long.MAX_VALUE;
    private boolean cutAfter;
    private long failAt = Long.MAX_VALUE;
    private String failure = "";

    /** A disk-modifying step that is subject to fault injection. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    void schedulePowerCut(long inSteps, boolean after) {
        cutAt = steps + inSteps;
        cutAfter = after;
    }

    /** Fails the first write or sync that is at least {@code inSteps} steps from now. */
    void scheduleFailure(long inSteps, String message) {
        failAt = steps + inSteps;
        failure = message;
    }

    void reset() {
        cutAt = Long.MAX_VALUE;
        failAt = Long.MAX_VALUE;
    }

    long steps() {
        return steps;
    }

    void step(boolean mayFail, Step step) throws IOException {
        steps++;
        if (mayFail && steps >= failAt) {
            failAt = Long.MAX_VALUE;
            throw new IOException(failure);
        }
        if (steps == cutAt && !cutAfter) {
            throw new PowerCut();
        }
        step.run();
        if (steps == cutAt) {
            throw new PowerCut();
        }
    }
}
