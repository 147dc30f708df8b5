package io.cyxcloud.runtime.log;

import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.StartupWatch;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until every partition has a leader that accepts records. A new topic is listed before then.
 * A producer with several requests in flight must not write yet: if the first is rejected and the
 * second accepted, retries of the first stay out of order forever (KAFKA-15591).
 */
public final class PartitionLeaders {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionLeaders.class);
    private static final Duration STALL_MAX = Duration.ofMinutes(1);
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(5);

    private PartitionLeaders() {}

    /**
     * Returns each partition's end offset once all leaders respond.
     *
     * @throws OperatorException if no additional leader has responded for a minute
     */
    public static Map<TopicPartition, Long> awaitEndOffsets(Admin admin, Collection<String> topics)
            throws InterruptedException {
        return awaitEndOffsets(
                admin,
                topics,
                new StartupWatch(STALL_MAX, "check that all brokers are running", LOG::info));
    }

    /** Returns the end offsets, waiting for as long as {@code startup} sees progress. */
    static Map<TopicPartition, Long> awaitEndOffsets(
            Admin admin, Collection<String> topics, StartupWatch startup)
            throws InterruptedException {
        Map<TopicPartition, Long> ends = new HashMap<>();
        startup.await(() -> {
            try {
                readEndOffsets(admin, topics, ends);
                return Optional.empty();
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("not every partition has a leader", e);
                return Optional.of(
                        "not every partition has a leader (%d have): are all brokers up?"
                                .formatted(ends.size()));
            }
        });
        return ends;
    }

    /** Adds the available end offsets to {@code ends}, even if others are unavailable. */
    private static void readEndOffsets(
            Admin admin, Collection<String> topics, Map<TopicPartition, Long> ends)
            throws InterruptedException, ExecutionException, TimeoutException {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        admin.describeTopics(topics)
                .allTopicNames()
                .get(ATTEMPT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .forEach((name, topic) ->
                        topic.partitions()
                                .forEach(p ->
                                        latest.put(
                                                new TopicPartition(name, p.partition()),
                                                OffsetSpec.latest())));
        ListOffsetsResult offsets = admin.listOffsets(latest);
        try {
            offsets.all().get(ATTEMPT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            for (TopicPartition partition : latest.keySet()) {
                var end = offsets.partitionResult(partition);
                if (end.isDone() && !end.isCompletedExceptionally()) {
                    ends.put(partition, end.get().offset());
                }
            }
        }
    }
}
