package io.cyxcloud.ingest.warmup;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Runs exercises in turns until each is fast or the time is up. The first turn loads the classes of
 * all kernels before any is compiled, because loading a subclass discards compiled code. Not
 * thread-safe.
 */
final class Drill {
    /** Ends the warm-up on a CPU that never reaches the required speeds. */
    static final long DURATION_NS_MAX = 20_000_000_000L;

    private static final long TURN_NS = 3_000_000;

    /** Waits between rounds, leaving the CPU to the compilers. */
    interface Pause {
        void await() throws InterruptedException;
    }

    private static final class Progress {
        private final Exercise exercise;
        private int callCount;

        Progress(Exercise exercise) {
            this.exercise = exercise;
        }
    }

    private final LongSupplier clockNs;
    private final Pause pause;

    Drill(LongSupplier clockNs, Pause pause) {
        this.clockNs = clockNs;
        this.pause = pause;
    }

    /** Returns the names of the exercises that are still slow at the end. */
    List<String> run(List<Exercise> exercises) throws InterruptedException {
        List<Progress> slow = new ArrayList<>(exercises.stream().map(Progress::new).toList());
        long startNs = clockNs.getAsLong();
        slow.removeIf(this::takeTurn);
        while (!slow.isEmpty() && clockNs.getAsLong() - startNs < DURATION_NS_MAX) {
            pause.await();
            slow.removeIf(this::takeTurn);
        }
        return slow.stream().map(progress -> progress.exercise.name()).toList();
    }

    /** Returns whether a call was fast. Other load can slow a call down, but not speed it up. */
    private boolean takeTurn(Progress progress) {
        long startNs = clockNs.getAsLong();
        long beforeNs = startNs;
        while (beforeNs - startNs < TURN_NS) {
            long bytes = progress.exercise.step().applyAsInt(progress.callCount++);
            long afterNs = clockNs.getAsLong();
            if (bytes * 1000 >= (afterNs - beforeNs) * progress.exercise.megabytesPerSecondMin()) {
                return true;
            }
            beforeNs = afterNs;
        }
        return false;
    }
}
