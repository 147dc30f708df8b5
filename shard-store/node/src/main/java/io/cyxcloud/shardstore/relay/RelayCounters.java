package io.cyxcloud.shardstore.relay;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** The counters behind {@link RelayStats}. Thread-safe. */
final class RelayCounters {
    final LongAdder bytesToDisks = new LongAdder();
    final LongAdder bytesFromDisks = new LongAdder();
    private final Map<RelayRejection, LongAdder> rejections = new EnumMap<>(RelayRejection.class);

    RelayCounters() {
        for (RelayRejection each : RelayRejection.values()) {
            rejections.put(each, new LongAdder());
        }
    }

    void rejected(RelayRejection reason) {
        LongAdder counter = rejections.get(reason);
        if (counter != null) {
            counter.increment();
        }
    }

    Map<RelayRejection, Long> rejected() {
        Map<RelayRejection, Long> sums = new EnumMap<>(RelayRejection.class);
        rejections.forEach((reason, counter) -> sums.put(reason, counter.sum()));
        return sums;
    }
}
