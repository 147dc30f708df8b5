package io.cyxcloud.events.log;

import io.cyxcloud.events.topic.TopicPrefix;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * Connection settings for the Kafka brokers.
 *
 * @param brokers returns comma-separated host:port pairs for each new client, without blocking
 * @param properties additional Kafka client properties, such as security settings
 * @param archive where readers of history find records that were truncated from Kafka; null if they
 *     read only Kafka
 */
public record KafkaAccess(
        Supplier<String> brokers, Map<String, String> properties, @Nullable LogArchive archive) {
    /** A client that reads a topic notices its new partitions within this time. */
    public static final int METADATA_AGE_MS = 10_000;

    /** The group session timeout: how long a killed member keeps its partitions. */
    static final int SESSION_MS = 10_000;

    /**
     * How long a broker holds the fetch of a consumer that only follows a topic. A record ends the
     * wait at once, but any other request of that consumer waits behind the fetch. It must stay
     * below the shortest request timeout.
     */
    static final int FOLLOW_WAIT_MS = 3_000;

    /**
     * Defaults that let a client fail over from a frozen, partitioned or powered-off broker. For
     * metadata requests, a client prefers a connection in progress to opening a new one. With
     * Kafka's defaults it is always reconnecting to the dead broker by the time it retries. These
     * settings keep the longest retry backoff below the shortest reconnect backoff. They also stop
     * the time of each connection attempt from doubling up to 30 s.
     */
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "retry.backoff.max.ms", "100",
                    "reconnect.backoff.ms", "250",
                    "reconnect.backoff.max.ms", "1000",
                    "socket.connection.setup.timeout.ms", "3000",
                    "socket.connection.setup.timeout.max.ms", "3000");

    private static final Duration SHORT_REQUEST_TIMEOUT = Duration.ofSeconds(5);

    public KafkaAccess {
        properties = Map.copyOf(properties);
    }

    public KafkaAccess(String bootstrapServers, Map<String, String> properties) {
        this(() -> bootstrapServers, properties, null);
    }

    /** Returns the brokers that a new client connects to first. */
    public String bootstrapServers() {
        return brokers.get();
    }

    /**
     * Returns the same settings with an archive, which the caller keeps open while they are used.
     */
    public KafkaAccess withArchive(LogArchive history) {
        return new KafkaAccess(brokers, properties, history);
    }

    public static KafkaAccess of(String bootstrapServers) {
        return new KafkaAccess(bootstrapServers, Map.of());
    }

    /**
     * Returns settings for latency-sensitive clients, with a request timeout of 5 seconds instead
     * of 30 unless one is configured. Unsuitable for large responses on slow links.
     */
    public KafkaAccess withShortTimeout() {
        Map<String, String> all = new HashMap<>(properties);
        all.putIfAbsent("request.timeout.ms", String.valueOf(SHORT_REQUEST_TIMEOUT.toMillis()));
        return new KafkaAccess(brokers, all, archive);
    }

    /** Returns the client properties, with {@code overrides} taking precedence. */
    public Properties with(Map<String, ?> overrides) {
        Map<String, Object> all = new HashMap<>(DEFAULTS);
        all.put("enable.metrics.push", "false"); // saves a request and a timer per client
        // The kernel sizes the buffers. Kafka's fixed 64 KiB drops packets on loopback.
        all.put("send.buffer.bytes", "-1");
        all.put("receive.buffer.bytes", "-1");
        all.putAll(properties);
        all.put("bootstrap.servers", bootstrapServers());
        all.putAll(overrides);
        Properties out = new Properties();
        out.putAll(all);
        return out;
    }

    /**
     * Opens a raw-bytes consumer that reads only committed records, does not auto-commit and does
     * not create topics.
     *
     * @param overrides additional client properties, which take precedence
     */
    public KafkaConsumer<byte[], byte[]> reader(Map<String, ?> overrides) {
        Map<String, Object> all = new HashMap<>();
        all.put("enable.auto.commit", false);
        all.put("isolation.level", "read_committed");
        all.put("allow.auto.create.topics", false);
        if (!properties.containsKey("metadata.max.age.ms")) {
            all.put("metadata.max.age.ms", METADATA_AGE_MS);
        }
        all.putAll(overrides);
        return new KafkaConsumer<>(
                with(all), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /**
     * Opens a {@link #reader} in a consumer group, for a {@link ConsumerLoop}. A new group starts
     * at the earliest offset.
     *
     * @param group the group's name without the {@link TopicPrefix}
     * @param overrides additional client properties, which take precedence
     */
    public Consumer<byte[], byte[]> groupConsumer(String group, Map<String, ?> overrides) {
        Map<String, Object> all = new HashMap<>();
        all.put("group.id", TopicPrefix.add(group));
        all.put("auto.offset.reset", "earliest");
        all.put("session.timeout.ms", SESSION_MS);
        all.put("fetch.max.wait.ms", FOLLOW_WAIT_MS);
        // Each rebalance revokes all partitions, so positions reset to the committed offsets.
        all.put("partition.assignment.strategy", RangeAssignor.class.getName());
        all.putAll(overrides);
        return reader(all);
    }
}
