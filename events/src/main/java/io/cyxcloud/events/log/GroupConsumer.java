package io.cyxcloud.events.log;

import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.RangeAssignor;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Opens and closes consumers that share a consumer group and commit their offsets manually. */
public final class GroupConsumer {
    /** Session timeout: how long a killed member keeps its partitions. */
    public static final int SESSION_MS = 10_000;

    private static final int BATCH_RECORDS_MAX = 500;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private GroupConsumer() {}

    /**
     * Opens a consumer, which the caller must subscribe. A new group starts at the earliest offset.
     */
    public static KafkaConsumer<byte[], byte[]> open(KafkaAccess kafka, String group) {
        return open(kafka, group, Map.of());
    }

    /** Like {@link #open(KafkaAccess, String)}, with additional client properties. */
    public static KafkaConsumer<byte[], byte[]> open(
            KafkaAccess kafka, String group, Map<String, ?> overrides) {
        Map<String, Object> properties = new HashMap<>(overrides);
        properties.putAll(
                Map.of(
                        "group.id",
                        group,
                        "auto.offset.reset",
                        "earliest",
                        "max.poll.records",
                        BATCH_RECORDS_MAX,
                        "session.timeout.ms",
                        SESSION_MS,
                        // revokes all partitions on each rebalance, so positions reset to the
                        // committed offsets
                        "partition.assignment.strategy",
                        RangeAssignor.class.getName()));
        return kafka.reader(properties);
    }

    /**
     * Closes a consumer and leaves its group. Uses a short timeout, because the group may be
     * waiting for a killed member.
     */
    public static void leave(Consumer<?, ?> consumer) {
        consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
    }
}
