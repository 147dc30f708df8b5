package io.cyxcloud.placement.projection;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.codec.Redactor;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.projection.ProjectionPositions.OffsetAdvance;
import io.cyxcloud.placement.projection.core.ProjectedTopics;
import io.cyxcloud.placement.projection.core.ProjectedTopics.ProjectedTopic;
import io.cyxcloud.placement.projection.core.RecordCoordinates;
import io.cyxcloud.placement.projection.core.RowChanges;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The row changes from a batch of records, and the offsets that they advance to. Both are written
 * in one transaction.
 *
 * @param steps the offset advance of each partition, including partitions that contained only
 *     transaction markers
 */
record ProjectionBatch(RowChanges changes, Map<TopicPartition, OffsetAdvance> steps) {
    /** Decodes records and folds them into row changes. Not thread-safe. */
    static final class RecordFolder {
        private record SourceDecoder(ProjectedTopic<?> source, RecordDecoder<?> decoder) {}

        private final Map<String, SourceDecoder> sources = new HashMap<>();

        RecordFolder(ToIntFunction<Topic<?>> partitionCounts) {
            for (ProjectedTopic<?> source : ProjectedTopics.ALL) {
                Topic<?> topic = source.topic();
                sources.put(
                        topic.name(),
                        new SourceDecoder(
                                source,
                                RecordDecoder.strict(topic, () -> partitionCounts.applyAsInt(topic))
                                        .withApicurio()));
            }
        }

        /**
         * Folds the records into row changes, skipping foreign records.
         *
         * @throws ProjectionException if a record was written by a newer release
         */
        RowChanges fold(Iterable<ConsumerRecord<byte[], byte[]>> records) {
            RowChanges changes = new RowChanges();
            for (ConsumerRecord<byte[], byte[]> record : records) {
                SourceDecoder topic = sources.get(record.topic());
                if (topic == null) {
                    throw new IllegalArgumentException(record.topic() + " is not projected");
                }
                RecordCoordinates at =
                        new RecordCoordinates(
                                record.partition(),
                                record.offset(),
                                record.timestamp(),
                                Redactor.isRedacted(record.headers()));
                try {
                    topic.decoder
                            .read(record)
                            .ifPresent(event -> topic.source.write(event, at, changes));
                } catch (UnreadableRecordException e) {
                    throw new ProjectionException(
                            "%s, partition %d, offset %d: %s. Later records are not projected; upgrade cyxcloud to read this record"
                                    .formatted(
                                            record.topic(),
                                            record.partition(),
                                            record.offset(),
                                            e.getMessage()),
                            e);
                }
            }
            return changes;
        }
    }

    /** Writes and commits the batch. The connection must have auto-commit disabled. */
    void write(Connection database) throws SQLException {
        RowChangeWriter.write(database, changes);
        ProjectionPositions.advance(database, steps);
        database.commit();
    }
}
