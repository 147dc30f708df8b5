package io.cyxcloud.placement.client.routing;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Provides cheap timeouts for calls that almost always complete early. A timer per call would wake
 * the timer thread twice, which costs as much as the call itself. Instead, one thread periodically
 * checks for expired waits. Thread-safe.
 */
final class CoarseTimeouts {
    /** A wait may end this much later than requested. */
    static final long RESOLUTION_MS = 50;

    private static final Set<Wait> WAITING = ConcurrentHashMap.newKeySet();

    private static final Thread THREAD =
            Thread.ofPlatform().daemon().name("late-waits").unstarted(CoarseTimeouts::run);

    /** Set by the thread before it checks for waits and parks, so that no wait is missed. */
    private static volatile boolean parked;

    static {
        THREAD.start();
    }

    private record Wait(CompletableFuture<?> copy, long untilNs) {}

    private CoarseTimeouts() {}

    /**
     * Works like {@link CompletableFuture#get(long, TimeUnit)}, but may time out up to {@link
     * #RESOLUTION_MS} late.
     */
    static <T> T await(CompletableFuture<T> future, long withinNs)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (future.isDone()) {
            return future.get();
        }
        if (withinNs <= 0) {
            throw new TimeoutException();
        }
        CompletableFuture<T> copy = future.copy();
        Wait wait = new Wait(copy, System.nanoTime() + withinNs);
        WAITING.add(wait);
        if (parked) {
            LockSupport.unpark(THREAD);
        }
        try {
            return copy.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException timeout) {
                throw timeout;
            }
            throw e;
        } finally {
            WAITING.remove(wait);
        }
    }

    private static void run() {
        while (true) {
            parked = true;
            if (WAITING.isEmpty()) {
                LockSupport.park();
            }
            parked = false;
            try {
                Thread.sleep(RESOLUTION_MS);
            } catch (InterruptedException e) {
                continue; // not expected; keep running, because waiters depend on this thread
            }
            long nowNs = System.nanoTime();
            for (Wait wait : WAITING) {
                if (wait.untilNs - nowNs <= 0) {
                    wait.copy.completeExceptionally(new TimeoutException());
                }
            }
        }
    }
}
