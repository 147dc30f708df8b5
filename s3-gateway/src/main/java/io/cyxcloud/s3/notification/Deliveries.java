package io.cyxcloud.s3.notification;

import io.cyxcloud.events.log.FaultPauses;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.s3.core.notification.NotificationText;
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
 * Delivers batches of notifications to one target, in order per key and concurrently across keys. Failed deliveries are retried with exponential backoff until they succeed. Not thread-safe.
 */
final class Deliveries implements AutoCloseable {
    /**
 * The maximum number of keys that are delivered concurrently.
 */
    private static final int LANES_MAX = 16;

    private record Key(String bucket, String key) {}

    private final Target target;
    private final String region;
    private final FaultPauses pauses;
    private final ExecutorService lanes =
            Executors.newFixedThreadPool(LANES_MAX, Thread.ofVirtual().factory());

    Deliveries(Target target, String region, FaultPauses pauses) {
        this.target = target;
        this.region = region;
        this.pauses = pauses;
    }

    /**
 * Blocks until the target has accepted the entire batch.
 */
    void deliver(List<ObjectNotification> batch) throws InterruptedException {
        Map<Key, Queue<ObjectNotification>> waiting = new LinkedHashMap<>();
        for (ObjectNotification told : batch) {
            waiting.computeIfAbsent(new Key(told.bucket(), told.key()), _ -> new ArrayDeque<>())
                    .add(told);
        }
        while (!waiting.isEmpty()) {
            IOException fault = offer(waiting.values());
            waiting.values().removeIf(Queue::isEmpty);
            if (fault != null) {
                pauses.pause(fault);
            }
        }
    }

    /**
 * Attempts delivery and removes the accepted notifications. Stops at the first failure and returns it.
 */
    private @Nullable IOException offer(Iterable<Queue<ObjectNotification>> waiting)
            throws InterruptedException {
        AtomicReference<@Nullable IOException> fault = new AtomicReference<>();
        List<Callable<Boolean>> tasks = new ArrayList<>();
        for (Queue<ObjectNotification> ofKey : waiting) {
            tasks.add(() -> offer(ofKey, fault));
        }
        for (Future<Boolean> task : lanes.invokeAll(tasks)) {
            try {
                var _ = task.get();
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            }
        }
        return fault.get();
    }

    /**
 * Returns whether the target accepted all notifications of this key.
 */
    private boolean offer(
            Queue<ObjectNotification> ofKey, AtomicReference<@Nullable IOException> fault)
            throws InterruptedException {
        for (var next = ofKey.peek(); next != null && fault.get() == null; next = ofKey.peek()) {
            try {
                target.deliver(next, NotificationText.message(next, region));
                ofKey.remove();
            } catch (IOException e) {
                fault.compareAndSet(null, e);
            }
        }
        return ofKey.isEmpty();
    }

    @Override
    public void close() {
        lanes.shutdownNow();
    }
}
