package io.cyxcloud.events.memory;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Creates maps that evict their eldest entry when they exceed a maximum size. The maps are not
 * thread-safe.
 */
public final class BoundedMaps {

    private BoundedMaps() {}

    /**
     * Returns a map that evicts in insertion order. Replacing a value does not change the order.
     */
    public static <K, V> SequencedMap<K, V> fifo(int entriesMax) {
        return bounded(entriesMax, /* accessOrder= */ false);
    }

    /** Returns a map that evicts the least recently read or written key. */
    public static <K, V> SequencedMap<K, V> lru(int entriesMax) {
        return bounded(entriesMax, /* accessOrder= */ true);
    }

    private static <K, V> SequencedMap<K, V> bounded(int entriesMax, boolean accessOrder) {
        return new LinkedHashMap<>(16, 0.75f, accessOrder) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                return size() > entriesMax;
            }
        };
    }
}
