package io.cyxcloud.placement.store;

import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Learns from missed lookups which tables have no rows for a bucket. Each command consults the
 * tables of several features that most buckets never use, and a miss searches every level of
 * RocksDB. Any thread may read, but writes must not overlap.
 */
final class EmptyPrefixes {
    private static final int PREFIX_BYTES = 1 + 16;
    private static final int PREFIXES_MAX = 4_096;

    /** A probe costs several lookups. A prime, so that each lookup of a command gets its turn. */
    static final int MISSES_PER_PROBE = 61;

    private final Set<Bytes> empty = ConcurrentHashMap.newKeySet();
    private final AtomicLong missCount = new AtomicLong();
    private final Predicate<Bytes> isEmpty;
    private volatile @Nullable Bytes candidate;

    EmptyPrefixes(Predicate<Bytes> isEmpty) {
        this.isEmpty = isEmpty;
    }

    boolean covers(byte[] key) {
        return key.length >= PREFIX_BYTES && empty.contains(prefix(key));
    }

    void onMiss(byte[] key) {
        if (missCount.incrementAndGet() % MISSES_PER_PROBE == 0 && key.length >= PREFIX_BYTES) {
            candidate = prefix(key);
        }
    }

    long missCount() {
        return missCount.get();
    }

    /** Only the writer probes, so no row can appear between a probe and its entry. */
    void beforeWrite(byte[] key) {
        Bytes missed = candidate;
        candidate = null;
        if (missed != null && isEmpty.test(missed)) {
            if (empty.size() == PREFIXES_MAX) {
                clear();
            }
            empty.add(missed);
        }
        empty.remove(prefix(key));
    }

    /** Must precede any write that {@link #beforeWrite} does not. */
    void clear() {
        empty.clear();
    }

    private static Bytes prefix(byte[] key) {
        return Bytes.wrap(Arrays.copyOf(key, PREFIX_BYTES));
    }
}
