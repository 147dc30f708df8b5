package io.cyxcloud.jobs.engine;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Notifies the worker of this process of a new or changed job. Other workers find it at their next
 * poll. Thread-safe.
 */
public final class JobSignal implements AutoCloseable {
    private final Semaphore raised = new Semaphore(0);

    /** Ends the current wait, or else the next one. */
    public void raise() {
        if (raised.availablePermits() == 0) {
            raised.release();
        }
    }

    /** Waits for the signal, at most for the timeout, and returns whether it was raised. */
    public boolean await(Duration timeout) throws InterruptedException {
        return raised.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {}
}
