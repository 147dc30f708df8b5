package io.cyxcloud.jobs.migration;

import io.cyxcloud.events.thread.ParallelKeys;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Copies keys for the requests that need them. Requests for one key share a copy, and a long copy
 * continues while its client retries. Thread-safe.
 */
final class KeyPulls implements AutoCloseable {
    /**
     * Each copy needs requests of its own at this gateway, which waiting ones must not crowd out.
     */
    private static final int WAITING_MAX = 48;

    private static final int RUNNING_MAX = 64;

    /** Below the read timeouts of S3 clients. */
    private static final long WAIT_SECONDS_MAX = 20;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<ObjectName, CompletableFuture<ObjectName>> running =
            new ConcurrentHashMap<>();
    private final Semaphore waiting = new Semaphore(WAITING_MAX);

    /** Returns when the key is copied, or throws SlowDown. */
    void await(ObjectName name, ParallelKeys.Step<String> copy) throws IOException {
        if (running.size() >= RUNNING_MAX || !waiting.tryAcquire()) {
            throw S3Error.SLOW_DOWN.failure(
                    "Too many objects are being copied from the migration's source.");
        }
        try {
            var _ = start(name, copy).get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw S3Error.SLOW_DOWN.failure(
                    "The object is being copied from the migration's source. Try again.");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause
                    ? cause
                    : new IOException(Objects.requireNonNull(e.getCause()).getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } finally {
            waiting.release();
        }
    }

    private CompletableFuture<ObjectName> start(ObjectName name, ParallelKeys.Step<String> copy) {
        CompletableFuture<ObjectName> own = new CompletableFuture<>();
        CompletableFuture<ObjectName> shared = running.putIfAbsent(name, own);
        if (shared != null) {
            return shared;
        }
        threads.execute(() -> {
            try {
                copy.run(name.key());
                own.complete(name);
            } catch (IOException | RuntimeException e) {
                own.completeExceptionally(e);
            } finally {
                running.remove(name);
            }
        });
        return own;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
