package io.cyxcloud.backup.checkpoint;

import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/** Tracks {@link Truncation#purgedBeforeMs}. Not thread-safe. */
final class PurgedTime {
    /** Dropping an entry only delays the time. */
    private static final int PENDING_MAX = 1_000;

    /** The truncation limits of past checkpoints, by their time, until the log has reached them. */
    private final NavigableMap<Long, Map<TopicPartition, Long>> pending = new TreeMap<>();

    private long beforeMs;

    PurgedTime(long beforeMs) {
        this.beforeMs = beforeMs;
    }

    long beforeMs() {
        return beforeMs;
    }

    void add(long erasedMs, Map<TopicPartition, Long> limits, OptionalLong stableSinceMs) {
        // During a growth, a row that one partition has removed can remain in another.
        boolean wasStable = erasedMs >= stableSinceMs.orElse(Long.MAX_VALUE);
        if (wasStable && erasedMs > beforeMs && pending.size() < PENDING_MAX) {
            pending.put(erasedMs, limits);
        }
    }

    void advance(Predicate<Map<TopicPartition, Long>> isReached) {
        while (!pending.isEmpty() && isReached.test(pending.firstEntry().getValue())) {
            beforeMs = Math.max(beforeMs, pending.pollFirstEntry().getKey());
        }
    }
}
