package io.cyxcloud.ingest.shards;

import io.cyxcloud.ingest.error.IngestException;
import java.io.InterruptedIOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes that all streams together hold in memory, using a fair semaphore in units of 4
 * KiB. A waiter either holds nothing or holds an idle lease. Idle leases total at most half of the
 * budget, so waiting cannot deadlock. Thread-safe.
 */
public final class ByteBudget {
    private static final int UNIT_BYTES = 4096;

    /** A reservation of part of the budget. The first thread to close it releases it. */
    public final class Lease implements AutoCloseable {
        private final AtomicInteger units;
        private final AtomicInteger idleUnits = new AtomicInteger();

        private Lease(int units) {
            this.units = new AtomicInteger(units);
        }

        /**
         * Releases all but the given bytes and marks the lease idle, because its stream is stalled.
         * Idle leases may hold at most half of the budget.
         *
         * @throws IngestException {@code OVERLOADED} if idle leases now exceed that limit
         */
        public void shrinkToIdle(long bytes) {
            int retained = Math.min(units(bytes), units.get());
            semaphore.release(units.getAndSet(retained) - retained);
            if (idle.addAndGet(retained - idleUnits.getAndSet(retained)) > unitsTotal / 2) {
                throw new IngestException(
                        IngestException.Kind.OVERLOADED,
                        "stalled streams hold half of the memory budget");
            }
        }

        @Override
        public void close() {
            semaphore.release(units.getAndSet(0));
            idle.addAndGet(-idleUnits.getAndSet(0));
        }
    }

    private final Semaphore semaphore;
    private final AtomicInteger idle = new AtomicInteger();
    private final int unitsTotal;
    private final int timeoutMs;

    public ByteBudget(long bytes, int timeoutMs) {
        this.unitsTotal = Math.toIntExact(bytes / UNIT_BYTES);
        this.semaphore = new Semaphore(unitsTotal, true);
        this.timeoutMs = timeoutMs;
    }

    /**
     * Blocks until the bytes are reserved. A request larger than the budget reserves the entire
     * budget.
     *
     * @throws IngestException {@code OVERLOADED} on timeout
     */
    public Lease acquire(long bytes) throws InterruptedIOException {
        int units = units(bytes);
        try {
            if (semaphore.tryAcquire(units, timeoutMs, TimeUnit.MILLISECONDS)) {
                return new Lease(units);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for memory");
        }
        throw new IngestException(
                IngestException.Kind.OVERLOADED,
                "cannot reserve %d KiB of the %d KiB memory budget within %d ms"
                        .formatted(
                                units * (UNIT_BYTES / 1024L),
                                unitsTotal * (UNIT_BYTES / 1024L),
                                timeoutMs));
    }

    /**
     * Reserves bytes for prefetching without blocking. Returns null if another thread is waiting,
     * or if less than half of the budget would remain free.
     */
    public @Nullable Lease tryAcquireSpare(long bytes) {
        int units = units(bytes);
        if (semaphore.availablePermits() - units < unitsTotal / 2) {
            return null;
        }
        try {
            // unlike tryAcquire(units), the timed form respects fairness
            return semaphore.tryAcquire(units, 0, TimeUnit.MILLISECONDS) ? new Lease(units) : null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    /** Returns whether more than a quarter of the budget is in use. */
    public boolean isScarce() {
        return semaphore.availablePermits() < unitsTotal / 4 * 3;
    }

    /** Returns whether a thread is waiting, or less than an eighth of the budget is free. */
    public boolean isExhausted() {
        return semaphore.availablePermits() < unitsTotal / 8 || semaphore.hasQueuedThreads();
    }

    public long freeBytes() {
        return (long) semaphore.availablePermits() * UNIT_BYTES;
    }

    private int units(long bytes) {
        return (int) Math.min(unitsTotal, Math.ceilDiv(bytes, UNIT_BYTES));
    }
}
