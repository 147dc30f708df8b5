package io.cyxcloud.placement.runtime;

import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Counts the rows of one table of an open partition on demand, by scanning them while the fold
 * continues. A result is cached for nine times the duration of its scan, which limits counting to a
 * tenth of a core regardless of the row count and the query rate. A scan that exceeds a query's
 * deadline resumes with the next query.
 *
 * <p>Thread-safe; only one thread scans at a time.
 *
 * @param <C> the type of the resulting counts
 */
public final class CachedRowCounter<C> {
    /** Bounds how long closing the partition waits. */
    private static final int ROWS_PER_STEP = 500;

    private static final int CACHE_TIME_FACTOR = 9;

    /** Accumulates rows into counts. */
    public interface Tally<C> {
        void add(Bytes key, byte[] row);

        C counts();
    }

    private record CachedCounts<C>(C counts, long untilNs) {}

    private final OpenPartition<?> open;
    private final Rows rows;
    private final Bytes table;
    private final Supplier<? extends Tally<C>> newTally;
    private final Semaphore permit = new Semaphore(1);
    private volatile @Nullable CachedCounts<C> cached;
    private @Nullable CountScan scan; // guarded by the permit

    public CachedRowCounter(
            OpenPartition<?> open, Rows rows, char table, Supplier<? extends Tally<C>> newTally) {
        this.open = open;
        this.rows = rows;
        this.table = StoreKeys.table(table);
        this.newTally = newTally;
    }

    /**
     * Returns the counts, from the cache or from a new scan.
     *
     * @param untilNs the deadline, as a {@link System#nanoTime} value
     * @throws NotServedException if the partition was closed
     * @throws TimeoutException if the deadline passes and no scan has ever completed
     */
    public C take(long untilNs) throws InterruptedException, TimeoutException {
        CachedCounts<C> last = cached;
        if (last != null && System.nanoTime() - last.untilNs() < 0) {
            open.read(() -> last); // Throws if the partition was closed.
            return last.counts();
        }
        if (!permit.tryAcquire(untilNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            return staleOrTimeout(last);
        }
        try {
            CachedCounts<C> concurrent = cached;
            if (concurrent != null && System.nanoTime() - concurrent.untilNs() < 0) {
                return concurrent.counts();
            }
            CountScan active = scan == null ? new CountScan() : scan;
            scan = active;
            while (!open.read(active::step)) {
                if (System.nanoTime() - untilNs > 0) {
                    return staleOrTimeout(last);
                }
            }
            scan = null;
            CachedCounts<C> fresh = active.result();
            cached = fresh;
            return fresh.counts();
        } finally {
            permit.release();
        }
    }

    private static <C> C staleOrTimeout(@Nullable CachedCounts<C> last) throws TimeoutException {
        if (last == null) {
            throw new TimeoutException("the first count is still in progress");
        }
        return last.counts();
    }

    private final class CountScan {
        private final Tally<C> tally = newTally.get();
        private Bytes next = table;
        private long workedNs;

        /** Scans the next rows and returns whether the scan is complete. */
        boolean step() {
            long stepNs = System.nanoTime();
            int[] remaining = {ROWS_PER_STEP};
            rows.scan(
                    next,
                    StoreKeys.after(table),
                    (key, row) -> {
                        tally.add(key, row);
                        next = StoreKeys.next(key);
                        return --remaining[0] > 0;
                    });
            workedNs += System.nanoTime() - stepNs;
            return remaining[0] > 0;
        }

        CachedCounts<C> result() {
            return new CachedCounts<>(
                    tally.counts(), System.nanoTime() + workedNs * CACHE_TIME_FACTOR);
        }
    }
}
