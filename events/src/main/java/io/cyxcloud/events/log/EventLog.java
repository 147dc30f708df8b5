package io.cyxcloud.events.log;

import io.cyxcloud.events.codec.Announcement;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.codec.RulesHeader;
import io.cyxcloud.events.codec.RulesInEffect;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Appends commands and events through one idempotent, non-transactional producer with acks=all.
 * Thread-safe; one instance per process is enough.
 *
 * <p>The producer must stay non-transactional. Readers compare the end offset of a command topic
 * with the last record that they applied, and no reader ever applies a transaction marker.
 *
 * <p>When the buffer set by {@link Limits} is full, an append blocks for {@code blockMax} and then
 * fails.
 */
public final class EventLog implements AutoCloseable {
    /**
     * Buffering and timeout settings of the producer.
     *
     * @param lingerMs how long a record may wait to be batched
     * @param bufferBytesMax memory for unacknowledged records
     * @param blockMax how long an append may wait for buffer space or topic metadata
     * @param deliveryMax how long a record is retried before its append fails
     * @param awaited whether callers wait for acknowledgements. If so, records linger only while
     *     more keep arriving, and compression is off because it needs 128 KiB of buffers for even a
     *     small batch
     */
    public record Limits(
            int lingerMs,
            long bufferBytesMax,
            Duration blockMax,
            Duration deliveryMax,
            boolean awaited) {
        /** For callers that wait for the acknowledgement. */
        public static final Limits LOW_LATENCY =
                new Limits(5, 32L << 20, Duration.ofSeconds(5), Duration.ofSeconds(20), true);

        /**
         * For records that no caller waits for but that must not be lost while the process runs.
         */
        public static final Limits BACKGROUND =
                new Limits(5, 32L << 20, Duration.ofSeconds(5), Duration.ofDays(1));

        /** Creates limits for records that are not awaited and always linger. */
        public Limits(int lingerMs, long bufferBytesMax, Duration blockMax, Duration deliveryMax) {
            this(lingerMs, bufferBytesMax, blockMax, deliveryMax, false);
        }
    }

    /** A request to a broker that was cut off holds back its partitions for this long. */
    private static final int REQUEST_TIMEOUT_MS = 3_000;

    /**
     * A producer otherwise learns of a new leader only when a request to the old one fails. Its
     * first append after a failover would wait for that, long after the brokers have recovered.
     */
    private static final int AWAITED_METADATA_AGE_MS = 2_000;

    /**
     * The first attempt to connect to an address. When requests to all brokers time out, a producer
     * starts again from the bootstrap list, which may name a lost machine several times.
     */
    private static final int AWAITED_CONNECT_MS = 1_500;

    /**
     * A request carries one batch per partition, and the broker syncs each, so this bounds group
     * commit. Kafka's default of 16 KiB holds three commits of 4 KiB objects, or one of 16 KiB.
     */
    private static final int AWAITED_BATCH_BYTES = 128 << 10;

    private final KafkaProducer<byte[], byte[]> producer;
    private final @Nullable GroupCommit groupCommit;
    private final KafkaAccess kafka;
    private final AppendProgress progress = new AppendProgress();
    private final Map<Topic<?>, AvroCodec<?>> codecs = new ConcurrentHashMap<>();

    public EventLog(KafkaAccess kafka, String clientId, Limits limits) {
        this.kafka = kafka;
        Properties properties =
                kafka.with(
                        Map.of(
                                "client.id",
                                clientId,
                                "acks",
                                "all",
                                "enable.idempotence",
                                true,
                                "linger.ms",
                                limits.lingerMs(),
                                // records that arrive during a request are batched into the next
                                // one
                                "max.in.flight.requests.per.connection",
                                1,
                                "buffer.memory",
                                limits.bufferBytesMax(),
                                "max.block.ms",
                                limits.blockMax().toMillis(),
                                "request.timeout.ms",
                                REQUEST_TIMEOUT_MS,
                                "delivery.timeout.ms",
                                (int) limits.deliveryMax().toMillis(),
                                "compression.type",
                                limits.awaited() ? "none" : "lz4"));
        // The relocation of an object with 10,000 parts exceeds the default of 1 MiB.
        properties.putIfAbsent("max.request.size", Topics.RECORD_BYTES_MAX);
        if (limits.awaited()) {
            properties.putIfAbsent("batch.size", AWAITED_BATCH_BYTES);
            properties.putIfAbsent("metadata.max.age.ms", AWAITED_METADATA_AGE_MS);
            properties.put("socket.connection.setup.timeout.ms", AWAITED_CONNECT_MS);
        }
        properties.putIfAbsent("metadata.max.age.ms", KafkaAccess.METADATA_AGE_MS);
        this.producer =
                new KafkaProducer<>(
                        properties, new ByteArraySerializer(), new ByteArraySerializer());
        this.groupCommit = limits.awaited() ? new GroupCommit(producer::flush) : null;
    }

