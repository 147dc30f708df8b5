package io.cyxcloud.placement.integrity;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether a stream thread has missed its poll interval. The group has then given its
 * partitions away, but the thread learns of that only when it polls again. Thread-safe.
 */
final class PollWatch {
    private static final Logger LOG = LoggerFactory.getLogger(PollWatch.class);

    private record Poll(Thread thread, long atNs, AtomicBoolean isReported) {}

    private final Duration intervalMax;
    private volatile Poll last;

    PollWatch(Duration intervalMax, long nowNs) {
        this.intervalMax = intervalMax;
        this.last = new Poll(Thread.currentThread(), nowNs, new AtomicBoolean());
    }

    /** Call it on the stream thread. */
    void onPoll(long nowNs) {
        last = new Poll(Thread.currentThread(), nowNs, new AtomicBoolean());
    }

    /** Also logs where the thread is waiting, once per stall. */
    boolean isStalled(long nowNs) {
        Poll poll = last;
        if (nowNs - poll.atNs() <= intervalMax.toNanos()) {
            return false;
        }
        if (!poll.isReported().getAndSet(true)) {
            Throwable where = new Throwable(poll.thread().getName());
            where.setStackTrace(poll.thread().getStackTrace());
            LOG.warn(
                    "A stream thread has stalled for more than {} s",
                    intervalMax.toSeconds(),
                    where);
        }
        return true;
    }
}
