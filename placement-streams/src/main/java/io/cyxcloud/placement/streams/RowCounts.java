package io.cyxcloud.placement.streams;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Counts the rows of one table of an open partition on demand, by scanning them while the fold continues. No counters are stored, so an error cannot outlast a scan. A result is cached for nine times the duration of its scan, which limits counting to a tenth of a core regardless of the row count and the query rate. A scan that exceeds a query's deadline resumes with the next query.
 * 
 * <p>Thread-safe; only one thread scans at a time.
 * @param <C> the type of the resulting counts
 */
public final class RowCounts<C> {
    /**
 * About two milliseconds for chunk rows, which bounds how long closing the partition waits.
 */
    private static final int ROWS_PER_STEP = 500;

    private static final int REST_PER_WORK = 9;

    /**
 * Accumulates rows into counts.
 */
    interface Tally<C> {
        void add(Bytes key, byte[] row);

        C counts();
    }

    /**
 * The result of a count.
 * @param ageMs the time since the scan began
 */
    public record Counted<C>(C counts, long ageMs) {}

    private record Kept<C>(C counts, long beganNs, long untilNs) {}

    private final OpenPartition<?> open;
    private final Rows rows;
    private final Bytes table;
    private final Supplier<? extends Tally<C>> begin;
    private final Semaphore one = new Semaphore(1);
    private volatile @Nullable Kept<C> kept;
    private @Nullable Walk walk; // guarded by the permit

    RowCounts(OpenPartition<?> open, Rows rows, char table, Supplier<? extends Tally<C>> begin) {
        this.open = open;
        this.rows = rows;
        this.table = StoreKeys.table(table);
        this.begin = begin;
    }

    /**
 * Returns the counts, from the cache or from a new scan.
 * @param untilNs the deadline, as a {@link System#nanoTime} value
 * @throws NotServedException if the partition was closed
 * @throws TimeoutException if the deadline passes and no scan has ever completed
 */
    public Counted<C> take(long untilNs) throws InterruptedException, TimeoutException {
        Kept<C> last = kept;
        if (last != null && System.nanoTime() - last.untilNs() < 0) {
            open.read(() -> last); // Throws if the partition was closed.
            return counted(last);
        }
        if (!one.tryAcquire(untilNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            return orLate(last);
        }
        try {
            Kept<C> meanwhile = kept;
            if (meanwhile != null && System.nanoTime() - meanwhile.untilNs() < 0) {
                return counted(meanwhile);
            }
            Walk going = walk == null ? new Walk() : walk;
            walk = going;
            while (!open.read(going::step)) {
                if (System.nanoTime() - untilNs > 0) {
                    return orLate(last);
                }
            }
            walk = null;
            Kept<C> now = going.kept();
            kept = now;
            return counted(now);
        } finally {
            one.release();
        }
    }

    private static <C> Counted<C> orLate(@Nullable Kept<C> last) throws TimeoutException {
        if (last == null) {
            throw new TimeoutException("the first count is still in progress");
        }
        return counted(last);
    }

    private static <C> Counted<C> counted(Kept<C> kept) {
        return new Counted<>(kept.counts(), (System.nanoTime() - kept.beganNs()) / 1_000_000);
    }

    private final class Walk {
        private final long beganNs = System.nanoTime();
        private final Tally<C> tally = begin.get();
        private Bytes next = table;
        private long workedNs;

        /**
 * Scans the next rows and returns whether the scan is complete.
 */
        boolean step() {
            long stepNs = System.nanoTime();
            int[] left = {ROWS_PER_STEP};
            rows.scan(
                    next,
                    StoreKeys.after(table),
                    (key, row) -> {
                        tally.add(key, row);
                        next = StoreKeys.next(key);
                        return --left[0] > 0;
                    });
            workedNs += System.nanoTime() - stepNs;
            return left[0] > 0;
        }

        Kept<C> kept() {
            return new Kept<>(
                    tally.counts(), beganNs, System.nanoTime() + workedNs * REST_PER_WORK);
        }
    }
}
