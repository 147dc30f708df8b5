package io.cyxcloud.jobs.packing;

import io.cyxcloud.events.thread.ParallelKeys;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/** Bounds the copies of a worker's transitions, and lets them yield to requests. Thread-safe. */
final class TransitionSlots {
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final int count;
    private final Semaphore free;

    /** The fraction of its speed that requests leave to background work. */
    private final DoubleSupplier throttle;

    TransitionSlots(int count, DoubleSupplier throttle) {
        this.count = count;
        this.free = new Semaphore(count, true);
        this.throttle = throttle;
    }

    /** Runs copies in parallel. Each takes more slots while requests are slow. */
    <T> void forEach(Collection<T> items, ParallelKeys.Step<T> copy) throws IOException {
        ParallelKeys.drain(
                items,
                count,
                item -> {
                    int taken = Math.clamp(Math.round(1 / throttle.getAsDouble()), 1, count);
                    ParallelKeys.acquire(free, taken);
                    try {
                        copy.run(item);
                    } finally {
                        free.release(taken);
                    }
                });
    }

    /** Leaves up to half of the time to client requests. */
    static long pauseNanos(long workedNanos, double fraction) {
        return Math.min(Math.round(workedNanos * Math.min(1, 1 / fraction - 1)), PAUSE_NANOS_MAX);
    }

    /** Pauses after work that began at a {@link System#nanoTime}. */
    void pause(long beganNanos) throws InterruptedIOException {
        try {
            TimeUnit.NANOSECONDS.sleep(
                    pauseNanos(System.nanoTime() - beganNanos, throttle.getAsDouble()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted between transitions");
        }
    }
}
