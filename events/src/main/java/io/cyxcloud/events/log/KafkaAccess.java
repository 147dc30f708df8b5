package io.cyxcloud.events.log;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * How to reach the brokers.
 *
 * @param bootstrapServers host:port, comma-separated
 * @param properties further Kafka client properties (security and the like)
 */
public record KafkaAccess(String bootstrapServers, Map<String, String> properties) {
    private static final Duration FAREWELL_MAX = Duration.ofMillis(20);

    /**
     * What lets a client get away from a broker that is silent: frozen, cut off or without power. A
     * client asks for new leaders where a connection is being made, sooner than make another. With
     * Kafka's defaults it is connecting to the silent broker again before it asks, time after time;
     * so here the longest pause before asking is below the shortest before connecting.
     */
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "retry.backoff.max.ms", "100",
                    "reconnect.backoff.ms", "250",
                    "reconnect.backoff.max.ms", "1000",
                    "socket.connection.setup.timeout.ms", "3000");

    private static final Duration PROMPT_ANSWER_MAX = Duration.ofSeconds(5);

    public KafkaAccess {
        properties = Map.copyOf(properties);
    }

    public static KafkaAccess of(String bootstrapServers) {
        return new KafkaAccess(bootstrapServers, Map.of());
    }

    /**
     * For clients that others wait for: they turn from a silent broker after five seconds, not
     * thirty, unless the properties say otherwise. Not for large answers on slow links.
     */
    public KafkaAccess prompt() {
        Map<String, String> all = new HashMap<>(properties);
        all.putIfAbsent("request.timeout.ms", String.valueOf(PROMPT_ANSWER_MAX.toMillis()));
        return new KafkaAccess(bootstrapServers, all);
    }

    /** These and {@code more} as client properties; {@code more} wins. */
    public Properties with(Map<String, ?> more) {
        Map<String, Object> all = new HashMap<>(DEFAULTS);
        all.putAll(properties);
        all.put("bootstrap.servers", bootstrapServers);
        all.putAll(more);
        Properties out = new Properties();
        out.putAll(all);
        return out;
    }

    /**
     * Opens a consumer of records as they are, whose position nobody commits for it, and which sees
     * what is committed and makes no topic.
     *
     * @param more further client properties; they win
     */
    public KafkaConsumer<byte[], byte[]> reader(Map<String, ?> more) {
        Map<String, Object> all = new HashMap<>();
        all.put("enable.auto.commit", false);
        all.put("isolation.level", "read_committed");
        all.put("allow.auto.create.topics", false);
        all.putAll(more);
        return new KafkaConsumer<>(
                with(all), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /**
     * Closes a consumer that no group waits for, without the half second that a broker takes to
     * answer the fetch under way.
     */
    public static void letGo(Consumer<?, ?> consumer) {
        consumer.close(CloseOptions.timeout(FAREWELL_MAX));
    }
}
