package io.cyxcloud.backup.restore;

import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.codec.RecoveryHeader;
import io.cyxcloud.events.integrity.IntegrityEvent.ReconcileFinished;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.EventIds;
import io.cyxcloud.placement.store.StoreKeys;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.PartitionLeaders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Fills new, empty topics from a backup. Every record keeps its partition, offset, timestamp, key,
 * value and headers, so anchors, the archive and consumers' positions stay valid. An offset without
 * a record, such as a transaction marker's, gets a padding record. Blocking and not thread-safe.
 *
 * <p>Methods throw {@link OperatorException} if a write fails or another producer interferes.
 */
public final class LogWriter implements AutoCloseable {
    private static final int WRITE_TIMEOUT_MS = 60_000;
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);
    private static final byte[] EMPTY = new byte[0];
    private static final Map<String, String> STORES_BY_EVENTS =
            Stream.of(AggregateKind.values())
                    .filter(AggregateKind::repliesToCommands)
                    .collect(
                            Collectors.toMap(
                                    kind -> kind.outputs().getFirst().baseName(),
                                    AggregateKind::store));

    private static final List<Topic<?>> FENCED =
            List.of(Topics.BUCKET_COMMANDS, Topics.OBJECT_COMMANDS, Topics.PLACEMENTS);

    private record StorePartition(String store, int partition) {
        TopicPartition changelog() {
            return new TopicPartition(Changelogs.name(store), partition);
        }
    }

    private final KafkaAccess kafka;
    private final Admin admin;
    private final Consumer<String> progress;
    private final KafkaProducer<byte[], byte[]> producer;
    private final Map<TopicPartition, Long> next = new HashMap<>();
    private final Map<TopicPartition, Long> lastTimestampMs = new HashMap<>();

    /** The last command that has events. A partition needs it even if it has no image. */
    private final Map<StorePartition, Long> emitted = new HashMap<>();

    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    private long writtenCount;
    private long reportedNs = System.nanoTime();

    /**
     * Creates a writer.
     *
     * @param admin not closed with the writer
     * @param progress receives a line every few seconds
     */
    public LogWriter(KafkaAccess kafka, Admin admin, Consumer<String> progress) {
        this.kafka = kafka;
        this.admin = admin;
        this.progress = progress;
        this.producer = producer(kafka);
    }

    /** Appends new events in order, and throws {@link LogUnavailableException} if that fails. */
    public static <T> void appendEvents(
            KafkaAccess kafka, Topic<T> topic, List<? extends T> events, Function<T, byte[]> key)
            throws InterruptedException {
        try (EventLog log = new EventLog(kafka, "cyxcloud-recover", EventLog.Limits.LOW_LATENCY)) {
            var appends = events.stream().map(event -> log.append(topic, key.apply(event), event));
            CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new)).get();
        } catch (ExecutionException e) {
            throw new LogUnavailableException(String.valueOf(e.getCause()), e);
        }
    }

    /** Returns the event that lets the folds of a new generation start. */
    public static ReconcileFinished finished(Admin admin, long generation, long recoveredMs)
            throws InterruptedException {
        Map<String, List<Long>> ends =
                Offsets.byTopic(
                        PartitionLeaders.awaitEndOffsets(
                                admin,
                                List.of(
                                        Topics.OBJECT_COMMANDS.name(),
                                        Topics.WITH_INITIAL_COUNT.name())));
        List<Long> commands = ends.getOrDefault(Topics.OBJECT_COMMANDS.baseName(), List.of());
        boolean hasGrown = ends.values().stream().anyMatch(other -> other.size() < commands.size());
        return new ReconcileFinished(generation, recoveredMs, hasGrown ? commands : List.of());
    }

    /** Appends a recovery's fences to a log that has other producers. */
    public static void appendFences(KafkaAccess kafka, long recoveredMs)
            throws InterruptedException {
        try (var producer = producer(kafka)) {
            for (var fence :
                    fences(topic -> producer.partitionsFor(topic.name()).size(), recoveredMs)) {
                var _ = producer.send(fence).get();
            }
        } catch (ExecutionException e) {
            throw new LogUnavailableException(String.valueOf(e.getCause()), e);
        }
    }

    /** Appends a recovery's fences, and fails if another producer's record precedes them. */
    void endWithFences(Map<Topic<?>, Integer> counts, long recoveredMs) {
        fences(topic -> counts.getOrDefault(topic, 0), recoveredMs).forEach(this::send);
    }

    private static List<ProducerRecord<byte[], byte[]>> fences(
            ToIntFunction<Topic<?>> partitionCount, long recoveredMs) {
        // An anchor's checksum covers the key, but no header.
        byte[] key = RecordKeys.ofText("recovered-" + recoveredMs);
        long nowMs = System.currentTimeMillis();
        List<ProducerRecord<byte[], byte[]>> fences = new ArrayList<>();
        for (Topic<?> topic : FENCED) {
            var headers = RecordMarker.of(topic.name(), EMPTY, RecoveryHeader.of(recoveredMs));
            for (int p = 0; p < partitionCount.applyAsInt(topic); p++) {
                fences.add(new ProducerRecord<>(topic.name(), p, nowMs, key, EMPTY, headers));
            }
        }
        return fences;
    }

    /** Makes partitions begin at these offsets. Call it before appending. */
    public void startAt(Map<TopicPartition, Long> offsets) throws InterruptedException {
        Padding.skipTo(kafka, admin, offsets, progress);
        next.putAll(offsets);
    }

    /** Appends a record. Offsets must increase within each partition. */
    public void append(LoggedRecord logged) {
        ConsumerRecord<byte[], byte[]> record = logged.toConsumerRecord();
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        if (record.offset() < next.getOrDefault(partition, 0L)) {
            throw new OperatorException(
                    "the backup is damaged: offset %d of %s is out of order"
                            .formatted(record.offset(), partition));
        }
        long timestampMs = Math.max(0, record.timestamp()); // A producer rejects negative ones.
        lastTimestampMs.putIfAbsent(partition, timestampMs);
        padTo(partition, record.offset());
        lastTimestampMs.put(partition, timestampMs);
        send(
                new ProducerRecord<>(
                        record.topic(),
                        record.partition(),
                        timestampMs,
                        record.key(),
                        record.value(),
                        record.headers()));
        String store = STORES_BY_EVENTS.get(logged.topic());
        long source = store == null ? -1 : EventIds.sourceOffset(record.headers());
        if (store != null && source >= 0 && RecordMarker.isPresent(record)) {
            emitted.merge(
                    new StorePartition(store, EventIds.sourcePartition(record.headers())),
                    source,
                    Math::max);
        }
    }

    /** Pads partitions to their end offsets. */
    public void endAt(Map<TopicPartition, Long> offsets) {
        offsets.forEach(this::padTo);
    }

    /**
     * Creates the changelogs of some of a plan's stores, and writes the rows from offset 0. Call it
     * after the last {@link #append}, so that the folds do not emit the appended events again.
     *
     * @param keepsEvents whether all events of the backup remain valid. A store that was still
     *     catching up then keeps its own mark, because those events may be only in the archive.
     */
    public void writeChangelogs(
            RestorePlan plan, List<StoreImage> images, int replicas, boolean keepsEvents)
            throws IOException, InterruptedException {
        Set<String> stores = new HashSet<>();
        images.forEach(image -> stores.add(image.store()));
        emitted.keySet().forEach(marked -> stores.add(marked.store()));
        Changelogs.create(admin, stores, replicas);
        byte[] emittedKey = StoreKeys.emittedUpTo().get();
        for (StoreImage image : images) {
            var partition = new StorePartition(image.store(), image.partition());
            TopicPartition changelog = partition.changelog();
            boolean hasEvents = STORES_BY_EVENTS.containsValue(image.store());
            plan.backup()
                    .readRows(
                            image,
                            (key, value) -> {
                                if (!hasEvents || !Arrays.equals(key, emittedKey)) {
                                    sendRow(changelog, key, value);
                                } else if (keepsEvents) {
                                    long marked = ByteBuffer.wrap(value).getLong();
                                    emitted.merge(partition, marked, Math::max);
                                }
                            });
        }
        emitted.forEach((partition, upTo) ->
                sendRow(
                        partition.changelog(),
                        emittedKey,
                        ByteBuffer.allocate(Long.BYTES).putLong(upTo).array()));
    }

    /**
     * Waits until everything is durable, and verifies the end offsets. A broker may not report the
     * offset of a retried record, so this check covers those too.
     */
    public void finish() throws InterruptedException {
        producer.flush();
        throwIfFailed();
        Set<String> topics =
                next.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        PartitionLeaders.awaitEndOffsets(admin, topics)
                .forEach((partition, end) -> {
                    long expected = next.getOrDefault(partition, 0L);
                    if (end != expected) {
                        throw new OperatorException(
                                "%s ends at %d instead of %d".formatted(partition, end, expected));
                    }
                });
    }

    /** Discards the records that are still unsent. */
    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }

    private void padTo(TopicPartition partition, long offset) {
        while (next.getOrDefault(partition, 0L) < offset) {
            // Timestamp 0 would stand for truncated records.
            send(padding(partition, lastTimestampMs.getOrDefault(partition, 1L)));
        }
    }

    private void sendRow(TopicPartition changelog, byte[] key, byte[] value) {
        send(
                new ProducerRecord<>(
                        changelog.topic(),
                        changelog.partition(),
                        System.currentTimeMillis(),
                        key,
                        value));
    }

    private void send(ProducerRecord<byte[], byte[]> record) {
        throwIfFailed();
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        long expected = next.merge(partition, 1L, Long::sum) - 1;
        long timestampMs = record.timestamp();
        var _ =
                producer.send(
                        record,
                        (written, error) -> {
                            try {
                                if (error != null) {
                                    throw writeFailed(partition, error);
                                }
                                requireOffset(partition, expected, written);
                                if (written.timestamp() != timestampMs) {
                                    throw new OperatorException(
                                            partition.topic() + " overwrites record timestamps");
                                }
                            } catch (OperatorException e) {
                                failure.compareAndSet(null, e);
                            }
                        });
        writtenCount++;
        if (System.nanoTime() - reportedNs > REPORT_INTERVAL.toNanos()) {
            reportedNs = System.nanoTime();
            progress.accept("wrote %,d records and rows so far".formatted(writtenCount));
        }
    }

    private void throwIfFailed() {
        RuntimeException failed = failure.get();
        if (failed != null) {
            throw failed;
        }
    }

    static void requireOffset(TopicPartition partition, long expected, RecordMetadata written) {
        if (written.hasOffset() && written.offset() != expected) {
            throw new OperatorException(
                    "another producer is writing to %s: expected offset %d, got %d"
                            .formatted(partition, expected, written.offset()));
        }
    }

    static OperatorException writeFailed(TopicPartition partition, Throwable cause) {
        return new OperatorException("cannot write to " + partition + ": " + cause, cause);
    }

    /** Returns a record that every consumer skips. */
    static ProducerRecord<byte[], byte[]> padding(TopicPartition partition, long timestampMs) {
        return new ProducerRecord<>(
                partition.topic(),
                partition.partition(),
                timestampMs,
                EMPTY,
                EMPTY,
                RecordMarker.of(partition.topic(), EMPTY));
    }

    /**
     * Creates a producer with one request in flight, so that retries preserve order across leader
     * changes. A write fails if a broker is unavailable for a minute.
     */
    static KafkaProducer<byte[], byte[]> producer(KafkaAccess kafka) {
        return new KafkaProducer<>(
                kafka.with(
                        Map.ofEntries(
                                Map.entry("client.id", "cyxcloud-restore-" + UUID.randomUUID()),
                                Map.entry("acks", "all"),
                                Map.entry("enable.idempotence", true),
                                Map.entry("max.in.flight.requests.per.connection", 1),
                                Map.entry("request.timeout.ms", 15_000),
                                Map.entry("delivery.timeout.ms", WRITE_TIMEOUT_MS),
                                Map.entry("max.block.ms", WRITE_TIMEOUT_MS),
                                Map.entry("linger.ms", 10),
                                Map.entry("batch.size", 256 << 10),
                                // Each unsent record also holds about 150 bytes of heap.
                                Map.entry("buffer.memory", 4 * Topics.RECORD_BYTES_MAX),
                                Map.entry("max.request.size", Topics.RECORD_BYTES_MAX),
                                Map.entry("compression.type", "lz4"))),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }
}
