package io.cyxcloud.ingest.erasure.core;

import io.cyxcloud.events.memory.BoundedMaps;

import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * An LRU cache of decode matrices by erasure pattern. A failed node causes the same few patterns
 * repeatedly. Thread-safe, although concurrent callers may compute a matrix twice.
 */
final class DecodeCache {
    /** Enough for all RS(10,4) patterns with up to three lost shards. */
    static final int PATTERNS_MAX = 1024;

    /** The memory limit for the tables of all cached patterns of one code. */
    static final long TABLES_BYTES_MAX = 8 << 20;

    /** The largest table size of any kernel: two 64-byte tables per coefficient. */
    private static final int COEFFICIENT_BYTES = 128;

    /** The shards that are read and the shards that are computed from them, in ascending order. */
    record Pattern(BitSet sources, BitSet wanted) {}

    private final int patternsMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Pattern, Multiplication> products;

    DecodeCache(int patternsMax) {
        this.patternsMax = patternsMax;
        this.products = BoundedMaps.lru(patternsMax);
    }

    /**
     * Creates a cache for a code with k data and m parity shards, whose patterns have up to k times
     * m coefficients.
     */
    static DecodeCache of(int k, int m) {
        long patternBytes = (long) COEFFICIENT_BYTES * k * m;
        return new DecodeCache(Math.clamp(TABLES_BYTES_MAX / patternBytes, 1, PATTERNS_MAX));
    }

    Multiplication get(Pattern pattern, Supplier<Multiplication> computation) {
        lock.lock();
        try {
            Multiplication cached = products.get(pattern);
            if (cached != null) {
                return cached;
            }
        } finally {
            lock.unlock();
        }
        Multiplication computed = computation.get();
        lock.lock();
        try {
            products.put(pattern, computed);
        } finally {
            lock.unlock();
        }
        return computed;
    }

    int patternsMax() {
        return patternsMax;
    }

    int size() {
        lock.lock();
        try {
            return products.size();
        } finally {
            lock.unlock();
        }
    }
}
