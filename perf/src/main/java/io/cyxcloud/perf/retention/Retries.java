package io.cyxcloud.perf.retention;

import io.cyxcloud.perf.s3.StoredObjects;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Repeats the steps of a long benchmark. The limit counts attempts and not time, so a process that
 * was paused or starved of CPU continues. Thread-safe.
 */
final class Retries {
    private static final Duration BACKOFF = Duration.ofSeconds(2);

    /** A step without a result. */
    interface Step {
        void run() throws Exception;
    }

    private final Consumer<String> report;

    /** Each of its failures is reported. Workers fail in hundreds, so theirs are sampled. */
    private final Thread owner = Thread.currentThread();

    private final AtomicLong failureCount = new AtomicLong();

    Retries(Consumer<String> report) {
        this.report = report;
    }

    /** Like {@link #call}. */
    void run(String action, int attemptsMax, Step step) throws IOException, InterruptedException {
        var _ =
                call(
                        action,
                        attemptsMax,
                        () -> {
                            step.run();
                            return true;
                        });
    }

    /**
     * Returns the result of the first attempt that succeeds.
     *
     * @throws IOException after the last attempt, or at once if an object is lost
     */
    <T> T call(String action, int attemptsMax, Callable<T> step)
            throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return step.call();
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                if (attempt == attemptsMax || StoredObjects.isDataLoss(e)) {
                    throw new IOException("cannot " + action + ": " + e.getMessage(), e);
                }
                long count = failureCount.incrementAndGet();
                if (Long.bitCount(count) == 1 || Thread.currentThread().equals(owner)) {
                    report.accept("retry " + count + ": cannot " + action + ": " + e.getMessage());
                }
            }
            Thread.sleep(BACKOFF);
        }
    }
}
