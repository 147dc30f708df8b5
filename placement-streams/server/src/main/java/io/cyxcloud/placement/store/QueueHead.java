package io.cyxcloud.placement.store;

import java.util.function.BinaryOperator;
import org.apache.kafka.common.utils.Bytes;

/**
 * Remembers where the live rows of a key range begin. RocksDB keeps deleted rows until a
 * compaction, so a scan from the start of a queue would pass all that it ever held. {@link
 * SlowGaps} would answer that with one compaction after another. Thread-safe.
 */
final class QueueHead {
    private final Object searching = new Object();
    private final Bytes end;
    private Bytes head;

    /** The lowest key written since the latest search began, which that search may have missed. */
    private Bytes written;

    QueueHead(Bytes prefix) {
        this.end = StoreKeys.after(prefix);
        this.head = prefix;
        this.written = end;
    }

    synchronized Bytes last() {
        return head;
    }

    /** Notes a row that is now in the store. Keys beyond the range have no effect. */
    synchronized void onWritten(Bytes key) {
        head = min(head, key);
        written = min(written, key);
    }

    /**
     * Returns a key before which the range has no row. Writers do not wait for the search.
     *
     * @param firstKey returns the first key from a start to an end, or else that end
     */
    Bytes advance(BinaryOperator<Bytes> firstKey) {
        synchronized (searching) {
            Bytes from;
            synchronized (this) {
                from = head;
                written = end;
            }
            Bytes first = firstKey.apply(from, end);
            synchronized (this) {
                head = min(first, written);
                return head;
            }
        }
    }

    private static Bytes min(Bytes a, Bytes b) {
        return a.compareTo(b) <= 0 ? a : b;
    }
}
