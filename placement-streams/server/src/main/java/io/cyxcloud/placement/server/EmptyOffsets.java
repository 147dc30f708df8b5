package io.cyxcloud.placement.server;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Releases reads that wait for an offset without a record.
 *
 * <p>A linearizable read waits until its partition has applied the offset before the end offset. A
 * transactional producer leaves offsets that no task ever sees: its markers and aborted records. If
 * a partition has waiting reads and made no progress between two steps, this class reads the log
 * after the partition's position and skips the offsets that have no record. Not thread-safe.
 */
final class EmptyOffsets implements AutoCloseable {
    private final ServedPartitions served;
    private final KafkaAccess kafka;
    private Map<TopicPartition, Long> waitingAt = Map.of();
    private @Nullable RecordCursor cursor;

    EmptyOffsets(ServedPartitions served, KafkaAccess kafka) {
        this.served = served;
        this.kafka = kafka;
    }

    /** Blocks for seconds and throws {@code KafkaException} if no broker responds. */
    void step() {
        Map<TopicPartition, Long> before = waitingAt;
        Map<TopicPartition, Long> now = new HashMap<>();
        waitingAt = now;
        served.inputs()
                .forEach((partition, open) -> {
                    if (open.hasWaiters()) {
                        long applied = open.applied();
                        now.put(partition, applied);
                        if (before.getOrDefault(partition, Long.MIN_VALUE) == applied) {
                            open.skip(applied, nextRecord(partition, applied + 1) - 1);
                        }
                    }
                });
    }

    /**
     * Returns the offset of the next committed record, or the end of the committed records. A
     * truncated offset may have had a record, so it is never skipped.
     */
    private long nextRecord(TopicPartition partition, long from) {
        if (cursor == null) {
            cursor = RecordCursor.committed(kafka);
        }
        long end = cursor.open(partition);
        ConsumerRecord<byte[], byte[]> next = cursor.from(from);
        long found = next == null ? end : next.offset();
        return found > from && cursor.isTruncated(from) ? from : found;
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
        }
    }
}
