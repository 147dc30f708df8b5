package io.cyxcloud.placement.client.routing;

import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.OutOfHistoryException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** The time by which a call must end, in {@link System#nanoTime} units. */
public record Deadline(long atNs) {
    public static Deadline in(Duration duration) {
        return new Deadline(System.nanoTime() + duration.toNanos());
    }

    /**
     * Returns the remaining time, at least 1 ms. Throws {@link MetadataUnavailableException} if the
     * deadline has expired.
     */
    Duration remaining() {
        long remainingNs = atNs - System.nanoTime();
        if (remainingNs <= 0) {
            throw new MetadataUnavailableException("metadata did not respond in time");
        }
        return Duration.ofNanos(Math.max(remainingNs, 1_000_000));
    }

    boolean isExpired() {
        return System.nanoTime() - atNs >= 0;
    }

    Deadline extendedBy(Duration by) {
        return new Deadline(atNs + by.toNanos());
    }

    /** Sleeps, but not past the deadline. */
    public void sleep(Duration duration) {
        Duration remaining = remaining();
        try {
            Thread.sleep(duration.compareTo(remaining) < 0 ? duration : remaining);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MetadataUnavailableException("interrupted", e);
        }
    }

    /**
     * Returns the future's value. Failures and timeouts become {@link
     * MetadataUnavailableException}, except that {@link OutOfHistoryException} is rethrown.
     */
    public <T> T await(CompletableFuture<T> future) {
        try {
            return CoarseTimeouts.await(future, remaining().toNanos());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof MetadataUnavailableException unavailable) {
                throw unavailable;
            }
            if (e.getCause() instanceof OutOfHistoryException outOfHistory) {
                throw outOfHistory;
            }
            // S3 clients see this message, so it leaves out the name of the class.
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new MetadataUnavailableException(
                    Objects.requireNonNullElse(cause.getMessage(), "metadata is unavailable"),
                    cause);
        } catch (TimeoutException e) {
            throw new MetadataUnavailableException("metadata did not respond in time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MetadataUnavailableException("interrupted", e);
        }
    }
}
