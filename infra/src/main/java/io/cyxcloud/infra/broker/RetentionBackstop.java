package io.cyxcloud.infra.broker;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordLookup;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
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

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("retention-backstop").factory());

    /** Starts the hourly check. */
    public RetentionBackstop(KafkaAccess kafka) {
        var _ = timer.scheduleWithFixedDelay(() -> tryRun(kafka), 1, 1, TimeUnit.HOURS);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    private static void tryRun(KafkaAccess kafka) {
        try {
            run(kafka, System.currentTimeMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warn("could not check retention; retrying in an hour: {}", e.toString());
        }
    }

    /**
     * Checks every partition once.
     *
     * @param nowMs Unix ms; nothing is deleted unless the last heartbeat's timestamp agrees with it
     */
    public static void run(KafkaAccess kafka, long nowMs) throws InterruptedException {
        long sinceMs = nowMs - TopicDefinition.KEPT_DAYS.toMillis();
        try (Admin admin = Admin.create(kafka.with(Map.of()));
                RecordLookup lookup = new RecordLookup(kafka)) {
            if (!clocksAgree(lookup, nowMs)) {
                return;
            }
            Map<TopicPartition, OffsetSpec> times = new HashMap<>();
            partitions(admin)
                    .forEach(partition -> times.put(partition, OffsetSpec.forTimestamp(sinceMs)));
            Map<TopicPartition, RecordsToDelete> expired = new HashMap<>();
            AdminAnswers.get(admin.listOffsets(times).all())
                    .forEach((partition, first) -> {
                        if (first.timestamp() > nowMs + RecordLookup.FUTURE_MS) {
                            long kept =
                                    lookup.firstSince(partition, first.offset(), sinceMs, nowMs);
                            LOG.info(
                                    "deleting {} before offset {}: it begins in the future",
                                    partition,
                                    kept);
                            expired.put(partition, RecordsToDelete.beforeOffset(kept));
                        }
                    });
            AdminAnswers.get(admin.deleteRecords(expired).all());
        }
    }

    private static boolean clocksAgree(RecordLookup lookup, long nowMs) {
        TopicPartition heartbeats = new TopicPartition(Topics.HEARTBEATS.name(), 0);
        long end = lookup.end(heartbeats);
        return end > 0
                && lookup.first(heartbeats, end - 1, end)
                        .filter(last ->
                                Math.abs(last.timestamp() - nowMs) <= RecordLookup.FUTURE_MS)
                        .isPresent();
    }

    private static List<TopicPartition> partitions(Admin admin) throws InterruptedException {
        List<String> names =
                Topics.ALL.stream()
                        .filter(topic -> topic.kept() == Topic.Kept.DAYS)
                        .map(Topic::name)
                        .toList();
        List<TopicPartition> partitions = new ArrayList<>();
        AdminAnswers.get(admin.describeTopics(names).allTopicNames())
                .forEach((name, topic) ->
                        topic.partitions()
                                .forEach(p ->
                                        partitions.add(new TopicPartition(name, p.partition()))));
        return partitions;
    }
}
