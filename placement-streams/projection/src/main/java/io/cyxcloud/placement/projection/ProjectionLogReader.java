package io.cyxcloud.placement.projection;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topic.TopicRetention;
import io.cyxcloud.placement.projection.ProjectionPositions.OffsetAdvance;
import io.cyxcloud.placement.projection.ProjectionPositions.Position;
import io.cyxcloud.placement.projection.core.ProjectedTopics;
import io.cyxcloud.placement.projection.core.ProjectedTopics.ProjectedTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads committed records of the projected topics from given offsets, without a consumer group. Not
 * thread-safe. Interrupting the calling thread aborts a blocking call.
 */
final class ProjectionLogReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProjectionLogReader.class);

    /**
     * The maximum number of records per database transaction. Larger batches do not lower the cost
     * per record.
     */
    private static final int BATCH_RECORDS_MAX = 5_000;

    /** The maximum size of a fetch response. */
    private static final int FETCH_BYTES_MAX = 16 << 20;

    private final KafkaAccess kafka;
    private final LogReader reader;
    private final ProjectionBatch.RecordFolder recordFolder;
    private final Map<TopicPartition, Long> nextOffsets = new HashMap<>();

    /** The end offsets at the time of the last {@link #seek}. */
    private Map<TopicPartition, Long> initialEndOffsets = Map.of();

    ProjectionLogReader(KafkaAccess kafka) {
        this.kafka = kafka;
        this.reader =
                new LogReader(
                        kafka,
                        Map.of(
                                "auto.offset.reset",
                                "none",
                                "max.poll.records",
                                BATCH_RECORDS_MAX,
                                "fetch.max.bytes",
                                FETCH_BYTES_MAX));
        this.recordFolder =
                new ProjectionBatch.RecordFolder(topic -> reader.partitions(topic.name()).size());
    }

    /** Returns offset 0 and the topic id for every projected partition. */
    Map<TopicPartition, Position> initialPositions() throws InterruptedException {
        List<String> topics =
                ProjectedTopics.ALL.stream().map(ProjectedTopic::topic).map(Topic::name).toList();
        try (Admin admin = Admin.create(kafka.with(Map.of()))) {
            Map<TopicPartition, Position> all = new HashMap<>();
            for (TopicDescription topic :
                    admin.describeTopics(topics).allTopicNames().get().values()) {
                topic.partitions()
                        .forEach(partition ->
                                all.put(
                                        new TopicPartition(topic.name(), partition.partition()),
                                        new Position(topic.topicId().toString(), 0)));
            }
            return all;
        } catch (ExecutionException e) {
            throw new KafkaException("cannot describe the projected topics: " + e.getMessage(), e);
        }
    }

    /**
     * Starts or restarts reading at the given offsets.
     *
     * @throws ProjectionException if the log does not contain the next record of a partition
     */
    void seek(Map<TopicPartition, Long> positions) {
        nextOffsets.clear();
        nextOffsets.putAll(positions);
        reader.assign(positions.keySet());
        Map<TopicPartition, Long> beginningOffsets = reader.beginningOffsets(positions.keySet());
        initialEndOffsets = reader.endOffsets(positions.keySet());
        Map<TopicPartition, Long> starts = new HashMap<>();
        positions.forEach((partition, position) -> {
            long begin = beginningOffsets.getOrDefault(partition, 0L);
            if (position > initialEndOffsets.getOrDefault(partition, 0L)) {
                throw gap(partition, position, "the log ends before that offset", null);
            }
            if (position < begin && isKeptForever(partition)) {
                throw gap(partition, position, "the log begins at " + begin, null);
            }
            if (position < begin && position > 0) {
                LOG.warn(
                        "{}: skipping offsets {} to {}, which are no longer in the log",
                        partition,
                        position,
                        begin - 1);
            }
            starts.put(partition, Math.max(position, begin));
        });
        reader.seek(starts);
    }

    /** Returns the next batch, which may be empty. Blocks for up to half a second. */
    ProjectionBatch read() {
        ConsumerRecords<byte[], byte[]> records;
        try {
            records = reader.nextBatch();
        } catch (OffsetOutOfRangeException e) {
            TopicPartition partition = e.offsetOutOfRangePartitions().keySet().iterator().next();
            throw gap(
                    partition,
                    nextOffsets.getOrDefault(partition, 0L),
                    "the log no longer contains that offset",
                    e);
        }
        Map<TopicPartition, OffsetAdvance> steps = new HashMap<>();
        for (TopicPartition partition : reader.assignment()) {
            long from = nextOffsets.getOrDefault(partition, 0L);
            long to = reader.position(partition);
            if (to != from) {
                steps.put(
                        partition,
                        new OffsetAdvance(from, to, latestMs(records.records(partition))));
            }
        }
        ProjectionBatch batch = new ProjectionBatch(recordFolder.fold(records), steps);
        steps.forEach((partition, step) -> nextOffsets.put(partition, step.to()));
        return batch;
    }

    /**
     * Returns the total lag in offsets, based on the end offsets that the brokers last reported.
     */
    long lag() {
        return nextOffsets.entrySet().stream()
                .mapToLong(entry ->
                        reader.lag(entry.getKey())
                                .orElse(
                                        initialEndOffsets.getOrDefault(entry.getKey(), 0L)
                                                - entry.getValue()))
                .sum();
    }

    @Override
    public void close() {
        reader.close();
    }

    private static long latestMs(List<ConsumerRecord<byte[], byte[]>> records) {
        return records.isEmpty() ? 0 : records.getLast().timestamp();
    }

    private static boolean isKeptForever(TopicPartition partition) {
        return ProjectedTopics.ALL.stream()
                .map(ProjectedTopic::topic)
                .filter(topic -> topic.retention() == TopicRetention.FOREVER)
                .map(Topic::name)
                .collect(Collectors.toSet())
                .contains(partition.topic());
    }

    private static ProjectionException gap(
            TopicPartition partition, long position, String reason, @Nullable Throwable cause) {
        return new ProjectionException(
                ("%s, partition %d: the projection needs offset %d, but %s. If this is the correct"
                                + " log, run 'cyxcloud projection reset' to rebuild the tables")
                        .formatted(partition.topic(), partition.partition(), position, reason),
                cause);
    }
}
