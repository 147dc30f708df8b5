package io.cyxcloud.events.log;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.RangeAssignor;

/** Consumers that share the work of a group, whose position is what they commit themselves. */
public final class GroupConsumer {
    /** A member that was killed holds its partitions for so long. */
    public static final int SESSION_MS = 10_000;

    private static final int BATCH_RECORDS_MAX = 500;
    private static final Duration FAREWELL_MAX = Duration.ofSeconds(2);

    private GroupConsumer() {}

    /** Opens one, which is still to subscribe. A group begins at the beginning. */
    public static KafkaConsumer<byte[], byte[]> open(KafkaAccess kafka, String group) {
        return open(kafka, group, Map.of());
    }

    /** As {@link #open(KafkaAccess, String)}, with additional client properties. */
    public static KafkaConsumer<byte[], byte[]> open(
            KafkaAccess kafka, String group, Map<String, ?> more) {
        Map<String, Object> properties = new HashMap<>(more);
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
                        // gives all up at each change: positions are then the committed ones
                        "partition.assignment.strategy",
                        RangeAssignor.class.getName()));
        return kafka.reader(properties);
    }

    /**
     * Closes one and leaves its group. The group may be waiting for a member that was killed: this
     * one does not.
     */
    public static void leave(Consumer<?, ?> consumer) {
        consumer.close(CloseOptions.timeout(FAREWELL_MAX));
    }
}
