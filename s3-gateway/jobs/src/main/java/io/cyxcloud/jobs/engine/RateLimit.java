package io.cyxcloud.jobs.engine;

import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Spaces out work. Thread-safe. */
public final class RateLimit {
    private final LongSupplier perSecond;
    private final Runnable afterWait;
    private long nextNs = System.nanoTime();

    RateLimit(LongSupplier perSecond, Runnable afterWait) {
        this.perSecond = perSecond;
        this.afterWait = afterWait;
    }

    /** Returns a fixed limit in units per second; 0 is no limit. */
    public static RateLimit of(long perSecond) {
        return new RateLimit(() -> perSecond, () -> {});
    }

    public boolean isUnlimited() {
        return perSecond.getAsLong() == 0;
    }

    /** Returns the units of one second, up to a maximum. */
    public int budget(int unitsMax) {
        long rate = perSecond.getAsLong();
        return rate == 0 ? unitsMax : Math.clamp(rate, 1, unitsMax);
    }

    /** Blocks until the earlier units have had their time, and books these. */
    public void acquire(long units) throws InterruptedIOException {
        try {
            TimeUnit.NANOSECONDS.sleep(book(units));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        afterWait.run();
    }

    private synchronized long book(long units) {
        long rate = perSecond.getAsLong();
        if (rate == 0) {
            return 0;
        }
        long nowNs = System.nanoTime();
        long waitNs = Math.max(0, nextNs - nowNs);
        nextNs = nowNs + waitNs + TimeUnit.SECONDS.toNanos(units) / rate;
        return waitNs;
    }
}
