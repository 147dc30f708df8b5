package io.cyxcloud.events.memory;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/** Maps that drop their first entry when one too many is put. The maps are not thread-safe. */
public final class BoundedMaps {

    private BoundedMaps() {}

    /** Drops the key that came first; a new value does not make a key younger. */
    public static <K, V> SequencedMap<K, V> fifo(int entriesMax) {
        return bounded(entriesMax, /* accessOrder= */ false);
    }

    /** Drops the key that was least recently read or written. */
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
