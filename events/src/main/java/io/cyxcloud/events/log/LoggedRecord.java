package io.cyxcloud.events.log;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.value.Bytes;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/**
 * An undecoded Kafka record from any topic. Log exports consist of these.
 *
 * @param timestampMs record timestamp set by the writer or the broker, Unix ms
 */
public record LoggedRecord(
        String topic,
        int partition,
        long offset,
        long timestampMs,
        @Nullable Bytes key,
        @Nullable Bytes value,
        List<LoggedHeader> headers) {
    public LoggedRecord {
        headers = List.copyOf(headers);
    }

    /**
     * Decodes the value; empty if the record is foreign or padding.
     *
     * @throws io.cyxcloud.events.codec.UnknownSchemaException if newer software wrote the record
     */
    public <T> Optional<T> read(RecordDecoder<T> decoder) {
        return decoder.read(partition, offset, array(key), array(value), kafkaHeaders());
    }

    /** Returns the record as a consumer of this process would receive it. */
    public ConsumerRecord<byte[], byte[]> toConsumerRecord() {
        return toConsumerRecord(TopicPrefix.add(topic));
    }

    /** Returns the record as a consumer of the topic with this name on the brokers receives it. */
    ConsumerRecord<byte[], byte[]> toConsumerRecord(String name) {
        return new ConsumerRecord<>(
                name,
                partition,
                offset,
                timestampMs,
                TimestampType.CREATE_TIME,
                key == null ? ConsumerRecord.NULL_SIZE : key.size(),
                value == null ? ConsumerRecord.NULL_SIZE : value.size(),
                array(key),
                array(value),
                kafkaHeaders(),
                Optional.empty());
    }

    private Headers kafkaHeaders() {
        Headers kafkaHeaders = new RecordHeaders();
        headers.forEach(header -> kafkaHeaders.add(header.name(), array(header.value())));
        return kafkaHeaders;
    }

    private static byte @Nullable [] array(@Nullable Bytes content) {
        return content == null ? null : content.toArray();
    }

    /** Returns the approximate size in bytes. */
    public int size() {
        int size = topic.length() + 2 * Long.BYTES + Integer.BYTES;
        size += key == null ? 0 : key.size();
        size += value == null ? 0 : value.size();
        for (LoggedHeader header : headers) {
            Bytes content = header.value();
            size += header.name().length() + (content == null ? 0 : content.size());
        }
        return size;
    }
}
