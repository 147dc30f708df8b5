package io.cyxcloud.infra.metrics;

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
 * Tracks the liveness of this process and the readiness of its roles. Checks run on demand, and concurrent callers share one run of each check. Thread-safe.
 */
public final class Vitals {
    /**
 * A role whose check takes longer than this is not ready.
 */
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    private static final class Check {
        private final Supplier<Optional<String>> complaint;
        private @Nullable CompletableFuture<Optional<String>> asked;

        Check(Supplier<Optional<String>> complaint) {
            this.complaint = complaint;
        }

        synchronized CompletableFuture<Optional<String>> ask() {
            if (asked == null || asked.isDone()) {
                asked = CompletableFuture.supplyAsync(complaint, Thread::startVirtualThread);
            }
            return asked;
        }
    }

    private final ConcurrentMap<String, Check> checks = new ConcurrentHashMap<>();
    private volatile @Nullable String failure;

    /**
 * Declares a role that has yet to start. The process is not ready until the role registers its check.
 */
    public void expect(String role) {
        checks.put(role, new Check(() -> Optional.of("has not started")));
    }

    /**
 * Registers the readiness check of a running role.
 * @param complaint returns why the role is not ready, or empty if it is ready; may block
 * @return a handle to close when the role begins to stop
 */
    public AutoCloseable watch(String role, Supplier<Optional<String>> complaint) {
        checks.put(role, new Check(complaint));
        return () -> checks.put(role, new Check(() -> Optional.of("has stopped")));
    }

    /**
 * Marks the process as failed in a way that only a restart can fix.
 */
    public void fail(String why) {
        failure = why;
    }

    /**
 * Returns why the process needs a restart, if it does.
 */
    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /**
 * Returns the reason for each role that is not ready. An empty map means that the process is ready.
 */
    Map<String, String> complaints() {
        if (checks.isEmpty()) { // The port opens before the first role is declared.
            return Map.of("process", "has not started");
        }
        Map<String, CompletableFuture<Optional<String>>> asked = new TreeMap<>();
        checks.forEach((role, check) -> asked.put(role, check.ask()));
        long endNs = System.nanoTime() + ANSWER_MAX.toNanos();
        Map<String, String> complaints = new TreeMap<>();
        asked.forEach((role, answer) ->
                answer(answer, endNs).ifPresent(why -> complaints.put(role, why)));
        return complaints;
    }

    private static Optional<String> answer(CompletableFuture<Optional<String>> asked, long endNs) {
        return asked.copy()
                .completeOnTimeout(
                        Optional.of("did not respond within " + ANSWER_MAX.toSeconds() + " s"),
                        Math.max(0, endNs - System.nanoTime()),
                        TimeUnit.NANOSECONDS)
                .exceptionally(e -> Optional.of(String.valueOf(e.getMessage())))
                .join();
    }
}
