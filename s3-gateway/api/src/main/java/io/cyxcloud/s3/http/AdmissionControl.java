package io.cyxcloud.s3.http;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits a server's concurrent requests. A request that is waiting for its client does not count as
 * in flight, so that slow clients cannot starve others. Including those, at most {@link
 * #OPEN_FACTOR} times the limit may be open. Further requests are queued in order of arrival, up to
 * {@link #QUEUE_FACTOR} times the limit, and within a memory limit for their bodies. Thread-safe.
 */
final class AdmissionControl {
    /** A waiting request holds only a few buffers: 256 KiB for an upload. */
    private static final int OPEN_FACTOR = 3;

    /** A queued request holds its head and the start of its body. */
    static final int QUEUE_FACTOR = 8;

    /**
     * A client is slow once its request has waited this long in total since it last made progress.
     */
    static final long SLOW_CLIENT_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * After this wait, a request gives up memory that others need. It is longer than most round
     * trips, within which a healthy client makes progress.
     */
    static final long STALLED_CLIENT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private enum State {
        QUEUED,
        IN_FLIGHT,
        WAITING,
        UNCOUNTED
    }

    private final int inFlightMax;
    private final SequencedSet<Permit> queue = new LinkedHashSet<>();
    private long queuedBytes;
    private int inFlight;
    private int open;

    AdmissionControl(int inFlightMax) {
        this.inFlightMax = inFlightMax;
    }

    /** One request's place in the queue, and then its admission. Used by the request's thread. */
    final class Permit implements AutoCloseable {
        private final CountDownLatch admitted = new CountDownLatch(1);
        private final long bodyBytes;
        private volatile State state;

        private Permit(State state, long bodyBytes) {
            this.state = state;
            this.bodyBytes = bodyBytes;
        }

        /**
         * Blocks until the request is admitted. On a timeout, leaves the queue and returns false.
         */
        boolean awaitAdmission(long timeoutMs) {
            try {
                if (admitted.await(timeoutMs, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            close();
            return false;
        }

        /**
         * Sets whether the request is waiting for its client. A request always resumes, even if
         * that exceeds the limit.
         */
        void setWaiting(boolean waiting) {
            if (state == (waiting ? State.IN_FLIGHT : State.WAITING)) {
                transition(this, waiting ? State.WAITING : State.IN_FLIGHT);
            }
        }

        /** Returns whether requests are queued because too many others are open. */
        boolean isNeededByOthers() {
            synchronized (AdmissionControl.this) {
                return !queue.isEmpty() && open >= OPEN_FACTOR * inFlightMax;
            }
        }

        @Override
        public void close() {
            transition(this, State.UNCOUNTED);
        }
    }

    /**
     * Returns a permit that counts against no limit, for a request that is rejected immediately.
     */
    Permit unlimitedPermit() {
        return new Permit(State.UNCOUNTED, 0);
    }

    /**
     * Admits or queues a request without blocking. Returns null if the queue is full. It has memory
     * for as many large uploads as may be in flight.
     *
     * @param bodyBytes how much of the request's body may be buffered while it is queued
     */
    synchronized @Nullable Permit tryEnqueue(long bodyBytes) {
        if (queue.size() >= QUEUE_FACTOR * inFlightMax
                || queuedBytes + bodyBytes > ServerLimits.UNREAD_BYTES_MAX * inFlightMax) {
            return null;
        }
        Permit permit = new Permit(State.QUEUED, bodyBytes);
        queuedBytes += bodyBytes;
        queue.add(permit);
        admitQueued();
        return permit;
    }

    /** Returns the number of admitted requests that are not waiting for their clients. */
    synchronized int inFlight() {
        return inFlight;
    }

    synchronized int queued() {
        return queue.size();
    }

    private synchronized void transition(Permit permit, State next) {
        if (permit.state == State.QUEUED) {
            queue.remove(permit);
        }
        setState(permit, next);
        admitQueued();
    }

    private void admitQueued() {
        while (!queue.isEmpty() && inFlight < inFlightMax && open < OPEN_FACTOR * inFlightMax) {
            Permit first = queue.removeFirst();
            setState(first, State.IN_FLIGHT);
            first.admitted.countDown();
        }
    }

    private void setState(Permit permit, State next) {
        queuedBytes -= permit.state == State.QUEUED ? permit.bodyBytes : 0;
        count(permit.state, -1);
        count(next, 1);
        permit.state = next;
    }

    private void count(State state, int change) {
        inFlight += state == State.IN_FLIGHT ? change : 0;
        open += state == State.IN_FLIGHT || state == State.WAITING ? change : 0;
    }
}
