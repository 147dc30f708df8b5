package io.cyxcloud.placement.runtime;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records that this process has seen in the log, and the first finding that contradicts them.
 * Tasks and producers add evidence; the log monitor compares it with the brokers and publishes the
 * finding. Evidence outlives the task that added it. Thread-safe.
 */
public final class LogEvidence {
    private static final Logger LOG = LoggerFactory.getLogger(LogEvidence.class);

    private final Map<TopicPartition, RecordAnchor> consumed = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> acknowledged = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> emitted = new ConcurrentHashMap<>();
    private final AtomicReference<Optional<String>> finding =
            new AtomicReference<>(Optional.empty());
    private volatile int recoveredPartitionCount;

    /** Records that the log lost records. Only the first finding is kept. */
    public void report(String evidence) {
        if (finding.getAndUpdate(known -> known.or(() -> Optional.of(evidence))).isEmpty()) {
            LOG.error(
                    "The event log lost records: {}. Shard deletion stops until 'cyxcloud recover' has run",
                    evidence);
        }
    }

    /** Returns the first finding. No shard may be deleted while there is one. */
    public Optional<String> finding() {
        return finding.get();
    }

    /** Returns the count of object partitions when this generation began; 0 if it had not grown. */
    public int recoveredPartitionCount() {
        return recoveredPartitionCount;
    }

    public void setRecoveredPartitionCount(int count) {
        recoveredPartitionCount = count;
    }

    /** Returns the highest record that a fold has applied, by source partition. */
    public Map<TopicPartition, RecordAnchor> consumed() {
        return Map.copyOf(consumed);
    }

    /** Returns the highest offset that brokers acknowledged, by partition written. */
    public Map<TopicPartition, Long> acknowledged() {
        return Map.copyOf(acknowledged);
    }

    /** Returns the highest offset that brokers acknowledged in a partition; -1 if none. */
    public long acknowledged(TopicPartition partition) {
        return acknowledged.getOrDefault(partition, -1L);
    }

    public void addAcknowledged(TopicPartition partition, long offset) {
        acknowledged.merge(partition, offset, Math::max);
    }

    /**
     * Returns, for each event partition that was not checked since its task opened, the offset of
     * the last command for which the store has emitted events; -1 if there is none.
     */
    public Map<TopicPartition, Long> uncheckedEvents() {
        return Map.copyOf(emitted);
    }

    public void eventsChecked(TopicPartition events, long commandOffset) {
        emitted.remove(events, commandOffset);
    }

    /** Discards everything: a reconciliation has replaced the topics that it refers to. */
    public void reset() {
        consumed.clear();
        acknowledged.clear();
        emitted.clear();
        finding.set(Optional.empty());
    }

    void addEmitted(TopicPartition events, long commandOffset) {
        emitted.put(events, commandOffset);
    }

    /** Called by the one task that folds the partition. */
    void addConsumed(TopicPartition source, RecordAnchor anchor) {
        RecordAnchor known = consumed.get(source);
        if (known == null || known.offset() < anchor.offset()) {
            consumed.put(source, anchor);
        } else if (known.offset() == anchor.offset() && !known.equals(anchor)) {
            report(replaced(source, known));
        }
    }

    /** Describes an anchor whose record is no longer in the log. */
    public static String replaced(TopicPartition source, RecordAnchor anchor) {
        return "%s no longer has the record that was applied at offset %d"
                .formatted(source, anchor.offset());
    }
}
