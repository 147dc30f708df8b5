package io.cyxcloud.runtime.metrics;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;

/**
 * Meters that share a name, one per label combination, each created on first use. Thread-safe.
 *
 * @param <K> the label values
 * @param <M> the meter type
 */
public final class MeterFamily<K, M> {
    private final ConcurrentMap<K, M> meters = new ConcurrentHashMap<>();
    private final Function<K, M> factory;

    /** Creates a family. The factory registers a meter, and runs once per label combination. */
    public MeterFamily(Function<K, M> factory) {
        this.factory = factory;
    }

    /** Returns the meter with these labels. It is kept, so labels must come from a bounded set. */
    public M of(K labels) {
        M meter = meters.get(labels); // Try get() first, because computeIfAbsent may take a lock.
        return meter == null ? meters.computeIfAbsent(labels, factory) : meter;
    }
}
