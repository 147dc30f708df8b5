package io.cyxcloud.jobs.engine;

import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a step on a virtual thread until it is closed. Thread-safe. */
public final class PollLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PollLoop.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(3);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final BackgroundThread thread;

    /**
     * Starts the loop. The step returns the time until the next one, and must end on an interrupt.
     */
    public PollLoop(String name, Callable<Duration> step) {
        this.thread = new BackgroundThread(name);
        thread.startVirtual(() -> run(name, step));
    }

    private void run(String name, Callable<Duration> step) {
        for (Duration delay = Duration.ZERO; !thread.isStopping(); ) {
            try {
                Thread.sleep(delay);
                delay = step.call();
            } catch (Exception | Error e) {
                // Only close() ends the thread, because its death would go unnoticed.
                delay = RETRY_AFTER;
                if (!thread.isStopping() && !(e instanceof MetadataUnavailableException)) {
                    LOG.warn("{} failed; retrying", name, e);
                }
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt(STOP_TIMEOUT);
    }
}
