package io.cyxcloud.placement.projection;

import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogGapException;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topic.TopicRetention;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.projection.ProjectionPositions.OffsetAdvance;
import io.cyxcloud.placement.projection.ProjectionPositions.Position;
import io.cyxcloud.placement.projection.core.ProjectedTopics;
import io.cyxcloud.placement.projection.core.ProjectedTopics.ProjectedTopic;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed records of the projected topics from given offsets, from the archive and from
 * Kafka, without a consumer group. Not thread-safe. Interrupting the calling thread aborts a
 * blocking call.
 */
final class ProjectionLogReader implements AutoCloseable {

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
        this(
                kafka,
                LogReader.history(
                        kafka,
                        "the projection",
                        Map.of(
                                "max.poll.records",
                                BATCH_RECORDS_MAX,
                                "fetch.max.bytes",
                                FETCH_BYTES_MAX)));
        reader.requireComplete(ProjectionLogReader::mustBeComplete);
    }

    /** Takes ownership of the reader. */
    ProjectionLogReader(KafkaAccess kafka, LogReader reader) {
        this.kafka = kafka;
        this.reader = reader;
        this.recordFolder =
                new ProjectionBatch.RecordFolder(topic -> reader.partitions(topic.name()).size());
    }

    /** Returns offset 0, the topic id and the given generation for every projected partition. */
    Map<TopicPartition, Position> initialPositions(long generation) throws InterruptedException {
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
                                        new Position(topic.topicId().toString(), generation, 0)));
            }
            return all;
        } catch (ExecutionException e) {
            throw new KafkaException("cannot describe the projected topics: " + e.getMessage(), e);
        }
    }

    /**
     * Rebuilds the tables of current state if records that they need have expired.
     *
     * @param positions the offsets in the database
     * @return the offsets in the database afterwards
     */
    Map<TopicPartition, Long> skipExpired(Connection database, Map<TopicPartition, Long> positions)
            throws SQLException {
        List<Topic<?>> topics = new ArrayList<>(ProjectedTopics.STATE);
        topics.addAll(BaselineLoad.AFTER_LOSS.keySet());
        if (Baselines.findAfter(kafka, topics, positions).partitions().isEmpty()) {
            return positions;
        }
        return BaselineLoad.run(database, Baselines.find(kafka, topics), positions, recordFolder);
    }

    /**
     * Starts or restarts reading at the given offsets.
     *
     * @param accessLogSinceMs a new projection does not read older access log records, Unix ms
     * @throws ProjectionException if the log does not contain the next record of a partition
     */
    void seek(Map<TopicPartition, Long> positions, long accessLogSinceMs) {
        nextOffsets.clear();
        nextOffsets.putAll(positions);
        reader.assign(positions.keySet());

        initialEndOffsets = reader.endOffsets(positions.keySet());
        Map<TopicPartition, Long> starts = new HashMap<>();
        positions.forEach((partition, position) -> {
            long end = initialEndOffsets.getOrDefault(partition, 0L);
            if (position > end && !Topics.isUnsynced(partition.topic())) {
                throw gap(partition, position, "the log ends before that offset", null);
            }
            starts.put(
                    partition,
                    position > 0 || mustBeComplete(partition)
                            ? Math.min(position, end)
                            : firstUseful(partition, accessLogSinceMs));
        });
        reader.seek(starts);
    }

    private long firstUseful(TopicPartition partition, long accessLogSinceMs) {
        long sinceMs =
                partition.topic().equals(Topics.ACCESS_LOG.name())
                        ? Math.max(0, accessLogSinceMs)
                        : 0;
        OffsetAndTimestamp first =
                reader.offsetsForTimes(Map.of(partition, sinceMs)).get(partition);
        return first == null ? initialEndOffsets.getOrDefault(partition, 0L) : first.offset();
    }

    /** Returns whether a topic has gained partitions since the last {@link #seek}. */
    boolean hasGrown() {
        return !reader.unassigned().isEmpty();
    }

    /** Returns the next batch, which may be empty. Blocks for up to half a second. */
    ProjectionBatch read() {
        try {
            return fold(reader.nextBatch());
        } catch (LogGapException e) {
            if (e.getsBaseline() && kafka.archive() != null) {
                throw new KafkaException(e.getMessage(), e); // The restart loads the baselines.
            }
            throw new ProjectionException(
                    e.getMessage()
                            + ". The tables cannot be built without them: restore the database from a backup that has projected these offsets",
                    e);
        } catch (OffsetOutOfRangeException e) {
            TopicPartition partition = e.offsetOutOfRangePartitions().keySet().iterator().next();
            if (Topics.isUnsynced(partition.topic())) {
                throw e; // The restart seeks again.
            }
            throw gap(
                    partition,
                    nextOffsets.getOrDefault(partition, 0L),
                    "the log no longer contains that offset",
                    e);
        }
    }

    private ProjectionBatch fold(ConsumerRecords<byte[], byte[]> records) {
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

    /** Other topics fill tables of recent events, or have their whole state in the last record. */
    private static boolean mustBeComplete(TopicPartition partition) {
        return ProjectedTopics.ALL.stream()
                .map(ProjectedTopic::topic)
                .filter(topic -> topic.retention() == TopicRetention.FOREVER)
                .filter(topic ->
                        !ArchivedTopics.expires(topic) || ProjectedTopics.STATE.contains(topic))
                .map(Topic::name)
                .collect(Collectors.toSet())
                .contains(partition.topic());
    }

    private static ProjectionException gap(
            TopicPartition partition, long position, String reason, @Nullable Throwable cause) {
        return new ProjectionException(
                ("%s, partition %d: the projection needs offset %d, but %s. If this is the correct"
                                + " log, run 'cyxcloud projection --reset' to rebuild the tables")
                        .formatted(partition.topic(), partition.partition(), position, reason),
                cause);
    }
}
