package io.cyxcloud.shardstore.relay;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/**
 * The counters behind {@link RelayStats}. Thread-safe.
 */
final class RelayCounters {
    final LongAdder bytesToNodes = new LongAdder();
    final LongAdder bytesFromNodes = new LongAdder();
    private final Map<RelayRefusal, LongAdder> refusals = new EnumMap<>(RelayRefusal.class);

    RelayCounters() {
        for (RelayRefusal each : RelayRefusal.values()) {
            refusals.put(each, new LongAdder());
        }
    }

    void refused(RelayRefusal reason) {
        LongAdder counter = refusals.get(reason);
        if (counter != null) {
            counter.increment();
        }
    }

    Map<RelayRefusal, Long> refused() {
        Map<RelayRefusal, Long> sums = new EnumMap<>(RelayRefusal.class);
        refusals.forEach((reason, counter) -> sums.put(reason, counter.sum()));
        return sums;
    }
}
