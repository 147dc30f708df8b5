package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.thread.ParallelKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work for several keys at a time, and for each key only once at a time, so that a large
 * object delays no other key. One thread submits.
 */
final class KeysInFlight implements AutoCloseable {
    static final int KEYS_MAX = 16;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore slots = new Semaphore(KEYS_MAX);
    private final Map<String, Long> startsNs = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    /**
     * Waits for a slot and starts the step, unless the key is in flight. Throws an earlier step's
     * failure.
     */
    void submit(String key, ParallelKeys.Step<String> step) throws IOException {
        await(1);
        if (startsNs.putIfAbsent(key, System.nanoTime()) == null) {
            slots.acquireUninterruptibly();
            threads.execute(() -> {
                try {
                    step.run(key);
                } catch (IOException | RuntimeException e) {
                    failure.set(e);
                } finally {
                    startsNs.remove(key);
                    slots.release();
                }
            });
        }
    }

    /** Waits for all steps, and throws if one has failed. */
    void drain() throws IOException {
        await(KEYS_MAX);
    }

    private void await(int freeSlots) throws IOException {
        ParallelKeys.acquire(slots, freeSlots);
        slots.release(freeSlots);
        Exception failed = failure.getAndSet(null);
        if (failed != null) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    boolean hasOlderThan(Duration age) {
        return startsNs.values().stream().anyMatch(ns -> System.nanoTime() - ns > age.toNanos());
    }

    boolean isIdle() {
        return startsNs.isEmpty();
    }

    /** Interrupts the steps, and waits for them and so for the writes that they have sent. */
    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
