package io.cyxcloud.server.background;

import io.cyxcloud.placement.api.MetadataUnavailableException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a step on a virtual thread until it is closed. Thread-safe. */
public final class PollLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PollLoop.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(3);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread;
    private volatile boolean closed;

    /**
     * Starts the loop. The step returns the time until the next one, and must end on an interrupt.
     */
    public PollLoop(String name, Supplier<Duration> step) {
        this.thread = Thread.ofVirtual().name(name).start(() -> run(name, step));
    }

    private void run(String name, Supplier<Duration> step) {
        while (!closed) {
            Duration delay = RETRY_AFTER;
            try {
                delay = step.get();
            } catch (RuntimeException e) {
                if (!closed && !(e instanceof MetadataUnavailableException)) {
                    LOG.warn("{} failed; retrying", name, e);
                }
            }
            try {
                if (!closed && wakeUps.tryAcquire(delay.toMillis(), TimeUnit.MILLISECONDS)) {
                    wakeUps.drainPermits();
                }
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Runs the next step without delay. */
    public void wake() {
        wakeUps.release();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            var _ = thread.join(STOP_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
