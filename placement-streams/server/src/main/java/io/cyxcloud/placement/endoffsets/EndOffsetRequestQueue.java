package io.cyxcloud.placement.endoffsets;

import io.cyxcloud.placement.protocol.WakeupBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/**
 * The pending requests for end offsets. Callers that request the same partition while a fetch is in
 * flight share the next fetch. Thread-safe.
 */
final class EndOffsetRequestQueue {
    private final Runnable wake = this::wake;
    private Map<TopicPartition, CompletableFuture<Long>> pending = new HashMap<>();
    private boolean closed;

    /** Registers a request. The caller of {@link #takeBatch} completes the returned future. */
    synchronized CompletableFuture<Long> add(TopicPartition partition) {
        if (closed) {
            return CompletableFuture.failedFuture(closedException());
        }
        CompletableFuture<Long> end =
                pending.computeIfAbsent(partition, _ -> new CompletableFuture<>());
        WakeupBatch.atEnd(wake);
        return end;
    }

    private synchronized void wake() {
        notifyAll();
    }

    /**
     * Removes and returns all pending requests. Returns an empty map if none arrives within {@code
     * waitMs} or the queue is closed.
     */
    synchronized Map<TopicPartition, CompletableFuture<Long>> takeBatch(long waitMs)
            throws InterruptedException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        for (long remainingNs = endNs - System.nanoTime();
                pending.isEmpty() && !closed && remainingNs > 0;
                remainingNs = endNs - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, remainingNs);
        }
        Map<TopicPartition, CompletableFuture<Long>> batch = pending;
        pending = new HashMap<>();
        return batch;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Fails all pending and future requests. */
    synchronized void close() {
        closed = true;
        pending.values().forEach(end -> end.completeExceptionally(closedException()));
        pending.clear();
        notifyAll();
    }

    private static IllegalStateException closedException() {
        return new IllegalStateException("closed");
    }
}
