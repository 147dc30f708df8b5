package io.cyxcloud.placement.query;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Defers wakeups of other threads until the calling thread has processed a batch of queries or responses. If the next thread were woken by the first item, it would handle that item alone, and every later step (broker request, TLS record, packet) would happen twice. A batch is scoped to the calling thread.
 */
final class Burst {
    private static final ScopedValue<Burst> CURRENT = ScopedValue.newInstance();

    private final Queue<Runnable> putOff = new ArrayDeque<>();
    private int readsLeft;

    private Burst(int readsMax) {
        this.readsLeft = readsMax;
    }

    /**
 * Runs short work as a batch and then runs the deferred actions, even if the work throws.
 */
    static void run(Runnable work) {
        run(0, work);
    }

    /**
 * Runs a batch on a thread that may block on disk. {@link #takeRead} returns true up to {@code readsMax} times.
 */
    static void run(int readsMax, Runnable work) {
        Burst burst = new Burst(readsMax);
        try {
            ScopedValue.where(CURRENT, burst).run(work);
        } finally {
            burst.putOff.forEach(Runnable::run);
        }
    }

    static boolean isUnderWay() {
        return CURRENT.isBound();
    }

    /**
 * Defers an action to the end of the current batch, ignoring duplicates. Outside a batch, runs it immediately.
 */
    static void atEnd(Runnable wake) {
        if (!isUnderWay()) {
            wake.run();
        } else if (!CURRENT.get().putOff.contains(wake)) {
            CURRENT.get().putOff.add(wake);
        }
    }

    /**
 * Returns whether the calling thread may read one more row itself, and counts that read.
 */
    static boolean takeRead() {
        return isUnderWay() && CURRENT.get().readsLeft-- > 0;
    }
}
