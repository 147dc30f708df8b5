package io.cyxcloud.placement.chunk;

import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.utils.Bytes;

/**
 * Counts the entries of the due index that a sweep has left, and reads each only once. A stored
 * counter cannot do that, because entries become due without being written. Confined to the task's
 * thread, except for {@link #count}.
 */
final class DueCounter {
    private static final int KEYS_PER_STEP_MAX = 5_000;

    private final Rows rows;
    private final AtomicLong count = new AtomicLong();

    /** The entries before this key are counted. */
    private Bytes next = ChunkKeys.dueBefore(0);

    DueCounter(Rows rows) {
        this.rows = rows;
    }

    long count() {
        return count.get();
    }

    /** Notes that an entry was added (1) or dropped (-1). */
    void onChanged(Bytes key, int change) {
        if (key.compareTo(next) < 0) {
            count.addAndGet(change);
        }
    }

    /** Counts more of the entries that are due at a log time in Unix ms. */
    void advance(long nowMs) {
        Bytes end = ChunkKeys.dueBefore(Math.max(0, nowMs) + 1);
        List<Bytes> keys = rows.list(next, end, KEYS_PER_STEP_MAX, (key, _) -> key);
        count.addAndGet(keys.size());
        if (next.compareTo(end) < 0) {
            next = keys.size() < KEYS_PER_STEP_MAX ? end : StoreKeys.next(keys.getLast());
        }
    }
}
