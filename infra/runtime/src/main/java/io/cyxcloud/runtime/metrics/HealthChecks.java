package io.cyxcloud.runtime.metrics;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the liveness of this process and the readiness of its roles. Checks run on demand, and
 * concurrent callers share one run of each check. Thread-safe.
 */
public final class HealthChecks {
    /** A server's check that fails while it is excluded or cut off. It does not block. */
    public static final String NETWORK = "network";

    /** A server's check that fails until it has taken its work back. It does not block. */
    public static final String REJOIN = "rejoin";

    /**
     * A server's check that fails until its console runs and its setup is applied. It does not
     * block.
     */
    public static final String SETUP = "setup";

    /** A role whose check takes longer than this is not ready. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    /** A check that may block. Concurrent callers share one run. Thread-safe. */
    public static final class Check {
        private final Supplier<Optional<String>> problem;
        private @Nullable CompletableFuture<Optional<String>> pending;

        public Check(Supplier<Optional<String>> problem) {
            this.problem = problem;
        }

        /** Returns the problem, if any, within two seconds. Does not block, and never fails. */
        public synchronized CompletableFuture<Optional<String>> run() {
            if (pending == null || pending.isDone()) {
                pending = CompletableFuture.supplyAsync(problem, Thread::startVirtualThread);
            }
            return pending.copy()
                    .completeOnTimeout(
                            Optional.of(
                                    "did not respond within " + CHECK_TIMEOUT.toSeconds() + " s"),
                            CHECK_TIMEOUT.toMillis(),
                            TimeUnit.MILLISECONDS)
                    .exceptionally(e -> Optional.of(String.valueOf(e.getMessage())));
        }
    }

    private final ConcurrentMap<String, Check> checks = new ConcurrentHashMap<>();
    private final Set<String> warnings = new ConcurrentSkipListSet<>();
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
        return check(role).join();
    }

    /** Runs a role's check, as {@link Check#run} does. */
    public CompletableFuture<Optional<String>> check(String role) {
        Check check = checks.get(role);
        return check == null
                ? CompletableFuture.completedFuture(Optional.of("has not started"))
                : check.run();
    }

    /** Runs a role's check on this thread, without a timeout. For checks that do not block. */
    public Optional<String> problemNow(String role) {
        return Optional.ofNullable(checks.get(role)).flatMap(check -> check.problem.get());
    }

    /** Marks the process as failed in a way that only a restart can fix. */
    public void fail(String reason) {
        failure = reason;
    }

    /** Records or withdraws a fault that leaves the process alive and ready. */
    public void setWarning(String fault, boolean isPresent) {
        var _ = isPresent ? warnings.add(fault) : warnings.remove(fault);
    }

    /** Returns the recorded faults, sorted. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns whether the process can continue without a restart. */
    public boolean isAlive() {
        return failure == null;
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
        Map<String, String> problems = new TreeMap<>();
        pending.forEach(
                (role, result) -> result.join().ifPresent(reason -> problems.put(role, reason)));
        return Collections.unmodifiableMap(problems);
    }
}
