package io.cyxcloud.events.log;

import io.cyxcloud.events.codec.RegistryUnavailableException;
import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.codec.SchemaSource;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.SchemaAdded;
import io.cyxcloud.events.topic.Topics;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The schemas stored in the log itself. Newer software publishes its schemas before using them, so
 * that older processes can read its records. Thread-safe.
 */
public final class LoggedSchemas implements SchemaSource {
    /** The size limit of the schemas in the log: many times those of one release. */
    public static final long BYTES_MAX = 64L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(LoggedSchemas.class);
    private static final Duration REFRESH_INTERVAL_MIN = Duration.ofSeconds(1);
    private static final int API_TIMEOUT_MS = 5_000;

    private final KafkaAccess kafka;
    private final Map<Integer, Schema> known = new HashMap<>();
    private long loggedBytes;
    private long nextRefreshNs = System.nanoTime();

    /** Creates a source that connects on first use. */
    public LoggedSchemas(KafkaAccess kafka) {
        Map<String, String> properties = new HashMap<>(kafka.properties());
        properties.put("default.api.timeout.ms", String.valueOf(API_TIMEOUT_MS));
        this.kafka = new KafkaAccess(kafka.bootstrapServers(), properties);
    }

    @Override
    public synchronized Optional<Schema> find(int id) {
        if (!known.containsKey(id) && System.nanoTime() - nextRefreshNs >= 0) {
            read();
            nextRefreshNs = System.nanoTime() + REFRESH_INTERVAL_MIN.toNanos();
        }
        return Optional.ofNullable(known.get(id));
    }

    /**
     * Publishes the bundled schemas that the log lacks.
     *
     * @return the number of schemas that were missing
     * @throws RegistryUnavailableException if the brokers do not respond, or the schemas would
     *     exceed {@link #BYTES_MAX}
     */
    public int publish(SchemaBundle bundle) {
        return publish(bundle, BYTES_MAX);
    }

    /** Like {@link #publish(SchemaBundle)}, with another limit than {@link #BYTES_MAX}. */
    public synchronized int publish(SchemaBundle bundle, long bytesMax) {
        read();
        List<Schema> missing =
                bundle.schemas().stream()
                        .filter(schema -> !known.containsKey(SchemaBundle.idOf(schema)))
                        .toList();
        long addedBytes = missing.stream().mapToLong(schema -> sizeBytes(schema.toString())).sum();
        if (addedBytes > 0 && loggedBytes + addedBytes > bytesMax) {
            throw new RegistryUnavailableException(
                    "%s has reached its limit of %d MiB. Delete the topic, and run 'cyxcloud topics create' with the newest release"
                            .formatted(Topics.SCHEMAS, bytesMax >> 20),
                    new IllegalStateException(loggedBytes + " bytes are in the log"));
        }
        try (EventLog log = new EventLog(kafka, "cyxcloud-schemas", EventLog.Limits.LOW_LATENCY)) {
            CompletableFuture.allOf(
                            missing.stream()
                                    .map(schema -> append(schema, log))
                                    .toArray(CompletableFuture[]::new))
                    .join();
        } catch (CompletionException e) {
            throw new RegistryUnavailableException(
                    "cannot append to %s: %s".formatted(Topics.SCHEMAS, e.getMessage()), e);
        }
        return missing.size();
    }

    private static CompletableFuture<LogPosition> append(Schema schema, EventLog log) {
        return log.append(
                Topics.SCHEMAS,
                RecordKeys.ofText(schema.getName()),
                new SchemaAdded(schema.toString()));
    }

    private static long sizeBytes(String schema) {
        return schema.getBytes(StandardCharsets.UTF_8).length;
    }

    private void read() {
        loggedBytes = 0;
        try {
            EventTail<SchemaAdded> tail =
                    new EventTail<>(kafka, Topics.SCHEMAS, EventTail.From.BEGINNING);
            try {
                tail.drain((_, _, added) -> {
                    loggedBytes += sizeBytes(added.schema());
                    try {
                        Schema schema = new Schema.Parser().parse(added.schema());
                        known.put(SchemaBundle.idOf(schema), schema);
                    } catch (AvroRuntimeException e) {
                        LOG.warn(
                                "skipped an invalid schema in {}: {}",
                                Topics.SCHEMAS,
                                e.toString());
                    }
                });
            } finally {
                tail.closeIdle();
            }
        } catch (KafkaException e) {
            throw new RegistryUnavailableException(
                    "%s cannot be read: %s".formatted(Topics.SCHEMAS, e.getMessage()), e);
        }
    }
}
