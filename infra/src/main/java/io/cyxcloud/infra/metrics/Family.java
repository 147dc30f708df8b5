package io.cyxcloud.infra.metrics;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;

/**
 * Meters that share a name, one per label combination, each created on first use. Thread-safe.
 * @param <K> the label values
 * @param <M> the meter type
 */
final class Family<K, M> {
    private final ConcurrentMap<K, M> made = new ConcurrentHashMap<>();
    private final Function<K, M> make;

    Family(Function<K, M> make) {
        this.make = make;
    }

    M of(K labels) {
        M meter = made.get(labels); // Try get() first, because computeIfAbsent may take a lock.
        return meter == null ? made.computeIfAbsent(labels, make) : meter;
    }
}
