package io.cyxcloud.runtime.log;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes expired records that a wrong clock keeps from Kafka's time-based retention.
 *
 * <p>Kafka deletes a partition's segments oldest first, each when its highest timestamp has
 * expired. One record stamped a year ahead therefore keeps every later segment for a year. Once an
 * hour this finds such partitions among the topics that are kept for days, and deletes up to the
 * first record that is within the retention period. Thread-safe.
 */
public final class RetentionBackstop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionBackstop.class);

    /**
     * Kafka's default {@code segment.ms} plus a day. A record normally outlives its retention by
     * less.
     */
    private static final Duration SEGMENT_AGE_MAX = Duration.ofDays(8);

    private final BackgroundThread thread = new BackgroundThread("retention-backstop");

    /** Starts the hourly check. */
    public RetentionBackstop(KafkaAccess kafka) {
        thread.start(() -> runHourly(kafka));
    }

    @Override
    public void close() {
        thread.interrupt(Duration.ZERO);
    }

    private void runHourly(KafkaAccess kafka) throws InterruptedException {
        while (thread.pause(Duration.ofHours(1))) {
            try {
                run(kafka, System.currentTimeMillis());
            } catch (RuntimeException e) {
                LOG.warn("could not check retention; retrying in an hour: {}", e.toString());
            }
        }
    }

    /**
     * Checks every partition once.
     *
     * @param nowMs Unix ms; nothing is deleted unless the last heartbeat's timestamp agrees with it
     */
    public static void run(KafkaAccess kafka, long nowMs) throws InterruptedException {
        long sinceMs = nowMs - TopicDefinition.SHORT_RETENTION.toMillis();
        try (Admin admin = Admin.create(kafka.with(Map.of()));
                RecordCursor cursor = RecordCursor.committed(kafka)) {
            if (!clocksAgree(cursor, nowMs)) {
                return;
            }
            Map<TopicPartition, RecordsToDelete> expired = new HashMap<>();
            for (TopicPartition partition : partitions(admin)) {
                long begin = offset(admin, partition, OffsetSpec.earliest()).offset();
                var _ = cursor.open(partition);
                if (isOverdue(cursor.from(begin), nowMs)) {
                    ListOffsetsResultInfo first =
                            offset(admin, partition, OffsetSpec.forTimestamp(sinceMs));
                    long retained =
                            first.offset() >= 0
                                            && first.timestamp() <= nowMs + RecordCursor.FUTURE_MS
                                    ? first.offset()
                                    : cursor.firstSince(
                                            Math.max(begin, first.offset()), sinceMs, nowMs);
                    LOG.info(
                            "deleting the expired records of {} before offset {}",
                            partition,
                            retained);
                    expired.put(partition, RecordsToDelete.beforeOffset(retained));
                }
            }
            AdminFutures.get(admin.deleteRecords(expired).all());
        }
    }

    /** Returns whether the first record is from the future, or Kafka should have deleted it. */
    private static boolean isOverdue(@Nullable ConsumerRecord<byte[], byte[]> first, long nowMs) {
        long oldestMs = nowMs - TopicDefinition.SHORT_RETENTION.plus(SEGMENT_AGE_MAX).toMillis();
        return first != null
                && (first.timestamp() < oldestMs
                        || first.timestamp() > nowMs + RecordCursor.FUTURE_MS);
    }

    private static ListOffsetsResultInfo offset(
            Admin admin, TopicPartition partition, OffsetSpec spec) throws InterruptedException {
        return AdminFutures.get(
                admin.listOffsets(Map.of(partition, spec)).partitionResult(partition));
    }

    private static boolean clocksAgree(RecordCursor cursor, long nowMs) {
        TopicPartition heartbeats = new TopicPartition(Topics.HEARTBEATS.name(), 0);
        long end = cursor.open(heartbeats);
        ConsumerRecord<byte[], byte[]> last = end > 0 ? cursor.at(end - 1) : null;
        return last != null && Math.abs(last.timestamp() - nowMs) <= RecordCursor.FUTURE_MS;
    }

    /** Returns the partitions of the topics that are kept for days, unless that was changed. */
    private static List<TopicPartition> partitions(Admin admin) throws InterruptedException {
        List<ConfigResource> topics =
                Topics.ALL.stream()
                        .filter(topic -> topic.retention() == Topic.TopicRetention.DAYS)
                        .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                        .toList();
        String retentionMs = String.valueOf(TopicDefinition.SHORT_RETENTION.toMillis());
        List<String> names =
                AdminFutures.get(admin.describeConfigs(topics).all()).entrySet().stream()
                        .filter(topic ->
                                retentionMs.equals(topic.getValue().get("retention.ms").value()))
                        .map(topic -> topic.getKey().name())
                        .toList();
        List<TopicPartition> partitions = new ArrayList<>();
        AdminFutures.get(admin.describeTopics(names).allTopicNames())
                .forEach((name, topic) ->
                        topic.partitions()
                                .forEach(p ->
                                        partitions.add(new TopicPartition(name, p.partition()))));
        return partitions;
    }
}
