package io.cyxcloud.server.metrics;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the liveness of this process and the readiness of its roles. Checks run on demand, and
 * concurrent callers share one run of each check. Thread-safe.
 */
public final class HealthChecks {
    /** A role whose check takes longer than this is not ready. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    private static final class Check {
        private final Supplier<Optional<String>> problem;
        private @Nullable CompletableFuture<Optional<String>> pending;

        Check(Supplier<Optional<String>> problem) {
            this.problem = problem;
        }

        synchronized CompletableFuture<Optional<String>> run() {
            if (pending == null || pending.isDone()) {
                pending = CompletableFuture.supplyAsync(problem, Thread::startVirtualThread);
            }
            return pending;
        }
    }

    private final ConcurrentMap<String, Check> checks = new ConcurrentHashMap<>();
    private volatile @Nullable String failure;

    /**
     * Declares a role that has yet to start. The process is not ready until the role registers its
     * check.
     */
    public void expect(String role) {
        checks.put(role, new Check(() -> Optional.of("has not started")));
    }

    /**
     * Registers the readiness check of a running role.
     *
     * @param problem returns why the role is not ready, or empty if it is ready; may block
     * @return a handle to close when the role begins to stop
     */
    public AutoCloseable register(String role, Supplier<Optional<String>> problem) {
        checks.put(role, new Check(problem));
        return () -> checks.put(role, new Check(() -> Optional.of("has stopped")));
    }

    /** Removes a role that the process no longer needs. */
    public void remove(String role) {
        checks.remove(role);
    }

    /** Returns why a role is not ready. Blocks for up to two seconds. */
    public Optional<String> problem(String role) {
        Check check = checks.get(role);
        return check == null
                ? Optional.of("has not started")
                : awaitResult(check.run(), System.nanoTime() + CHECK_TIMEOUT.toNanos());
    }

    /** Runs a role's check on this thread, without a timeout. For checks that do not block. */
    public Optional<String> problemNow(String role) {
        return Optional.ofNullable(checks.get(role)).flatMap(check -> check.problem.get());
    }

    /** Marks the process as failed in a way that only a restart can fix. */
    public void fail(String reason) {
        failure = reason;
    }

    /** Returns whether the process can continue without a restart. */
    public boolean isAlive() {
        return failure == null;
    }

    /** Returns whether a role has started and is ready. Blocks for up to two seconds. */
    public boolean isReady(String role) {
        return problem(role).isEmpty();
    }

    /** Returns why the process needs a restart, if it does. */
    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Returns the reason for each role that is not ready. An empty map means that the process is
     * ready.
     */
    Map<String, String> problems() {
        if (checks.isEmpty()) { // The port opens before the first role is declared.
            return Map.of("process", "has not started");
        }
        Map<String, CompletableFuture<Optional<String>>> pending = new TreeMap<>();
        checks.forEach((role, check) -> pending.put(role, check.run()));
        long deadlineNs = System.nanoTime() + CHECK_TIMEOUT.toNanos();
        Map<String, String> problems = new TreeMap<>();
        pending.forEach((role, result) ->
                awaitResult(result, deadlineNs).ifPresent(reason -> problems.put(role, reason)));
        return problems;
    }

    private static Optional<String> awaitResult(
            CompletableFuture<Optional<String>> pending, long deadlineNs) {
        return pending.copy()
                .completeOnTimeout(
                        Optional.of("did not respond within " + CHECK_TIMEOUT.toSeconds() + " s"),
                        Math.max(0, deadlineNs - System.nanoTime()),
                        TimeUnit.NANOSECONDS)
                .exceptionally(e -> Optional.of(String.valueOf(e.getMessage())))
                .join();
    }
}
