package io.cyxcloud.backup.checkpoint;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Derives the log's growth since the newest checkpoint began from its sizes. Not thread-safe. */
final class LogGrowth {
    private final long logBytesMax;
    private Map<TopicPartition, Long> sizes = Map.of();
    private long seenBytes;
    private long inheritedBytes;

    LogGrowth(long logBytesMax) {
        this.logBytesMax = logBytesMax;
    }

    void onSizes(Map<TopicPartition, Long> measured) {
        Map<TopicPartition, Long> before = sizes;
        sizes = measured;
        if (before.isEmpty() && logBytes() > logBytesMax) {
            inheritedBytes = logBytes();
        }
        sizes.forEach((p, size) -> seenBytes += Math.max(0, size - before.getOrDefault(p, size)));
    }

    /** Notes a complete checkpoint, given the {@link #seenBytes} when it began. */
    void onCheckpoint(long coveredBytes) {
        seenBytes -= coveredBytes;
        inheritedBytes = 0;
    }

    long logBytes() {
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    long seenBytes() {
        return seenBytes;
    }

    /** Includes an oversized log that the leader found, which may or may not be covered. */
    long presumedBytes() {
        return seenBytes + inheritedBytes;
    }
}
