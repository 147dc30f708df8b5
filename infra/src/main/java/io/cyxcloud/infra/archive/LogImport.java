package io.cyxcloud.infra.archive;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.archive.core.Cut;
import io.cyxcloud.infra.broker.BrokerLink;
import io.cyxcloud.infra.broker.TopicDefinition;
import io.cyxcloud.infra.config.CyxConfig;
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
 * Makes a new Kafka cluster the log that was exported: every record with its key, value, headers,
 * time and partition, in its order. Where {@link Topics#isPositioned positions count}, each has its
 * offset, too; in the other topics the offsets close up, because the marks of transactions between
 * them are gone. Blocking, for one thread.
 */
public final class LogImport {
    /**
     * How far it is.
     *
     * @param cut the last step that is read
     * @param recordTotal records of all steps
     * @param elapsed since the first
     */
    public record Progress(Cut cut, long recordTotal, Duration elapsed) {
        public long recordsPerSecond() {
            return cut.recordsSoFar() * 1_000_000_000L / Math.max(1, elapsed.toNanos());
        }
    }

    private static final int WRITE_MAX_MS = 60_000;

    private final CyxConfig.Kafka kafka;
    private final Archive archive;
    private final Consumer<Progress> reports;
    private final Map<TopicPartition, Long> next = new HashMap<>();
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();

    /**
     * Prepares one.
     *
     * @param reports told after each step
     */
    public LogImport(CyxConfig.Kafka kafka, Archive archive, Consumer<Progress> reports) {
        this.kafka = kafka;
        this.archive = archive;
        this.reports = reports;
    }

    /**
     * Imports up to the last whole step.
     *
     * @return that step
     * @throws OperatorException when the brokers have a log, or the export is damaged; then the
     *     next import begins anew
     */
    public Cut run() throws IOException, InterruptedException {
        CutChain chain = new CutChain(archive);
        Cut last = chain.lastWhole();
        try (Admin admin =
                Admin.create(
                        BrokerLink.access(kafka).with(Map.of("client.id", "cyxcloud-import")))) {
            EmptyLog log = new EmptyLog(admin, kafka);
            log.begin(partitionCounts(last));
            write(chain, last);
            log.requireEnds(next);
            try (BrokerLink broker = new BrokerLink(kafka)) {
                var _ = broker.createTopics(); // those of which nothing is exported
            }
            log.end();
        }
        return last;
    }

    private void write(CutChain chain, Cut last) throws IOException {
        KafkaProducer<byte[], byte[]> producer = producer();
        try {
            copy(chain, last, producer);
            fill(last, producer);
            producer.flush();
            requireSound();
        } finally {
            producer.close(Duration.ZERO); // what is not written by now has failed
        }
    }

    private void copy(CutChain chain, Cut last, KafkaProducer<byte[], byte[]> producer)
            throws IOException {
        long beganNs = System.nanoTime();
        chain.walk(
                last,
                (cut, records) -> {
                    records.forEach(record -> append(record, producer));
                    reports.accept(
                            new Progress(
                                    cut,
                                    last.recordsSoFar(),
                                    Duration.ofNanos(System.nanoTime() - beganNs)));
                });
    }

    private void append(LoggedRecord record, KafkaProducer<byte[], byte[]> producer) {
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        long timestampMs = Math.max(0, record.timestampMs()); // a producer rejects negative ones
        if (Topics.isPositioned(record.topic())) {
            fill(partition, record.offset(), timestampMs, producer);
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

    /** Up to where it ended: whoever compares positions with the end counts on it. */
    private void fill(Cut last, KafkaProducer<byte[], byte[]> producer) {
        last.ends()
                .forEach((topic, ends) -> {
                    for (int p = 0; p < ends.size() && Topics.isPositioned(topic); p++) {
                        fill(new TopicPartition(topic, p), ends.get(p), last.madeMs(), producer);
                    }
                });
    }

    /** Records without content stand where the log has none: every fold passes over them. */
    private void fill(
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
        requireSound();
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        long expected = next.merge(partition, 1L, Long::sum) - 1;
        var _ =
                producer.send(
                        record,
                        (written, refused) -> {
                            if (refused == null) {
                                requireCopied(record, expected, written);
                            } else {
                                String why = partition + " takes no records: " + refused;
                                fail(new OperatorException(again(why), refused));
                            }
                        });
    }

    /** Whether it has its offset and its time. */
    private void requireCopied(
            ProducerRecord<byte[], byte[]> record, long expected, RecordMetadata written) {
        if (written.hasOffset() && written.offset() != expected) {
            String why =
                    "somebody else writes to %s, as offset %d came to be %d"
                            .formatted(record.topic(), expected, written.offset());
            fail(new OperatorException(again(why)));
        } else if (written.timestamp() != record.timestamp()) {
            fail(new OperatorException(again(record.topic() + " gives records times of its own")));
        }
    }

    private void fail(OperatorException why) {
        failure.compareAndSet(null, why);
    }

    private static String again(String why) {
        return why + ". To try again: " + TopicDefinition.BEGIN_ANEW;
    }

    private void requireSound() {
        RuntimeException failed = failure.get();
        if (failed != null) {
            throw failed;
        }
    }

    private static Map<Topic<?>, Integer> partitionCounts(Cut last) {
        Map<String, Topic<?>> known = new HashMap<>();
        Topics.ALL.forEach(topic -> known.put(topic.name(), topic));
        Map<Topic<?>, Integer> counts = new HashMap<>();
        last.ends()
                .forEach((name, ends) -> {
                    Topic<?> topic = known.get(name);
                    if (topic == null) {
                        throw new OperatorException(
                                name
                                        + " is not a topic of this software: it is older than the log");
                    }
                    counts.put(topic, ends.size());
                });
        return counts;
    }

    @SuppressWarnings("NullAway") // Kafka's absent keys and values
    private static byte[] array(@Nullable Bytes content) {
        return content == null ? null : content.toArray();
    }

    /**
     * One request in flight: what is refused is written again before what follows it, whatever
     * happens to leaders. An import waits for a broker for a minute, and then fails.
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
                                        Map.entry("delivery.timeout.ms", WRITE_MAX_MS),
                                        Map.entry("max.block.ms", WRITE_MAX_MS),
                                        Map.entry("linger.ms", 10),
                                        Map.entry("batch.size", 256 << 10),
                                        Map.entry("max.request.size", Topics.RECORD_BYTES_MAX),
                                        Map.entry("compression.type", "lz4"))),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }
}
