package io.cyxcloud.placement.query;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.NotOwnerResponse;
import io.cyxcloud.placement.runtime.NotServedException;
import io.cyxcloud.placement.runtime.OpenPartition;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.streams.errors.InvalidStateStoreException;

/**
 * Delays a read until a partition's fold has applied an offset, or the current end of its input.
 * The {@code await} methods block; the {@code when} methods return a future of the read.
 * Thread-safe.
 */
final class ReadBarrier {
    /**
     * Specifies how long, and for which condition, a query waits.
     *
     * @param linearizable whether to wait until all records that were in the log on arrival are
     *     applied
     */
    record WaitPolicy(long deadlineNs, boolean linearizable) {}

    private final EndOffsetSource endOffsets;

    ReadBarrier(EndOffsetSource endOffsets) {
        this.endOffsets = endOffsets;
    }

    Optional<CompletableFuture<Supplier<MetadataResponse>>> whenCaughtUp(
            OpenPartition<?> open, Topic<?> topic, Supplier<MetadataResponse> read) {
        CompletableFuture<Supplier<MetadataResponse>> current = new CompletableFuture<>();
        var _ =
                endOffsets
                        .endOffset(topic, open.partition())
                        .whenComplete((end, failure) -> {
                            if (failure == null) {
                                whenApplied(open, end - 1, read, current);
                            } else {
                                current.completeExceptionally(failure);
                            }
                        });
        return Optional.of(current);
    }

    static Optional<CompletableFuture<Supplier<MetadataResponse>>> whenApplied(
            OpenPartition<?> open, long offset, Supplier<MetadataResponse> read) {
        CompletableFuture<Supplier<MetadataResponse>> current = new CompletableFuture<>();
        whenApplied(open, offset, read, current);
        return Optional.of(current);
    }

    /**
     * Completes {@code current} once the offset is applied. The read is bound to the same {@code
     * OpenPartition} that was awaited, because the instance may reopen the partition and then lag
     * behind.
     */
    private static void whenApplied(
            OpenPartition<?> open,
            long offset,
            Supplier<MetadataResponse> read,
            CompletableFuture<Supplier<MetadataResponse>> current) {
        CompletableFuture<Void> applied = open.whenApplied(offset);
        var _ =
                applied.whenComplete((_, failure) -> {
                    if (failure == null) {
                        current.complete(() -> ifServed(open.partition(), read));
                    } else {
                        current.completeExceptionally(failure);
                    }
                });
        var _ = // Unregister the waiter if the caller cancels.
                current.whenComplete((_, _) -> {
                    if (current.isCancelled()) {
                        open.cancelWait(applied);
                    }
                });
    }

    private static MetadataResponse ifServed(int partition, Supplier<MetadataResponse> read) {
        try {
            return read.get();
        } catch (NotServedException | InvalidStateStoreException e) {
            return new NotOwnerResponse(partition);
        }
    }

    void awaitCaughtUp(OpenPartition<?> open, Topic<?> topic, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!wait.linearizable()) {
            return;
        }
        long end =
                endOffsets
                        .endOffset(topic, open.partition())
                        .get(wait.deadlineNs() - System.nanoTime(), TimeUnit.NANOSECONDS);
        awaitApplied(open, end - 1, wait);
    }

    static void awaitApplied(OpenPartition<?> open, long offset, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Void> applied = open.whenApplied(offset);
        try {
            applied.get(wait.deadlineNs() - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            open.cancelWait(applied);
            throw e;
        }
    }
}
