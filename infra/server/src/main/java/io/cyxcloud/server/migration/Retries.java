package io.cyxcloud.server.migration;

import io.cyxcloud.server.s3client.http.RejectedRequestException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.function.Predicate;

/** Repeats the idempotent steps of a migration after transient failures. */
final class Retries {
    private static final int ATTEMPTS_MAX = 4;
    private static final Duration FIRST_DELAY = Duration.ofMillis(500);

    interface Step<T> {
        T run(boolean isRetry) throws IOException;
    }

    private Retries() {}

    static <T> T of(Step<T> step) throws IOException {
        return of(step, Retries::isTransient);
    }

    /** Also repeats a step that lost a race with another import of its key. */
    static <T> T ofImport(Step<T> step) throws IOException {
        return of(
                step,
                e ->
                        isTransient(e)
                                || (e instanceof RejectedRequestException rejected
                                        && rejected.status() == 412));
    }

    private static <T> T of(Step<T> step, Predicate<IOException> isRepeated) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return step.run(attempt > 1);
            } catch (IOException e) {
                if (attempt == ATTEMPTS_MAX || !isRepeated.test(e)) {
                    throw e;
                }
                pause(FIRST_DELAY.multipliedBy(1L << (attempt - 1)));
            }
        }
    }

    static boolean isTransient(IOException failure) {
        return failure instanceof RejectedRequestException rejected
                ? rejected.isTransient()
                : !(failure instanceof ProtocolException);
    }

    static void pause(Duration delay) throws InterruptedIOException {
        try {
            Thread.sleep(delay);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }
}
