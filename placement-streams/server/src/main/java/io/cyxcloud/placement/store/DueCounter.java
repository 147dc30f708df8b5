package io.cyxcloud.placement.store;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.utils.Bytes;

/**
 * Counts the entries of an index by time that are due, and reads each only once. A stored counter
 * cannot do that, because entries become due without being written. Only {@link #count} may run
 * while the task writes.
 */
public final class DueCounter {
    private static final int KEYS_PER_STEP_MAX = 5_000;

    private final Rows rows;
    private final Bytes first;
    private final AtomicLong count = new AtomicLong();

    /** The entries before this key are counted. */
    private Bytes next;

    DueCounter(Rows rows, Bytes first) {
        this.rows = rows;
        this.first = first;
        this.next = first;
    }

    public long count() {
        return count.get();
    }

    /** Notes that an entry which it {@link #hasPassed} was added (1) or dropped (-1). */
    void onChanged(int change) {
        count.addAndGet(change);
    }

    boolean hasPassed(Bytes key) {
        return key.compareTo(next) < 0 && key.compareTo(first) >= 0;
    }

    /** Counts more of the entries before a key, and returns whether all of them are counted. */
    public synchronized boolean advance(Bytes end) {
        if (end.compareTo(next) <= 0) {
            return true;
        }
        List<Bytes> keys = new ArrayList<>();
        rows.scanWithHidden(
                next, end, (key, _) -> keys.add(key) && keys.size() < KEYS_PER_STEP_MAX);
        count.addAndGet(keys.size());
        next = keys.size() < KEYS_PER_STEP_MAX ? end : StoreKeys.next(keys.getLast());
        return next.equals(end);
    }

    /** Like {@link #advance}, but starts again if the time has been set back. */
    public synchronized boolean moveTo(Bytes end) {
        if (end.compareTo(next) < 0) {
            next = first;
            count.set(0);
        }
        return advance(end);
    }
}
