package io.cyxcloud.placement.query;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Keeps together what comes together. A thread that has several questions or answers in hand wakes
 * the next thread when it is through with all of them: woken by the first, that one would go off
 * with it alone, and every step after it (a request to the broker, a TLS record, a packet) would be
 * taken twice. Of the calling thread.
 */
final class Burst {
    private static final ScopedValue<Burst> CURRENT = ScopedValue.newInstance();

    private final Queue<Runnable> putOff = new ArrayDeque<>();
    private int readsLeft;

    private Burst(int readsMax) {
        this.readsLeft = readsMax;
    }

    /** Does work that is soon over, and then what it put off, also when it throws. */
    static void run(Runnable work) {
        run(0, work);
    }

    /** The same on a thread that may wait for a disk: so often {@link #takeRead} says yes. */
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

    /** Runs it when the burst ends, once however often it is given; outside of one, now. */
    static void atEnd(Runnable wake) {
        if (!isUnderWay()) {
            wake.run();
        } else if (!CURRENT.get().putOff.contains(wake)) {
            CURRENT.get().putOff.add(wake);
        }
    }

    /** Whether this thread is to read one more row itself. */
    static boolean takeRead() {
        return isUnderWay() && CURRENT.get().readsLeft-- > 0;
    }
}
