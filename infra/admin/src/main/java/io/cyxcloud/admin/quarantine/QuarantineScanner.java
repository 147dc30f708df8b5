package io.cyxcloud.admin.quarantine;

import io.cyxcloud.admin.quarantine.core.Quarantine;
import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.ConsumerLoop;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.quarantine.QuarantineEvent;
import io.cyxcloud.events.quarantine.QuarantineEvent.NewerRecordFound;
import io.cyxcloud.events.quarantine.QuarantineEvent.NewerRecordPassed;
import io.cyxcloud.events.quarantine.QuarantineEvent.RecordsQuarantined;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads every topic and reports foreign and newer records to {@code cyx.quarantine}.
 *
 * <p>The scanner only reports. Each consumer skips foreign records by itself, with the same {@link
 * RecordDecoder}, so no state depends on how far the scanner has come. The metadata instances share
 * the partitions as one consumer group. A record is reported before its offset is committed.
 *
 * <p>At a record of newer software the scanner stops reading that partition, as a fold does. The
 * upgraded scanner resumes there and clears the alert.
 *
 * <p>One thread scans; any thread may close.
 */
public final class QuarantineScanner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuarantineScanner.class);
    private static final String GROUP = "cyx-quarantine";

    /** No request waits for the scanner, so it fetches rarely and in large batches. */
    private static final Duration FETCH_WAIT = Duration.ofSeconds(2);

    private static final int FETCH_BYTES_MIN = 1 << 20;
    private static final int FETCH_BYTES_MAX = 4 << 20;
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(30);

    /** Fewer records, such as the heartbeats of an idle cluster, are not worth a sync. */
    private static final int COMMIT_RECORDS_MIN = 2_000;

    /** A reason may quote the foreign record, which can be large. */
    private static final int REASON_CHARS_MAX = 200;

    private final KafkaAccess kafka;
    private final EventLog log;
    private final ConsumerLoop loop;

    /**
     * Starts scanning.
     *
     * @param log not closed with the scanner
     */
    public QuarantineScanner(KafkaAccess kafka, EventLog log) {
        this.kafka = kafka;
        this.log = log;
        Map<String, ?> properties =
                Map.of(
                        "fetch.min.bytes", FETCH_BYTES_MIN,
                        "fetch.max.bytes", FETCH_BYTES_MAX,
                        "fetch.max.wait.ms", (int) FETCH_WAIT.toMillis());
        this.loop =
                new ConsumerLoop(
                        "quarantine-scanner",
                        Topics.ALL,
                        () -> kafka.groupConsumer(GROUP, properties),
                        Scan::new);
    }

    @Override
    public void close() {
        loop.close();
    }

    private static String printable(String reason) {
        String text = reason.replaceAll("\\p{C}", "?");
        return text.length() <= REASON_CHARS_MAX
                ? text
                : text.substring(0, REASON_CHARS_MAX) + "...";
    }

    /** One consumer's lifetime. After a fault, a new scan resumes at the committed offsets. */
    private final class Scan implements ConsumerLoop.Handler {
        private final Map<String, RecordDecoder<?>> decoders = new HashMap<>();

        /** The offset of the newer record that was reported for a partition. */
        private final Map<TopicPartition, Long> blocked = new HashMap<>();

        private final Consumer<byte[], byte[]> consumer;
        private boolean reassigned;
        private long uncommittedCount;
        private long committedNs = System.nanoTime();

        Scan(Consumer<byte[], byte[]> consumer) {
            this.consumer = consumer;
        }

        /** Decoders are created on first use, because all of them together delay startup. */
        private RecordDecoder<?> newDecoder(String name) {
            Topic<?> topic =
                    Topics.ALL.stream()
                            .filter(one -> one.name().equals(name))
                            .findFirst()
                            .orElseThrow();
            return RecordDecoder.strict(topic, () -> log.partitionCount(topic));
        }

        @Override
        public Duration pollTimeout() {
            return FETCH_WAIT;
        }

        @Override
        public void onRecords(ConsumerRecords<byte[], byte[]> records) {
            if (reassigned) {
                reassigned = false;
                loadBlocked();
            }
            List<QuarantineEvent> events = new ArrayList<>();
            records.partitions().forEach(p -> scan(p, records.records(p), events));
            report(events);
            uncommittedCount += records.count();
            if (uncommittedCount >= COMMIT_RECORDS_MIN
                    && System.nanoTime() - committedNs > COMMIT_INTERVAL.toNanos()) {
                uncommittedCount = 0;
                consumer.commitAsync();
                committedNs = System.nanoTime();
            }
        }

        private void loadBlocked() {
            blocked.clear();
            try (QuarantineLog reported = new QuarantineLog(kafka)) {
                Quarantine state = reported.read();
                for (TopicPartition partition : consumer.assignment()) {
                    state.blocking(TopicPrefix.strip(partition.topic()), partition.partition())
                            .ifPresent(found -> blocked.put(partition, found.offset()));
                }
            }
        }

        private void scan(
                TopicPartition partition,
                List<ConsumerRecord<byte[], byte[]>> records,
                List<QuarantineEvent> events) {
            RecordDecoder<?> decoder =
                    decoders.computeIfAbsent(partition.topic(), this::newDecoder);
            for (ConsumerRecord<byte[], byte[]> record : records) {
                Decoded<?> decoded = decoder.classify(record);
                long offset = record.offset();
                if (decoded instanceof Decoded.Newer<?> newer) {
                    consumer.seek(partition, offset);
                    consumer.pause(List.of(partition));
                    blocked.put(partition, offset);
                    events.add(
                            new NewerRecordFound(
                                    TopicPrefix.strip(record.topic()),
                                    record.partition(),
                                    offset,
                                    printable(newer.reason())));
                    return;
                }
                if (offset >= blocked.getOrDefault(partition, Long.MAX_VALUE)) {
                    blocked.remove(partition);
                    events.add(
                            new NewerRecordPassed(
                                    TopicPrefix.strip(record.topic()), record.partition()));
                }
                if (decoded instanceof Decoded.Foreign<?> foreign) {
                    add(record, printable(foreign.reason()), events);
                }
            }
        }

        /** Extends the last run if the record continues it, so that a flood takes few events. */
        private static void add(
                ConsumerRecord<byte[], byte[]> record,
                String reason,
                List<QuarantineEvent> events) {
            long first = record.offset();
            if (!events.isEmpty()
                    && events.getLast() instanceof RecordsQuarantined run
                    && run.topic().equals(TopicPrefix.strip(record.topic()))
                    && run.partition() == record.partition()
                    && run.lastOffset() + 1 == record.offset()
                    && run.reason().equals(reason)) {
                first = run.firstOffset();
                events.removeLast();
            }
            events.add(
                    new RecordsQuarantined(
                            TopicPrefix.strip(record.topic()),
                            record.partition(),
                            first,
                            record.offset(),
                            reason));
        }

        private void report(List<QuarantineEvent> events) {
            if (events.isEmpty()) {
                return;
            }
            LOG.warn("{} quarantine events, the first is {}", events.size(), events.getFirst());
            events.stream()
                    .map(event -> QuarantineLog.append(log, event))
                    .toList()
                    .forEach(CompletableFuture::join);
            consumer.commitAsync();
        }

        @Override
        public void onAssigned() {
            reassigned = true;
        }
    }
}
