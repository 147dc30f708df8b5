package io.cyxcloud.server.metrics;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;

/**
 * Meters that share a name, one per label combination, each created on first use. Thread-safe.
 *
 * @param <K> the label values
 * @param <M> the meter type
 */
final class MeterFamily<K, M> {
    private final ConcurrentMap<K, M> meters = new ConcurrentHashMap<>();
    private final Function<K, M> factory;

    MeterFamily(Function<K, M> factory) {
        this.factory = factory;
    }

    M of(K labels) {
        M meter = meters.get(labels); // Try get() first, because computeIfAbsent may take a lock.
        return meter == null ? meters.computeIfAbsent(labels, factory) : meter;
    }
}
