package io.cyxcloud.placement.query;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/**
 * The pending requests for end offsets. Callers that request the same partition while a fetch is in flight share the next fetch. Thread-safe.
 */
final class WaitingEnds {
    private final Runnable wake = this::wake;
    private Map<TopicPartition, CompletableFuture<Long>> wanted = new HashMap<>();
    private boolean closed;

    /**
 * Registers a request. The caller of {@link #next} completes the returned future.
 */
    synchronized CompletableFuture<Long> add(TopicPartition partition) {
        if (closed) {
            return CompletableFuture.failedFuture(closed());
        }
        CompletableFuture<Long> end =
                wanted.computeIfAbsent(partition, _ -> new CompletableFuture<>());
        Burst.atEnd(wake);
        return end;
    }

    private synchronized void wake() {
        notifyAll();
    }

    /**
 * Removes and returns all pending requests. Returns an empty map if none arrives within {@code waitMs} or the queue is closed.
 */
    synchronized Map<TopicPartition, CompletableFuture<Long>> next(long waitMs)
            throws InterruptedException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        for (long leftNs = endNs - System.nanoTime();
                wanted.isEmpty() && !closed && leftNs > 0;
                leftNs = endNs - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
        }
        Map<TopicPartition, CompletableFuture<Long>> batch = wanted;
        wanted = new HashMap<>();
        return batch;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /**
 * Fails all pending and future requests.
 */
    synchronized void close() {
        closed = true;
        wanted.values().forEach(end -> end.completeExceptionally(closed()));
        wanted.clear();
        notifyAll();
    }

    private static IllegalStateException closed() {
        return new IllegalStateException("closed");
    }
}
