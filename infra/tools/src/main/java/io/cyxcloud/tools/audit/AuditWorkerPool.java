package io.cyxcloud.tools.audit;

import io.cyxcloud.placement.api.NoSuchBucketException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs audit tasks with bounded concurrency. The first failure stops the audit. A single thread
 * submits tasks.
 */
final class AuditWorkerPool implements AutoCloseable {
    /** Tasks spend most of their time waiting for metadata and disks. */
    private static final int CONCURRENCY = 16;

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore permits = new Semaphore(CONCURRENCY);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Findings findings;
    private final Runnable progress;
    private long lastReportNs = System.nanoTime();

    /**
     * Creates a pool.
     *
     * @param findings stopped when a task fails, which ends the other tasks early
     * @param progress run about once per second on the submitting thread
     */
    AuditWorkerPool(Findings findings, Runnable progress) {
        this.findings = findings;
        this.progress = progress;
    }

    /** Submits a task, blocking until a worker is free. Rethrows an earlier task's failure. */
    void run(Runnable task) {
        rethrow();
        permits.acquireUninterruptibly();
        reportProgress();
        threads.execute(() -> {
            try {
                task.run();
            } catch (NoSuchBucketException e) {
                // the bucket was deleted, so its streams are no longer referenced
            } catch (Throwable e) { // an Error must not look like a check without findings
                failure.compareAndSet(null, e);
                findings.stop();
            } finally {
                permits.release();
            }
        });
    }

    /** Waits for all tasks and rethrows the first failure. */
    void finish() throws InterruptedException {
        while (!permits.tryAcquire(
                CONCURRENCY, PROGRESS_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
            reportProgress();
        }
        permits.release(CONCURRENCY);
        rethrow();
    }

    void reportProgress() {
        if (System.nanoTime() - lastReportNs >= PROGRESS_INTERVAL.toNanos()) {
            lastReportNs = System.nanoTime();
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
