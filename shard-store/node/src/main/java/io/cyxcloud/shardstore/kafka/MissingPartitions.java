package io.cyxcloud.shardstore.kafka;

import java.time.InstantSource;
import java.util.function.IntSupplier;

/**
 * Tells a partition that a restore has undone from one that the producer has yet to notice. One
 * lookup covers all earlier events. Blocking and thread-safe.
 */
final class MissingPartitions {
    private record Lookup(long startedMs, int count) {}

    private final IntSupplier currentCount;
    private final InstantSource clock;
    private volatile Lookup last = new Lookup(Long.MIN_VALUE, 0);

    MissingPartitions(IntSupplier currentCount, InstantSource clock) {
        this.currentCount = currentCount;
        this.clock = clock;
    }

    /** Returns whether the brokers lacked a partition after an event at this Unix time. */
    boolean isMissing(int partition, long eventMs) {
        Lookup known = last;
        if (partition < known.count || eventMs >= known.startedMs) {
            known = new Lookup(clock.millis(), currentCount.getAsInt());
            last = known;
        }
        return partition >= known.count;
    }
}
