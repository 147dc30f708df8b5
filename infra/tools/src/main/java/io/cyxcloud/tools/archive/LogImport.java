package io.cyxcloud.tools.archive;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.broker.TopicDefinition;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.ManifestChain;
import io.cyxcloud.server.backup.core.StepManifest;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Restores an exported log into a new Kafka cluster, preserving each record's key, value, headers,
 * timestamp, partition and order. In {@link Topics#hasReferencedOffsets positioned} topics, offsets
 * are preserved too. In other topics they shift, because transaction markers are not exported.
 * Blocking and not thread-safe.
 */
public final class LogImport {
    /**
     * The progress of an import.
     *
     * @param manifest the last step read
     * @param recordTotal the number of records in all steps
     * @param elapsed the time since the first step began
     */
    public record Progress(StepManifest manifest, long recordTotal, Duration elapsed) {
        public long recordsPerSecond() {
            return manifest.recordsSoFar() * 1_000_000_000L / Math.max(1, elapsed.toNanos());
        }
    }

    private static final int WRITE_TIMEOUT_MS = 60_000;

    private final CyxConfig.Kafka kafka;
    private final BackupStore archive;
    private final Consumer<Progress> onProgress;
    private final Map<TopicPartition, Long> next = new HashMap<>();
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();

    /**
     * Prepares an import.
     *
     * @param onProgress called after each step
     */
    public LogImport(CyxConfig.Kafka kafka, BackupStore archive, Consumer<Progress> onProgress) {
        this.kafka = kafka;
        this.archive = archive;
        this.onProgress = onProgress;
    }

    /**
     * Imports up to the last consistent step.
     *
     * @return that step's manifest
     * @throws OperatorException if the brokers already have a log or the export is damaged; an
     *     import cannot be resumed
     */
    public StepManifest run() throws IOException, InterruptedException {
        ManifestChain chain = new ManifestChain(archive);
        StepManifest last = chain.lastConsistent();
        try (Admin admin =
                Admin.create(
                        BrokerLink.access(kafka).with(Map.of("client.id", "cyxcloud-import")))) {
            ImportTarget log = new ImportTarget(admin, kafka);
            log.begin(partitionCounts(last));
            write(chain, last);
            log.requireEnds(next);
            try (BrokerLink broker = new BrokerLink(kafka)) {
                var _ = broker.createTopics(); // creates the topics that are not exported
            }
            log.finish();
        }
        return last;
    }

    private void write(ManifestChain chain, StepManifest last) throws IOException {
        KafkaProducer<byte[], byte[]> producer = producer();
        try {
            copy(chain, last, producer);
            pad(last, producer);
            producer.flush();
            throwIfFailed();
        } finally {
            producer.close(Duration.ZERO); // anything still unsent has failed
        }
    }

    private void copy(
            ManifestChain chain, StepManifest last, KafkaProducer<byte[], byte[]> producer)
            throws IOException {
        long startNs = System.nanoTime();
        chain.scan(
                last,
                (manifest, records) -> {
                    records.forEach(record -> append(record, producer));
                    onProgress.accept(
                            new Progress(
                                    manifest,
                                    last.recordsSoFar(),
                                    Duration.ofNanos(System.nanoTime() - startNs)));
                });
    }

    private void append(LoggedRecord record, KafkaProducer<byte[], byte[]> producer) {
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        long timestampMs = Math.max(0, record.timestampMs()); // a producer rejects negative ones
        if (Topics.hasReferencedOffsets(record.topic())) {
            pad(partition, record.offset(), timestampMs, producer);
        }
        RecordHeaders headers = new RecordHeaders();
        for (LoggedHeader header : record.headers()) {
            headers.add(header.name(), array(header.value()));
        }
        send(
                new ProducerRecord<>(
                        record.topic(),
                        record.partition(),
                        timestampMs,
                        array(record.key()),
                        array(record.value()),
                        headers),
                producer);
    }

    /**
     * Pads positioned partitions to their exported end offsets, which readers compare positions
     * with.
     */
    private void pad(StepManifest last, KafkaProducer<byte[], byte[]> producer) {
        last.endOffsets()
                .forEach((topic, ends) -> {
                    for (int p = 0; p < ends.size() && Topics.hasReferencedOffsets(topic); p++) {
                        pad(new TopicPartition(topic, p), ends.get(p), last.createdMs(), producer);
                    }
                });
    }

    /** Fills an offset gap with empty records, which every fold skips. */
    private void pad(
            TopicPartition partition,
            long upTo,
            long timestampMs,
            KafkaProducer<byte[], byte[]> producer) {
        while (next.getOrDefault(partition, 0L) < upTo) {
            send(
                    new ProducerRecord<>(
                            partition.topic(),
                            partition.partition(),
                            timestampMs,
                            new byte[0],
                            new byte[0],
                            RecordMarker.of(partition.topic(), new byte[0])),
                    producer);
        }
    }

    private void send(
            ProducerRecord<byte[], byte[]> record, KafkaProducer<byte[], byte[]> producer) {
        throwIfFailed();
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        long expected = next.merge(partition, 1L, Long::sum) - 1;
        var _ =
                producer.send(
                        record,
                        (written, error) -> {
                            if (error == null) {
                                requireCopied(record, expected, written);
                            } else {
                                String reason = "cannot write to " + partition + ": " + error;
                                fail(new OperatorException(withRetryHint(reason), error));
                            }
                        });
    }

    /** Verifies that a record kept its offset and timestamp. */
    private void requireCopied(
            ProducerRecord<byte[], byte[]> record, long expected, RecordMetadata written) {
        if (written.hasOffset() && written.offset() != expected) {
            String reason =
                    "another producer is writing to %s: expected offset %d, got %d"
                            .formatted(record.topic(), expected, written.offset());
            fail(new OperatorException(withRetryHint(reason)));
        } else if (written.timestamp() != record.timestamp()) {
            fail(
                    new OperatorException(
                            withRetryHint(record.topic() + " overwrites record timestamps")));
        }
    }

    private void fail(OperatorException reason) {
        failure.compareAndSet(null, reason);
    }

    private static String withRetryHint(String reason) {
        return reason + ". To try again: " + TopicDefinition.RETRY_IMPORT_ADVICE;
    }

    private void throwIfFailed() {
        RuntimeException failed = failure.get();
        if (failed != null) {
            throw failed;
        }
    }

    private static Map<Topic<?>, Integer> partitionCounts(StepManifest last) {
        Map<String, Topic<?>> known = new HashMap<>();
        Topics.ALL.forEach(topic -> known.put(topic.name(), topic));
        Map<Topic<?>, Integer> counts = new HashMap<>();
        last.endOffsets()
                .forEach((name, ends) -> {
                    Topic<?> topic = known.get(name);
                    if (topic == null) {
                        throw new OperatorException(
                                "unknown topic "
                                        + name
                                        + ": this version of cyxcloud is older than the exported"
                                        + " log");
                    }
                    counts.put(topic, ends.size());
                });
        return counts;
    }

    @SuppressWarnings("NullAway") // Kafka uses null for absent keys and values
    private static byte[] array(@Nullable Bytes content) {
        return content == null ? null : content.toArray();
    }

    /**
     * Creates a producer with one request in flight, so that retries preserve order across leader
     * changes. The import fails if a broker is unavailable for a minute.
     */
    private KafkaProducer<byte[], byte[]> producer() {
        return new KafkaProducer<>(
                BrokerLink.access(kafka)
                        .with(
                                Map.ofEntries(
                                        Map.entry("client.id", "cyxcloud-import"),
                                        Map.entry("acks", "all"),
                                        Map.entry("enable.idempotence", true),
                                        Map.entry("max.in.flight.requests.per.connection", 1),
                                        Map.entry("request.timeout.ms", 15_000),
                                        Map.entry("delivery.timeout.ms", WRITE_TIMEOUT_MS),
                                        Map.entry("max.block.ms", WRITE_TIMEOUT_MS),
                                        Map.entry("linger.ms", 10),
                                        Map.entry("batch.size", 256 << 10),
                                        Map.entry("max.request.size", Topics.RECORD_BYTES_MAX),
                                        Map.entry("compression.type", "lz4"))),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }
}
