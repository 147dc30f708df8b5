package io.cyxcloud.shardstore.engine.api;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Platform threads for disk I/O, which end when idle. On a disk that hangs, a virtual thread would
 * take its carrier with it. Thread-safe.
 */
public final class DiskThreads {
    private static final int IDLE_SECONDS = 5;

    /** Never queues, so a disk that hangs delays no other. Bounded by its blocked callers. */
    private static final ExecutorService SHARED =
            new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    Thread.ofPlatform().daemon().name("upkeep-", 0).factory());

    private DiskThreads() {}

    /** Returns a pool that rejects tasks while its queue is full. The caller shuts it down. */
    public static ExecutorService pool(String name, int threadsMax, int queueCountMax) {
        var pool =
                new ThreadPoolExecutor(
                        threadsMax,
                        threadsMax,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(queueCountMax),
                        Thread.ofPlatform().name(name + "-", 0).factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Runs a task on a shared thread, waits for it, and throws what it throws.
     *
     * @throws InterruptedException after passing the interrupt on to the task
     */
    public static void run(Runnable task) throws InterruptedException {
        Future<?> done = SHARED.submit(task);
        try {
            var _ = done.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        } finally {
            done.cancel(true);
        }
    }
}
