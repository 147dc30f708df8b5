package io.cyxcloud.placement.integrity;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides whether a transaction commits its input offsets. Kafka Streams commits after every record
 * and punctuation, which costs five synced writes. A transaction without records and offsets costs
 * nothing, because the producer completes it without a request.
 *
 * <p>Offsets are left out if the transaction wrote nothing and consumed only heartbeats. The next
 * owner of the partition reads those heartbeats again, against the cluster map that they did not
 * change. Confined to the producer's stream thread.
 */
final class OffsetCommits {
    /**
     * The next owner reads the heartbeats of this time again, or {@link #DEFERRED_COUNT} if that is
     * more.
     */
    static final Duration DEFERRAL_MAX = Duration.ofSeconds(30);

    static final int DEFERRED_COUNT = 2_000;

    private final String heartbeats;
    private final Map<TopicPartition, Long> committed = new HashMap<>();
    private final Map<TopicPartition, Long> pending = new HashMap<>();
    private boolean hasRecords;
    private long pendingNs;
    private long heartbeatsCommittedNs;

    /** Takes the name of the heartbeat topic. */
    OffsetCommits(String heartbeats) {
        this.heartbeats = heartbeats;
    }

    void onBegin() {
        hasRecords = false;
        pending.clear();
    }

    void onSend() {
        hasRecords = true;
    }

    /** Returns whether the offsets must be added to the open transaction. */
    boolean include(Map<TopicPartition, OffsetAndMetadata> offsets, long nowNs) {
        boolean isNeeded =
                hasRecords
                        || offsets.entrySet().stream()
                                .anyMatch(
                                        one -> isDue(one.getKey(), one.getValue().offset(), nowNs));
        if (isNeeded) {
            offsets.forEach((partition, next) -> pending.put(partition, next.offset()));
            pendingNs = nowNs;
        }
        return isNeeded;
    }

    void onCommitted() {
        if (pending.keySet().stream().anyMatch(this::isHeartbeats)) {
            heartbeatsCommittedNs = pendingNs;
        }
        committed.putAll(pending);
        pending.clear();
    }

    private boolean isDue(TopicPartition partition, long offset, long nowNs) {
        Long before = committed.get(partition);
        if (before == null || offset < before) {
            return true;
        }
        return offset > before
                && (!isHeartbeats(partition)
                        || (offset - before >= DEFERRED_COUNT
                                && nowNs - heartbeatsCommittedNs >= DEFERRAL_MAX.toNanos()));
    }

    private boolean isHeartbeats(TopicPartition partition) {
        return partition.topic().equals(heartbeats);
    }
}
