package io.cyxcloud.events.log;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Plural;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/**
 * Reads chosen partitions on the calling thread, without a consumer group. Use {@link ConsumerLoop}
 * to share partitions or commit offsets.
 *
 * <p>Methods block, and throw {@link KafkaException} if no broker responds in time. End offsets are
 * exclusive. One thread reads; any thread may call {@link #stop}.
 */
public final class LogReader implements AutoCloseable {
    /** Receives records on the reading thread, in offset order within each partition. */
    public interface Sink {
        void accept(ConsumerRecord<byte[], byte[]> record);
    }

    /** Too short to wait for the in-flight fetch, which the broker may hold for seconds. */
    static final Duration CLOSE_TIMEOUT = Duration.ofMillis(20);

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
    private static final Duration FOLLOW_POLL_TIMEOUT =
            Duration.ofMillis(KafkaAccess.METADATA_AGE_MS);
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);
    private static final List<Topic<?>> GROWING =
            Topics.ALL.stream().filter(Topics::grows).toList();

    private final Consumer<byte[], byte[]> consumer;
    private final @Nullable ArchiveFallback fallback;
    private final LongSupplier clockNs;
    private volatile boolean stopped;

    /**
     * Opens a reader of committed records that reads only Kafka.
     *
     * @param overrides additional consumer properties, which take precedence
     */
    public LogReader(KafkaAccess kafka, Map<String, ?> overrides) {
        this(kafka.reader(overrides));
    }

    /** Takes ownership of a consumer that has no subscription. */
    public LogReader(Consumer<byte[], byte[]> consumer) {
        this(consumer, null, System::nanoTime);
    }

    LogReader(
            Consumer<byte[], byte[]> consumer,
            @Nullable ArchiveFallback fallback,
            LongSupplier clockNs) {
        this.clockNs = clockNs;
        this.consumer = consumer;
        this.fallback = fallback;
    }

    /**
     * Opens a reader of committed records that reads {@link KafkaAccess#archive} and Kafka as one
     * sequence, and passes records that are in neither to {@link SkippedOffsets}. Each partition
     * must be positioned with {@link #seek}. Methods may throw {@link ArchiveUnavailableException}.
     *
     * @param name names the reader in the report of a gap
     * @param overrides additional consumer properties; {@code auto.offset.reset} (default {@code
     *     none}) applies only to a position after the end of the log
     */
    public static LogReader history(KafkaAccess kafka, String name, Map<String, ?> overrides) {
        Map<String, Object> all = new HashMap<>(overrides);
        Object reset = all.put(ArchiveFallback.RESET, ArchiveFallback.NONE);
        Consumer<byte[], byte[]> consumer = kafka.reader(all);
        return new LogReader(
                consumer,
                new ArchiveFallback(
                        consumer,
                        kafka.archive(),
                        name,
                        reset == null ? ArchiveFallback.NONE : reset.toString()),
                System::nanoTime);
    }

    /**
     * Makes a {@link #history} reader throw {@link LogGapException} at a gap in these partitions.
     */
    public void requireComplete(Predicate<TopicPartition> partitions) {
        Objects.requireNonNull(fallback, "not a reader of history").requireComplete(partitions);
    }

    /** Returns the partitions of a topic; empty if the topic does not exist. */
    public List<TopicPartition> partitions(String topic) {
        return consumer.partitionsFor(topic).stream()
                .map(info -> new TopicPartition(topic, info.partition()))
                .toList();
    }

    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return fallback == null
                ? consumer.beginningOffsets(partitions)
                : fallback.beginningOffsets(partitions);
    }

    /** Returns the last stable offsets, or the high watermarks with {@code read_uncommitted}. */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return consumer.endOffsets(partitions);
    }

    /**
     * Returns each partition's first record at or after a time. Partitions without one are absent.
     *
     * @param times Unix ms
     */
    public Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(
            Map<TopicPartition, Long> times) {
        Map<TopicPartition, OffsetAndTimestamp> found =
                new HashMap<>(consumer.offsetsForTimes(times));
        found.values().removeIf(first -> first == null);
        if (fallback != null) { // Second, so that a truncation in between hides nothing.
            found.putAll(fallback.offsetsForTimes(times));
        }
        return found;
    }

    /** Selects the partitions to read. Those that were already selected keep their position. */
    public void assign(Collection<TopicPartition> partitions) {
        consumer.assign(partitions);
    }

    public Set<TopicPartition> assignment() {
        return consumer.assignment();
    }

    /** Selects exactly these partitions, and positions each at its offset. */
    public void seek(Map<TopicPartition, Long> offsets) {
        consumer.assign(offsets.keySet());
        consumer.resume(offsets.keySet());
        offsets.forEach(consumer::seek);
    }

    /** Returns the offset of the next record to read. */
    public long position(TopicPartition partition) {
        try {
            return consumer.position(partition);
        } catch (LogTruncationException e) {
            if (fallback == null) {
                throw e;
            }
            fallback.recoverLostTail(e);
            return consumer.position(partition);
        }
    }

    /** Returns the offsets still to read according to the last fetch; empty before the first. */
    public OptionalLong lag(TopicPartition partition) {
        return consumer.currentLag(partition);
    }

    /** Returns the next records, or none after half a second. */
    public ConsumerRecords<byte[], byte[]> nextBatch() {
        return nextBatch(POLL_TIMEOUT);
    }

    private ConsumerRecords<byte[], byte[]> nextBatch(Duration timeout) {
        try {
            return consumer.poll(timeout);
        } catch (OffsetOutOfRangeException e) {
            if (fallback == null) {
                throw e;
            }
            return fallback.recover(e);
        }
    }

    /**
     * Reads at least to the current end offsets. Reading can continue afterwards.
     *
     * @throws TimeoutException if no partition advances for a minute
     */
    public void catchUp(Sink sink) {
        Map<TopicPartition, Long> ends = endOffsets(assignment());
        LongSupplier behind =
                () ->
                        stopped
                                ? 0
                                : ends.entrySet().stream()
                                        .mapToLong(end ->
                                                Math.max(
                                                        0, end.getValue() - position(end.getKey())))
                                        .sum();
        var _ = read(behind, _ -> true, () -> nextBatch().forEach(sink::accept));
    }

    /** Returns the other partitions of the selected topics that can grow. Does not block. */
    public List<TopicPartition> unassigned() {
        Set<TopicPartition> assigned = assignment();
        try {
            return GROWING.stream()
                    .map(Topic::name)
                    .filter(topic -> assigned.contains(new TopicPartition(topic, 0)))
                    .flatMap(topic -> consumer.partitionsFor(topic, Duration.ZERO).stream())
                    .map(info -> new TopicPartition(info.topic(), info.partition()))
                    .filter(partition -> !assigned.contains(partition))
                    .toList();
        } catch (TimeoutException e) {
            return List.of(); // The consumer is reconnecting, and has no metadata.
        }
    }

    /** Reads whole topics, and the partitions that they gain, until {@link #stop} is called. */
    public void follow(Sink sink) {
        followBatches(batch -> batch.forEach(sink::accept));
    }

    /** Like {@link #follow}. A batch without records can still pass transaction markers. */
    public void followBatches(java.util.function.Consumer<ConsumerRecords<byte[], byte[]>> sink) {
        try {
            while (!stopped) {
                sink.accept(nextBatch(FOLLOW_POLL_TIMEOUT));
                for (TopicPartition added : unassigned()) {
                    assign(Stream.concat(assignment().stream(), Stream.of(added)).toList());
                    consumer.seek(added, 0);
                }
            }
        } catch (WakeupException e) {
            if (!stopped) {
                throw e;
            }
        }
    }

    /** Like {@link #readTo(Map, LongPredicate, Sink)}, without returning early. */
    public void readTo(Map<TopicPartition, Long> ends, Sink sink) {
        var _ = readTo(ends, _ -> true, sink);
    }

    /**
     * Reads exactly the records before the end offsets. Call {@link #seek} to read any further.
     *
     * @param ends an end offset for each selected partition
     * @param proceed receives the number of remaining offsets before each batch, and returns false
     *     to return early; a later call continues from there
     * @return whether all end offsets were reached
     * @throws TimeoutException if no partition advances for a minute
     */
    public boolean readTo(Map<TopicPartition, Long> ends, LongPredicate proceed, Sink sink) {
        return read(() -> pauseFinished(ends), proceed, () -> readBatch(ends, sink));
    }

    private void readBatch(Map<TopicPartition, Long> ends, Sink sink) {
        ConsumerRecords<byte[], byte[]> batch = nextBatch();
        for (TopicPartition partition : batch.partitions()) {
            long end = ends.getOrDefault(partition, 0L);
            for (ConsumerRecord<byte[], byte[]> record : batch.records(partition)) {
                if (record.offset() < end) {
                    sink.accept(record);
                }
            }
        }
    }

    private boolean read(LongSupplier behind, LongPredicate proceed, Runnable readBatch) {
        long progressNs = clockNs.getAsLong();
        long remaining = behind.getAsLong();
        while (remaining > 0 && !stopped && proceed.test(remaining)) {
            readBatch.run();
            long before = remaining;
            remaining = behind.getAsLong();
            if (remaining < before) {
                progressNs = clockNs.getAsLong();
            } else if (clockNs.getAsLong() - progressNs > STALL_TIMEOUT.toNanos()) {
                throw new TimeoutException(
                        "reading the log stalled %s before the end; check that all partitions are online"
                                .formatted(Plural.of(remaining, "offset")));
            }
        }
        return remaining == 0;
    }

    /** Pauses the partitions that reached their end, and returns the offsets that remain. */
    private long pauseFinished(Map<TopicPartition, Long> ends) {
        long remaining = 0;
        for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
            long behind = end.getValue() - position(end.getKey());
            if (behind > 0) {
                remaining += behind;
            } else {
                consumer.pause(List.of(end.getKey()));
            }
        }
        return remaining;
    }

    /** Returns whether {@link #stop} may have cut a read short. */
    public boolean isStopped() {
        return stopped;
    }

    /** Makes {@link #follow} return. Any other blocked call throws {@link WakeupException}. */
    public void stop() {
        stopped = true;
        consumer.wakeup();
    }

    @Override
    public void close() {
        stopped = true;
        // On an interrupted thread, Kafka logs stack traces and throws.
        boolean wasInterrupted = Thread.interrupted();
        try {
            consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
