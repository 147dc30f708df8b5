package io.cyxcloud.shardstore.engine.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Makes a node's background I/O yield to requests. After each step, a background thread waits until
 * no request is in flight, but keeps a quarter of its time under any load. Thread-safe.
 */
public final class RequestPriority {
    private static final int WAIT_FACTOR = 3;

    /** A pause of the disk or the process must not be repeated threefold. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final long waitNanosMax;
    private int requestCount;

    public RequestPriority() {
        this(WAIT_NANOS_MAX);
    }

    RequestPriority(long waitNanosMax) {
        this.waitNanosMax = waitNanosMax;
    }

    /** Counts a request as in flight until it completes, and returns it. */
    public <T> CompletableFuture<T> track(CompletableFuture<T> request) {
        add(1);
        var _ = request.whenComplete((_, _) -> add(-1));
        return request;
    }

    /**
     * Delays the result of a background write, so that its sender waits as after {@link
     * #yieldAfterStep} while concurrent writes still share their syncs. A failure is not delayed.
     * The wait ends a second after the write began, because writers stop waiting for a machine that
     * is silent for two.
     */
    public <T> CompletableFuture<T> yieldAfterWrite(long startNanos, CompletableFuture<T> write) {
        return write.thenApplyAsync(result -> result, reply -> replyAfterYield(startNanos, reply));
    }

    private void replyAfterYield(long startNanos, Runnable reply) {
        if (isIdle()) {
            reply.run();
        } else {
            Thread.startVirtualThread(() -> {
                awaitIdle(startNanos, waitNanosMax - (System.nanoTime() - startNanos));
                reply.run();
            });
        }
    }

    private synchronized boolean isIdle() {
        return requestCount == 0;
    }

    private synchronized void add(int count) {
        requestCount += count;
        if (requestCount == 0) {
            notifyAll();
        }
    }

    /**
     * Blocks while requests are in flight, for at most a second. An interrupt ends the wait.
     *
     * @param startNanos the {@link System#nanoTime} at which the caller's last step began
     */
    public void yieldAfterStep(long startNanos) {
        awaitIdle(startNanos, waitNanosMax);
    }

    private synchronized void awaitIdle(long startNanos, long limitNanos) {
        long nowNanos = System.nanoTime();
        long endNanos = nowNanos + Math.min(limitNanos, WAIT_FACTOR * (nowNanos - startNanos));
        try {
            // Rounding down keeps steps of microseconds from waiting a millisecond each.
            long waitMs = TimeUnit.NANOSECONDS.toMillis(endNanos - nowNanos);
            while (requestCount > 0 && waitMs > 0) {
                wait(waitMs);
                waitMs = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
