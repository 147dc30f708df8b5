package io.cyxcloud.s3.notification;

import io.cyxcloud.events.log.RestartBackoff;
import io.cyxcloud.events.notification.ObjectNotification;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Delivers batches of notifications to one target, in order per key and concurrently across keys.
 * Failed deliveries are retried with exponential backoff until they succeed. Not thread-safe.
 */
final class NotificationDeliverer implements AutoCloseable {
    /** The maximum number of keys that are delivered concurrently. */
    private static final int CONCURRENT_KEYS_MAX = 16;

    interface Formatter {
        String format(ObjectNotification notification) throws IOException;
    }

    private record Key(String bucket, String key) {}

    private final NotificationSink target;
    private final Formatter messages;
    private final RestartBackoff backoff;
    private final ExecutorService executor =
            Executors.newFixedThreadPool(CONCURRENT_KEYS_MAX, Thread.ofVirtual().factory());

    NotificationDeliverer(NotificationSink target, Formatter messages, RestartBackoff backoff) {
        this.target = target;
        this.messages = messages;
        this.backoff = backoff;
    }

    /** Blocks until the target has accepted the entire batch. */
    void deliver(List<ObjectNotification> batch) throws InterruptedException {
        Map<Key, Queue<ObjectNotification>> pending = new LinkedHashMap<>();
        for (ObjectNotification notification : batch) {
            pending.computeIfAbsent(
                            new Key(notification.bucket(), notification.key()),
                            _ -> new ArrayDeque<>())
                    .add(notification);
        }
        while (!pending.isEmpty()) {
            IOException failure = attempt(pending.values());
            pending.values().removeIf(Queue::isEmpty);
            if (failure != null) {
                backoff.backoff(failure);
            }
        }
    }

    /**
     * Attempts delivery and removes the accepted notifications. Stops at the first failure and
     * returns it.
     */
    private @Nullable IOException attempt(Iterable<Queue<ObjectNotification>> pending)
            throws InterruptedException {
        AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
        List<Callable<Boolean>> tasks = new ArrayList<>();
        for (Queue<ObjectNotification> queue : pending) {
            tasks.add(() -> attempt(queue, failure));
        }
        for (Future<Boolean> task : executor.invokeAll(tasks)) {
            try {
                var _ = task.get();
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            }
        }
        return failure.get();
    }

    /** Returns whether the target accepted all notifications of this key. */
    private boolean attempt(
            Queue<ObjectNotification> queue, AtomicReference<@Nullable IOException> failure)
            throws InterruptedException {
        for (var next = queue.peek(); next != null && failure.get() == null; next = queue.peek()) {
            try {
                target.deliver(next.bucket() + "/" + next.key(), messages.format(next));
                queue.remove();
            } catch (IOException e) {
                failure.compareAndSet(null, e);
            }
        }
        return queue.isEmpty();
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