    /**
     * Appends a record to the partition of its key.
     *
     * @return a future that completes with the position once all in-sync replicas have the record,
     *     or fails with {@link LogUnavailableException}
     */
    public <T> CompletableFuture<LogPosition> append(
            Topic<T> topic, byte[] key, T value, Header... headers) {
        int partition;
        try {
            partition = RecordKeys.partition(key, partitionCount(topic));
        } catch (LogUnavailableException e) {
            return CompletableFuture.failedFuture(e);
        }
        return append(topic, partition, key, value, headers);
    }

    /** Appends a record to the given partition. */
    public <T> CompletableFuture<LogPosition> append(
            Topic<T> topic, int partition, byte[] key, T value, Header... headers) {
        return send(topic, partition, key, codec(topic).encode(value), headers);
    }

    /** Appends a record that every consumer skips. */
    public CompletableFuture<LogPosition> appendPadding(Topic<?> topic, int partition) {
        return send(topic, partition, new byte[0], new byte[0]);
    }

    private CompletableFuture<LogPosition> send(
            Topic<?> topic, int partition, byte[] key, byte[] bytes, Header... headers) {
        CompletableFuture<LogPosition> done = new CompletableFuture<>();
        try {
            var record =
                    new ProducerRecord<>(
                            topic.name(),
                            partition,
                            key,
                            bytes,
                            RecordMarker.of(topic.name(), bytes, headers));
            RulesHeader.add(record.headers(), RulesInEffect.cluster().newest());
            if (topic.equals(Topics.HEARTBEATS) || topic.equals(Topics.ROLE_REPORTS)) {
                String text = Announcement.ofThisProcess().text();
                record.headers().add(Announcement.HEADER, text.getBytes(StandardCharsets.UTF_8));
            }
            var _ =
                    producer.send(
                            record,
                            (metadata, failure) -> {
                                if (failure == null) {
                                    done.complete(
                                            new LogPosition(
                                                    metadata.partition(), metadata.offset()));
                                } else {
                                    done.completeExceptionally(unavailable(topic, failure));
                                }
                            });
            if (groupCommit != null) {
                groupCommit.appended();
            }
        } catch (org.apache.kafka.common.KafkaException e) {
            done.completeExceptionally(unavailable(topic, e));
        }
        if (groupCommit == null) {
            progress.began(System.nanoTime());
            var _ =
                    done.whenComplete(
                            (_, failure) -> progress.ended(System.nanoTime(), failure == null));
        }
        return done;
    }

    /**
     * Returns the partition count of a topic, from the producer's metadata cache.
     *
     * @throws LogUnavailableException if no broker responds within {@code blockMax}
     */
    public int partitionCount(Topic<?> topic) {
        try {
            return producer.partitionsFor(topic.name()).size();
        } catch (org.apache.kafka.common.KafkaException e) {
            throw unavailable(topic, e);
        }
    }

    /** Like {@link #partitionCount}, but asks a broker over a new connection. */
    public int fetchPartitionCount(Topic<?> topic) {
        try (var reader = kafka.withShortTimeout().reader(Map.of())) {
            return reader.partitionsFor(topic.name(), Limits.BACKGROUND.blockMax()).size();
        } catch (org.apache.kafka.common.KafkaException e) {
            throw unavailable(topic, e);
        }
    }

    /**
     * Returns how long appends have been waiting without any acknowledgement. It is always zero
     * with {@link Limits#awaited}, whose callers see their own timeouts.
     */
    public Duration stall() {
        return progress.stall(System.nanoTime());
    }

    /** Returns a lookup for record timestamps on the same brokers. */
    public RecordTimes times() {
        return new RecordTimes(kafka);
    }

    /** Waits up to five seconds for pending appends, then closes the producer. */
    @Override
    public void close() {
        if (groupCommit != null) {
            groupCommit.close();
        }
        producer.close(Duration.ofSeconds(5));
    }

    @SuppressWarnings("unchecked") // each topic maps to the codec of its own value type
    private <T> AvroCodec<T> codec(Topic<T> topic) {
        return (AvroCodec<T>)
                codecs.computeIfAbsent(topic, t -> AvroCodec.forEvents(t.valueType()));
    }

    private static LogUnavailableException unavailable(Topic<?> topic, Exception cause) {
        return new LogUnavailableException(
                topic.name() + " is not available: " + cause.getMessage(), cause);
    }
}
