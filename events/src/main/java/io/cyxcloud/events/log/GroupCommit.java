package io.cyxcloud.events.log;

import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Ends a producer's lingering when no company is coming. A record that comes alone is sent at once;
 * while others keep coming, they are left to linger and travel together, through the broker and
 * through every fold behind it, where a batch costs ten times what a record does.
 *
 * <p>Nothing depends on it but time: whatever it does not flush is sent when it has lingered. While
 * a flush waits for a slow broker, the producer sends everything at once. Thread-safe.
 */
final class GroupCommit implements AutoCloseable {
    /** So long it looks for company at a time. */
    private static final long LOOK_NS = 1_000_000;

    /** Records in one look that are worth another. */
    static final int COMPANY_MIN = 2;

    /**
     * So many looks with company make up for one without: a crowd's threads may have had no core,
     * whereas a few callers who all wait never keep it up so long.
     */
    static final int LOOKS_PER_GAP = 3;

    private static final int CREDIT_MAX = 5 * LOOKS_PER_GAP;

    private final Runnable flush;
    private final Runnable look;
    private final Semaphore appended = new Semaphore(0);
    private final Thread thread;

    /**
     * Begins.
     *
     * @param flush sends what lingers, and waits for its acknowledgements
     */
    GroupCommit(Runnable flush) {
        this(flush, () -> LockSupport.parkNanos(LOOK_NS));
    }

    /** With another way to let a look's time pass. */
    GroupCommit(Runnable flush, Runnable look) {
        this.flush = flush;
        this.look = look;
        this.thread = Thread.ofPlatform().daemon().name("group-commit").start(this::run);
    }

    /** The producer has taken a record. */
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
                if (1 + appended.drainPermits() >= COMPANY_MIN) {
                    awaitLull();
                }
                flush.run();
            }
        } catch (InterruptedException | InterruptException e) {
            // closed
        }
    }

    private void awaitLull() {
        int credit = 0;
        while (credit >= 0) {
            look.run();
            boolean company = appended.drainPermits() >= COMPANY_MIN;
            credit = company ? Math.min(CREDIT_MAX, credit + 1) : credit - LOOKS_PER_GAP;
        }
    }
}
