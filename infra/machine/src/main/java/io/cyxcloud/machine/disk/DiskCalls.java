package io.cyxcloud.machine.disk;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Runs file operations on other threads, because a failing device can block them for good. Platform
 * threads are used, since a blocked virtual thread would take its carrier with it. Thread-safe.
 */
final class DiskCalls implements AutoCloseable {
    /** Long enough for a disk to spin up. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long POLL_MS = 100;

    private final ExecutorService threads =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("disk-probe-", 1).factory());

    <T> Future<T> submit(Callable<T> call) {
        return threads.submit(call);
    }

    <T> T call(Callable<T> call) throws IOException {
        return await(submit(call));
    }

    /** Returns a call's result, or throws its exception or one for a timeout. */
    static <T> T await(Future<T> result) throws IOException {
        return await(result, () -> true);
    }

    /** Like {@link #await(Future)}, but also gives up once the disk is out of service. */
    static <T> T await(Future<T> result, BooleanSupplier isInService) throws IOException {
        try {
            for (long waitedMs = 0; waitedMs < TIMEOUT.toMillis(); waitedMs += POLL_MS) {
                try {
                    return result.get(POLL_MS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    if (!isInService.getAsBoolean()) {
                        throw new IOException("it is out of service", e);
                    }
                }
            }
            throw new IOException("no response within " + TIMEOUT.toSeconds() + " s");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());

        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Returns the result of a call that cannot fail, or empty if it is taking long. */
    static <T> Optional<T> poll(Future<T> result, Duration patience) throws InterruptedException {
        try {
            return Optional.of(result.get(patience.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    /** Returns whether a write failed for lack of space. Java does not expose the error number. */
    static boolean isFull(IOException e) {
        String message = String.valueOf(e.getMessage());
        return message.contains("No space left") || message.contains("quota exceeded");
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
