package io.cyxcloud.placement.protocol;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Defers wakeups of other threads until the calling thread has processed a batch of queries or
 * responses. If the next thread were woken by the first item, it would handle that item alone, and
 * every later step (broker request, TLS record, packet) would happen twice. A batch is scoped to
 * the calling thread.
 */
public final class WakeupBatch {
    private static final ScopedValue<WakeupBatch> CURRENT = ScopedValue.newInstance();

    private final Queue<Runnable> deferred = new ArrayDeque<>();
    private int readsRemaining;

    private WakeupBatch(int readsMax) {
        this.readsRemaining = readsMax;
    }

    /** Runs short work as a batch and then runs the deferred actions, even if the work throws. */
    public static void run(Runnable work) {
        run(0, work);
    }

    /**
     * Runs a batch on a thread that may block on disk. {@link #tryAcquireRead} returns true up to
     * {@code readsMax} times.
     */
    public static void run(int readsMax, Runnable work) {
        WakeupBatch burst = new WakeupBatch(readsMax);
        try {
            ScopedValue.where(CURRENT, burst).run(work);
        } finally {
            burst.deferred.forEach(Runnable::run);
        }
    }

    static boolean isActive() {
        return CURRENT.isBound();
    }

    /**
     * Defers an action to the end of the current batch, ignoring duplicates. Outside a batch, runs
     * it immediately.
     */
    public static void atEnd(Runnable wakeup) {
        if (!isActive()) {
            wakeup.run();
        } else if (!CURRENT.get().deferred.contains(wakeup)) {
            CURRENT.get().deferred.add(wakeup);
        }
    }

    /** Returns whether the calling thread may read one more row itself, and counts that read. */
    public static boolean tryAcquireRead() {
        return isActive() && CURRENT.get().readsRemaining-- > 0;
    }
}
