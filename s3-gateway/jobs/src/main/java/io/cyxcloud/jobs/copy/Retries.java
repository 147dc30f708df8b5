package io.cyxcloud.jobs.copy;

import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.function.Predicate;

/** Repeats the idempotent steps of a copy after transient failures. */
public final class Retries {
    private static final int ATTEMPTS_MAX = 4;
    private static final Duration FIRST_DELAY = Duration.ofMillis(500);

    /** One attempt. */
    public interface Step<T> {
        T run(boolean isRetry) throws IOException;
    }

    private Retries() {}

    /** Blocks for up to four attempts, and throws the last failure. */
    public static <T> T of(Step<T> step) throws IOException {
        return of(step, Retries::isTransient);
    }

    /** Also repeats a step that lost a race with another import of its key. */
    public static <T> T ofImport(Step<T> step) throws IOException {
        return of(
                step,
                e ->
                        isTransient(e)
                                || (e instanceof RejectedRequestException rejected
                                        && rejected.status() == 412));
    }

    /** Repeats a step after the given failures only. */
    public static <T> T of(Step<T> step, Predicate<IOException> isRepeated) throws IOException {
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

    public static boolean isTransient(IOException failure) {
        return failure instanceof RejectedRequestException rejected
                ? rejected.isTransient()
                : !(failure instanceof ProtocolException || failure instanceof FileSystemException);
    }

    public static void pause(Duration delay) throws InterruptedIOException {
        try {
            Thread.sleep(delay);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }
}
