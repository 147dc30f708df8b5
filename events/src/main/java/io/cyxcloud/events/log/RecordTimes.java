package io.cyxcloud.events.log;

import io.cyxcloud.events.topic.Topic;
import java.time.Duration;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Looks up the timestamp of a record. Each lookup opens a new connection, so use it only for
 * interactive requests. Thread-safe.
 */
public final class RecordTimes {
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);

    private final KafkaAccess kafka;

    public RecordTimes(KafkaAccess kafka) {
        this.kafka = kafka;
    }

    /**
     * Returns the timestamp of the record at a position.
     *
     * @return Unix ms; empty if there is no record at that position
     * @throws LogUnavailableException if no broker responds within seconds
     */
    public OptionalLong find(Topic<?> topic, LogPosition position) {
        TopicPartition partition = new TopicPartition(topic.name(), position.partition());
        try (RecordCursor cursor = RecordCursor.uncommitted(kafka, LOOKUP_TIMEOUT)) {
            if (position.partition() < 0
                    || position.partition() >= cursor.partitionCount(topic.name())) {
                return OptionalLong.empty();
            }
            var _ = cursor.open(partition);
            ConsumerRecord<byte[], byte[]> record =
                    position.offset() < cursor.beginning() ? null : cursor.from(position.offset());
            return record == null ? OptionalLong.empty() : OptionalLong.of(record.timestamp());
        } catch (KafkaException e) {
            throw new LogUnavailableException(
                    partition + " is not available: " + e.getMessage(), e);
        }
    }
}
