package io.cyxcloud.s3.http;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Limits a server's concurrent requests. A request that is waiting for its client does not count as in flight, so that slow clients cannot starve others. Including those, at most {@link #OPEN_FACTOR} times the limit may be open. Thread-safe.
 */
final class Admission {
    /**
 * A waiting request holds only a few buffers: 256 KiB for an upload.
 */
    private static final int OPEN_FACTOR = 3;

    /**
 * A client is slow once its request has waited this long in total since it last made progress.
 */
    static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
 * After this wait, a request gives up memory that others need. It is longer than most round trips, within which a healthy client makes progress.
 */
    static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final int inFlightMax;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger open = new AtomicInteger();

    Admission(int inFlightMax) {
        this.inFlightMax = inFlightMax;
    }

    /**
 * One request's admission. Used by the thread that handles the request.
 */
    static final class Place implements AutoCloseable {
        private final Admission of;
        private boolean waiting;

        private Place(Admission of) {
            this.of = of;
        }

        /**
 * Sets whether the request is waiting for its client. A request always resumes, even if that exceeds the limit.
 */
        void setWaiting(boolean now) {
            if (now != waiting) {
                waiting = now;
                of.inFlight.addAndGet(now ? -1 : 1);
            }
        }

        @Override
        public void close() {
            setWaiting(false);
            of.inFlight.decrementAndGet();
            of.open.decrementAndGet();
        }
    }

    /**
 * Returns a permit that counts against no limit, for a request that is rejected immediately.
 */
    static Place outside() {
        return new Place(new Admission(0));
    }

    /**
 * Returns a permit, or null if the server is at its limit.
 */
    @Nullable Place enter() {
        if (open.incrementAndGet() > OPEN_FACTOR * inFlightMax) {
            open.decrementAndGet();
            return null;
        }
        if (inFlight.incrementAndGet() > inFlightMax) {
            inFlight.decrementAndGet();
            open.decrementAndGet();
            return null;
        }
        return new Place(this);
    }

    /**
 * Returns the number of requests that are not waiting for their clients.
 */
    int inFlight() {
        return inFlight.get();
    }
}
