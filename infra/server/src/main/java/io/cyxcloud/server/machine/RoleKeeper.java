package io.cyxcloud.server.machine;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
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

    /** A run that was left behind holds its files and ports until its Kafka calls time out. */
    private static final Duration PREDECESSOR_TIMEOUT = Duration.ofMinutes(3);

    /**
     * How hard a keeper tries.
     *
     * @param attemptsMax the number of failed starts after which it gives up
     * @param stopTimeout how long it waits for the role to stop before it goes on
     */
    record Policy(int attemptsMax, Duration retryDelay, Duration stopTimeout) {
        /**
         * For disks that fail. The delay lets a failure be detected, which changes what is wanted,
         * and a role on a failed disk may never finish stopping.
         */
        static final Policy UNATTENDED =
                new Policy(3, Duration.ofSeconds(2), Duration.ofSeconds(10));
    }

    /**
     * One way of running the role.
     *
     * @param key the role is restarted when this changes
     * @param start starts the role; it is interrupted when something else is wanted
     * @param onFailure receives the last exception when starting has failed repeatedly
     */
    record Wanted(Object key, Callable<AutoCloseable> start, Consumer<Exception> onFailure) {}

    private final String name;
    private final Policy policy;
    private @Nullable Wanted wanted;
    private long generation;
    private @Nullable Thread thread;
    private boolean isStarting;
    private boolean isRunning;
    private volatile long retryUntilNs = System.nanoTime();

    /** Belongs to the thread, of which there is at most one at a time. */
    private @Nullable AutoCloseable role;

    RoleKeeper(String name, Policy policy) {
        this.name = name;
        this.policy = policy;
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

    /** Does not give up on a start while an earlier run may linger, whatever the policy's limit. */
    void outwaitPredecessor() {
        retryUntilNs = System.nanoTime() + PREDECESSOR_TIMEOUT.toNanos();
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
                    Thread.sleep(policy.retryDelay());
                }
                role = call(target.start());
                return null;
            } catch (Exception e) {
                if ((attempt >= policy.attemptsMax() && System.nanoTime() - retryUntilNs >= 0)
                        || !isCurrent(current)) {
                    return e;
                }
                LOG.warn("failed to start {}, retrying: {}", name, e.toString());
            }
        }
    }

    /** Starts the role on another thread, which is abandoned if its disk ignores an interrupt. */
    private AutoCloseable call(Callable<AutoCloseable> start) throws Exception {
        CompletableFuture<AutoCloseable> started = new CompletableFuture<>();
        Thread starter =
                Thread.ofPlatform()
                        .daemon()
                        .name("start-" + name)
                        .start(() -> {
                            try {
                                started.complete(start.call());
                            } catch (Exception
                                    | Error e) { // such as a native library that cannot load
                                started.completeExceptionally(e);
                            }
                        });
        try {
            return started.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } catch (InterruptedException e) {
            starter.interrupt();
            var stopped =
                    started.thenAcceptAsync(
                            this::close, Thread.ofPlatform().daemon().name("stop-" + name)::start);
            var _ =
                    stopped.copy()
                            .orTimeout(policy.stopTimeout().toMillis(), TimeUnit.MILLISECONDS)
                            .exceptionally(_ -> null)
                            .join();
            if (!stopped.isDone()) {
                outwaitPredecessor();
            }
            throw e;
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
                Thread.ofPlatform().daemon().name("stop-" + name).start(() -> close(stopping));
        try {
            if (!closer.join(policy.stopTimeout())) {
                LOG.warn("{} did not stop within {} s", name, policy.stopTimeout().toSeconds());
                outwaitPredecessor();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void close(AutoCloseable stopping) {
        try {
            stopping.close();
        } catch (Exception e) {
            LOG.warn("failed to stop {}", name, e);
        }
    }
}
