package io.cyxcloud.events.codec;

import io.cyxcloud.events.value.RulesRange;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The rules version under which this process writes. It never exceeds the one that the cluster has
 * finalized, so every member can read what is written. Thread-safe.
 */
public final class RulesInEffect {
    private static final AtomicReference<RulesRange> CLUSTER =
            new AtomicReference<>(RulesRange.of(RulesRange.SUPPORTED.oldest()));
    private static final ScopedValue<Integer> OF_RECORD = ScopedValue.newInstance();

    private RulesInEffect() {}

    /** Returns the versions that the cluster is known to need. The newest one is finalized. */
    public static RulesRange cluster() {
        return Objects.requireNonNull(CLUSTER.get());
    }

    /** Records what the cluster needs. The caller must have checked that it is supported. */
    public static void raise(RulesRange needed) {
        CLUSTER.accumulateAndGet(needed, RulesRange::max);
    }

    /** Returns the version of the record that this thread folds, or else the finalized one. */
    public static int current() {
        return OF_RECORD.orElse(cluster().newest());
    }

    /** Folds a record, so that its rows and events have the same bytes in every replay. */
    public static void fold(int version, Runnable step) {
        if (version > cluster().newest()) { // The record proves the finalization.
            raise(new RulesRange(RulesRange.FIRST, version));
        }
        ScopedValue.where(OF_RECORD, version).run(step);
    }
}
