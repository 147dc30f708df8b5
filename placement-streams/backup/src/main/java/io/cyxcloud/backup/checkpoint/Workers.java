package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.runtime.config.ResourceBudget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Spreads the work of a checkpoint over threads, while the leader's thread writes steps. */
final class Workers {
    /** A worker sorts 16 MiB, and holds a file of each run that it merges. */
    static final int THREAD_COUNT = ResourceBudget.ofProcess().scale();

    private static final long POLL_MS = 200;

    /** The work for one item. Its progress throws once the work is abandoned. */
    interface Work<T, R> {
        R run(T item, Progress progress) throws IOException, InterruptedException;
    }

    private Workers() {}

    /** Returns the results in the order of the items. No thread outlives the call. */
    static <T, R> List<R> map(List<T> items, Progress leader, Work<T, R> work)
            throws IOException, InterruptedException {
        return map(items, THREAD_COUNT, leader, work);
    }

    static <T, R> List<R> map(List<T> items, int threadCount, Progress leader, Work<T, R> work)
            throws IOException, InterruptedException {
        AtomicBoolean isOver = new AtomicBoolean();
        Progress progress =
                () -> {
                    if (isOver.get()) {
                        throw new InterruptedException();
                    }
                };
        ExecutorService pool =
                Executors.newFixedThreadPool(
                        threadCount, Thread.ofPlatform().daemon().name("checkpoint-", 0).factory());
        try {
            List<Future<R>> futures =
                    items.stream()
                            .map(item -> pool.submit(() -> work.run(item, progress)))
                            .toList();
            List<R> results = new ArrayList<>();
            long nextNs = System.nanoTime();
            while (results.size() < futures.size()) {
                try {
                    results.add(futures.get(results.size()).get(POLL_MS, TimeUnit.MILLISECONDS));
                } catch (TimeoutException _) {
                    // A step may be due.
                }
                if (System.nanoTime() - nextNs >= 0) {
                    leader.proceed();
                    nextNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(POLL_MS);
                }
            }
            return results;
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException cause -> throw cause;
                case RuntimeException cause -> throw cause;
                case Error cause -> throw cause;
                case null, default -> throw new IOException(e);
            }
        } finally {
            isOver.set(true);
            pool.shutdownNow();
            pool.close();
        }
    }
}
