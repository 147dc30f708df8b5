package io.cyxcloud.placement.projection;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.projection.Positions.Step;
import io.cyxcloud.placement.projection.core.Changes;
import io.cyxcloud.placement.projection.core.RecordAt;
import io.cyxcloud.placement.projection.core.Sources;
import io.cyxcloud.placement.projection.core.Sources.Source;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The row changes from a batch of records, and the offsets that they advance to. Both are written in one transaction.
 * @param steps the offset advance of each partition, including partitions that contained only transaction markers
 */
record Batch(Changes changes, Map<TopicPartition, Step> steps) {
    /**
 * Decodes records and folds them into row changes. Not thread-safe.
 */
    static final class Folder {
        private record Decoded(Source<?> source, RecordDecoder<?> decoder) {}

        private final Map<String, Decoded> sources = new HashMap<>();

        Folder(ToIntFunction<Topic<?>> partitionCounts) {
            for (Source<?> source : Sources.ALL) {
                Topic<?> topic = source.topic();
                sources.put(
                        topic.name(),
                        new Decoded(
                                source,
                                RecordDecoder.strict(
                                        topic, () -> partitionCounts.applyAsInt(topic))));
            }
        }

        /**
 * Folds the records into row changes, skipping foreign records.
 * @throws ProjectionException if a record was written by a newer release
 */
        Changes fold(Iterable<ConsumerRecord<byte[], byte[]>> records) {
            Changes changes = new Changes();
            for (ConsumerRecord<byte[], byte[]> record : records) {
                Decoded topic = sources.get(record.topic());
                if (topic == null) {
                    throw new IllegalArgumentException(record.topic() + " is not projected");
                }
                RecordAt at = new RecordAt(record.partition(), record.offset(), record.timestamp());
                try {
                    topic.decoder
                            .read(record)
                            .ifPresent(event -> topic.source.write(event, at, changes));
                } catch (UnreadableRecordException e) {
                    throw new ProjectionException(
                            "%s, partition %d, offset %d: %s. Later records are not projected; upgrade cyxcloud to read this record".formatted(record.topic(), record.partition(), record.offset(), e.getMessage()),
                            e);
                }
            }
            return changes;
        }
    }

    /**
 * Writes and commits the batch. The connection must have auto-commit disabled.
 */
    void write(Connection database) throws SQLException {
        Rows.write(database, changes);
        Positions.advance(database, steps);
        database.commit();
    }
}
