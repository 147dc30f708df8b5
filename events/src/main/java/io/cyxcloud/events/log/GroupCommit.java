package io.cyxcloud.events.log;

import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Flushes a producer as soon as records stop arriving. A lone record is sent immediately. Under
 * load, records linger and are batched through the broker and every downstream fold, where a batch
 * costs ten times as much as a record.
 *
 * <p>This class affects only latency: records that it does not flush are sent after the linger
 * time. While a flush waits for a slow broker, the producer sends everything immediately.
 * Thread-safe.
 */
final class GroupCommit implements AutoCloseable {
    /** Interval between checks for new records. */
    private static final long POLL_INTERVAL_NS = 1_000_000;

    /** Number of records in one interval that makes the interval busy. */
    static final int BUSY_RECORDS_MIN = 2;

    /**
     * Number of busy intervals that excuse one idle interval. Under heavy load a gap may mean only
     * that the callers were not scheduled. A few blocking callers never sustain a run this long.
     */
    static final int BUSY_POLLS_PER_GAP = 3;

    private static final int CREDIT_MAX = 5 * BUSY_POLLS_PER_GAP;

    private final Runnable flush;
    private final Runnable pollWait;
    private final Semaphore appended = new Semaphore(0);
    private final Thread thread;

    /**
     * Starts the flusher thread.
     *
     * @param flush sends the lingering records and waits for their acknowledgements
     */
    GroupCommit(Runnable flush) {
        this(flush, () -> LockSupport.parkNanos(POLL_INTERVAL_NS));
    }

    /** Starts the flusher thread with a custom wait for each interval. */
    GroupCommit(Runnable flush, Runnable pollWait) {
        this.flush = flush;
        this.pollWait = pollWait;
        this.thread = Thread.ofPlatform().daemon().name("group-commit").start(this::run);
    }

    /** Signals that the producer has accepted a record. */
    void appended() {
        appended.release();
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private void run() {
        try {
            while (true) {
                appended.acquire();
                if (1 + appended.drainPermits() >= BUSY_RECORDS_MIN) {
                    awaitIdle();
                }
                flush.run();
            }
        } catch (InterruptedException | InterruptException e) {
            // closed
        }
    }

    private void awaitIdle() {
        int credit = 0;
        while (credit >= 0) {
            pollWait.run();
            boolean busy = appended.drainPermits() >= BUSY_RECORDS_MIN;
            credit = busy ? Math.min(CREDIT_MAX, credit + 1) : credit - BUSY_POLLS_PER_GAP;
        }
    }
}
