package io.cyxcloud.events.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares one Kafka client among the lookups of a burst, such as the opening of tasks. It closes the
 * client after a failure or a second without use. Thread-safe, but calls may overlap, so callers
 * must serialize their use of a client that is not.
 *
 * <p>Bursts follow failovers. An older client would first wait for a timeout on its connection to
 * the lost broker, and a new client for each lookup would try that broker many times.
 */
public final class BurstClient<C> {
    private static final Duration IDLE_MAX = Duration.ofSeconds(1);

    /** Work that uses the client, and must not retain it. */
    public interface Call<C, R, E extends Exception> {
        R apply(C client) throws E;
    }

    /** Its counters are guarded by the enclosing instance. */
    private final class Opened {
        private final C client = open.get();
        private int userCount;
        private long callCount;
    }

    private final Supplier<C> open;
    private final Consumer<C> close;
    private final Executor whenIdle;
    private @Nullable Opened current; // guarded by this

    /**
     * Opens nothing before the first call.
     *
     * @param close called once for each client, when no call uses it, on any thread
     */
    public BurstClient(Supplier<C> open, Consumer<C> close) {
        this(
                open,
                close,
                CompletableFuture.delayedExecutor(
                        IDLE_MAX.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread));
    }

    BurstClient(Supplier<C> open, Consumer<C> close, Executor whenIdle) {
        this.open = open;
        this.close = close;
        this.whenIdle = whenIdle;
    }

    /** Runs a call with the current client, or with a new one. */
    public <R, E extends Exception> R use(Call<C, R, E> call) throws E {
        Opened opened = acquire();
        boolean failed = true;
        try {
            R result = call.apply(opened.client);
            failed = false;
            return result;
        } finally {
            release(opened, failed);
        }
    }

    private synchronized Opened acquire() {
        if (current == null) {
            current = new Opened();
        }
        current.userCount++;
        current.callCount++;
        return current;
    }

    private synchronized void release(Opened opened, boolean failed) {
        if (failed && opened.equals(current)) {
            current = null;
        }
        if (--opened.userCount == 0) {
            long callCount = opened.callCount;
            whenIdle.execute(() -> {
                if (retire(opened, callCount)) {
                    close.accept(opened.client);
                }
            });
        }
    }

    private synchronized boolean retire(Opened opened, long callCount) {
        if (opened.callCount != callCount) {
            return false;
        }
        if (opened.equals(current)) {
            current = null;
        }
        return true;
    }
}
