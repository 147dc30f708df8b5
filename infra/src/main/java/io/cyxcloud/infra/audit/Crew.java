package io.cyxcloud.infra.audit;

import io.cyxcloud.placement.client.NoSuchBucketException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs audit tasks with bounded concurrency. The first failure stops the audit. A single thread submits tasks.
 */
final class Crew implements AutoCloseable {
    /**
 * Tasks spend most of their time waiting for metadata and nodes.
 */
    private static final int LOOKS_AT_ONCE = 16;

    private static final Duration PROGRESS_EVERY = Duration.ofSeconds(1);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore free = new Semaphore(LOOKS_AT_ONCE);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Findings findings;
    private final Runnable progress;
    private long saidNs = System.nanoTime();

    /**
 * Creates a pool.
 * @param findings stopped when a task fails, which ends the other tasks early
 * @param progress run about once per second on the submitting thread
 */
    Crew(Findings findings, Runnable progress) {
        this.findings = findings;
        this.progress = progress;
    }

    /**
 * Submits a task, blocking until a worker is free. Rethrows an earlier task's failure.
 */
    void run(Runnable look) {
        rethrow();
        free.acquireUninterruptibly();
        say();
        threads.execute(() -> {
            try {
                look.run();
            } catch (NoSuchBucketException e) {
                // the bucket was deleted, so its streams are no longer referenced
            } catch (Throwable e) { // an Error must not look like a check without findings
                failure.compareAndSet(null, e);
                findings.stop();
            } finally {
                free.release();
            }
        });
    }

    /**
 * Waits for all tasks and rethrows the first failure.
 */
    void finish() throws InterruptedException {
        while (!free.tryAcquire(LOOKS_AT_ONCE, PROGRESS_EVERY.toMillis(), TimeUnit.MILLISECONDS)) {
            say();
        }
        free.release(LOOKS_AT_ONCE);
        rethrow();
    }

    private void say() {
        if (System.nanoTime() - saidNs >= PROGRESS_EVERY.toNanos()) {
            saidNs = System.nanoTime();
            progress.run();
        }
    }

    void rethrow() {
        switch (failure.get()) {
            case null -> {}
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case Throwable e -> throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
