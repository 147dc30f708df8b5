package io.cyxcloud.server.machine.run;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one role running as it is wanted, on its own thread, so that a role which hangs on a failed
 * disk delays no other. Thread-safe.
 */
final class RoleKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(RoleKeeper.class);

    /** A role on a failed disk may never finish stopping. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /** Long enough for a failed disk to be detected, which changes what is wanted. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private static final int ATTEMPTS_MAX = 3;

    /**
     * One way of running the role.
     *
     * @param key the role is restarted when this changes
     * @param start starts the role; it is interrupted when something else is wanted
     * @param onFailure receives the last exception when starting has failed repeatedly
     */
    record Wanted(Object key, Callable<AutoCloseable> start, Consumer<Exception> onFailure) {}

    private final String name;
    private final Duration retryDelay;
    private @Nullable Wanted wanted;
    private long generation;
    private @Nullable Thread thread;
    private boolean isStarting;
    private boolean isRunning;

    /** Belongs to the thread, of which there is at most one at a time. */
    private @Nullable AutoCloseable role;

    RoleKeeper(String name) {
        this(name, RETRY_DELAY);
    }

    RoleKeeper(String name, Duration retryDelay) {
        this.name = name;
        this.retryDelay = retryDelay;
    }

    /** Starts, restarts or, given null, stops the role. Does not wait. */
    synchronized void want(@Nullable Wanted next) {
        if (Objects.equals(
                wanted == null ? null : wanted.key(), next == null ? null : next.key())) {
            return;
        }
        wanted = next;
        generation++;
        isRunning = false;
        if (thread == null) {
            thread = Thread.ofPlatform().daemon().name("keep-" + name).start(this::converge);
        } else if (isStarting) {
            thread.interrupt();
        }
    }

    /** Returns whether the role has started as it is wanted now. */
    synchronized boolean isRunning() {
        return isRunning;
    }

    /** Waits for a bounded time until the role has started, failed or stopped. */
    void awaitSettled(Duration timeout) {
        Thread working;
        synchronized (this) {
            working = thread;
        }
        try {
            if (working != null) {
                var _ = working.join(timeout);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void converge() {
        while (true) {
            stopRole();
            long current;
            Wanted target;
            synchronized (this) {
                current = generation;
                target = wanted;
                isStarting = target != null;
            }
            Exception failure = target == null ? null : startRole(target, current);
            boolean isCurrent;
            synchronized (this) {
                isStarting = false;
                var _ = Thread.interrupted();
                isCurrent = generation == current;
                if (isCurrent) {
                    isRunning = role != null;
                    thread = null;
                }
            }
            if (isCurrent) {
                if (target != null && failure != null) {
                    target.onFailure().accept(failure);
                }
                return;
            }
        }
    }

    private @Nullable Exception startRole(Wanted target, long current) {
        for (int attempt = 1; ; attempt++) {
            try {
                if (attempt > 1) {
                    Thread.sleep(retryDelay);
                }
                role = target.start().call();
                return null;
            } catch (Exception e) {
                if (attempt == ATTEMPTS_MAX || !isCurrent(current)) {
                    return e;
                }
                LOG.warn("failed to start {}, retrying: {}", name, e.toString());
            } catch (Error e) {
                return new ExecutionException(e); // such as a native library that cannot load
            }
        }
    }

    private synchronized boolean isCurrent(long current) {
        return generation == current;
    }

    private void stopRole() {
        AutoCloseable stopping = role;
        role = null;
        if (stopping == null) {
            return;
        }
        Thread closer =
                Thread.ofPlatform()
                        .daemon()
                        .name("stop-" + name)
                        .start(() -> LocalRoles.close(stopping));
        try {
            if (!closer.join(STOP_TIMEOUT)) {
                LOG.warn("{} did not stop within {} s", name, STOP_TIMEOUT.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
