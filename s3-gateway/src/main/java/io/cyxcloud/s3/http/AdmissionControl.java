package io.cyxcloud.s3.http;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Limits a server's concurrent requests. A request that is waiting for its client does not count as
 * in flight, so that slow clients cannot starve others. Including those, at most {@link
 * #OPEN_FACTOR} times the limit may be open. Thread-safe.
 */
final class AdmissionControl {
    /** A waiting request holds only a few buffers: 256 KiB for an upload. */
    private static final int OPEN_FACTOR = 3;

    /**
     * A client is slow once its request has waited this long in total since it last made progress.
     */
    static final long SLOW_CLIENT_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * After this wait, a request gives up memory that others need. It is longer than most round
     * trips, within which a healthy client makes progress.
     */
    static final long STALLED_CLIENT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final int inFlightMax;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger open = new AtomicInteger();

    AdmissionControl(int inFlightMax) {
        this.inFlightMax = inFlightMax;
    }

    /** One request's admission. Used by the thread that handles the request. */
    static final class Permit implements AutoCloseable {
        private final AdmissionControl owner;
        private boolean waiting;

        private Permit(AdmissionControl owner) {
            this.owner = owner;
        }

        /**
         * Sets whether the request is waiting for its client. A request always resumes, even if
         * that exceeds the limit.
         */
        void setWaiting(boolean value) {
            if (value != waiting) {
                waiting = value;
                owner.inFlight.addAndGet(value ? -1 : 1);
            }
        }

        @Override
        public void close() {
            setWaiting(false);
            owner.inFlight.decrementAndGet();
            owner.open.decrementAndGet();
        }
    }

    /**
     * Returns a permit that counts against no limit, for a request that is rejected immediately.
     */
    static Permit unlimitedPermit() {
        return new Permit(new AdmissionControl(0));
    }

    /** Returns a permit, or null if the server is at its limit. */
    @Nullable Permit tryAcquire() {
        if (open.incrementAndGet() > OPEN_FACTOR * inFlightMax) {
            open.decrementAndGet();
            return null;
        }
        if (inFlight.incrementAndGet() > inFlightMax) {
            inFlight.decrementAndGet();
            open.decrementAndGet();
            return null;
        }
        return new Permit(this);
    }

    /** Returns the number of requests that are not waiting for their clients. */
    int inFlight() {
        return inFlight.get();
    }
}
