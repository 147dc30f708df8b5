package io.cyxcloud.events.log;

import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.codec.Redactor;
import io.cyxcloud.events.codec.UnknownSchemaException;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed records from several topics, starting at a given time and optionally filtered by
 * key. Uses no consumer group, skips foreign records, and reads as {@link LogReader#history} does.
 * Needs one connection and {@link #BYTES_MAX} of memory.
 *
 * <p>One thread calls {@link #run} or {@link #drain}. Any thread may call {@link #close}.
 */
public final class EventFeed implements AutoCloseable {
    /** Maximum size of a fetch response. */
    private static final int BYTES_MAX = 4 << 20;

    private static final int PARTITION_BYTES_MAX = 256 << 10;

    private final Map<String, Topic<?>> topics = new HashMap<>();
    private final Map<Topic<?>, RecordDecoder<?>> decoders = new HashMap<>();
    private final Map<TopicPartition, Long> times = new HashMap<>();
    private final LogReader reader;
    private final @Nullable Set<Bytes> keys;

    /** A record that CyxCloud wrote. */
    public static final class Entry {
        private final Topic<?> topic;
        private final Decoded<?> decoded;
        private final ConsumerRecord<byte[], byte[]> record;

        private Entry(Topic<?> topic, Decoded<?> decoded, ConsumerRecord<byte[], byte[]> record) {
            this.topic = topic;
            this.decoded = decoded;
            this.record = record;
        }

        public Topic<?> topic() {
            return topic;
        }

        public LogPosition position() {
            return new LogPosition(record.partition(), record.offset());
        }

        /** Returns the text of a header; empty if the record has none of that name. */
        public String header(String name) {
            Header header = record.headers().lastHeader(name);
            return header == null || header.value() == null
                    ? ""
                    : new String(header.value(), StandardCharsets.UTF_8);
        }

        /** Returns the record timestamp, Unix ms. */
        public long timestampMs() {
            return record.timestamp();
        }

        /**
         * Returns whether the record is from the archive, and lacks some of its original fields.
         */
        public boolean isRedacted() {
            return Redactor.isRedacted(record.headers());
        }

        /**
         * Returns the command or event.
         *
         * @throws UnknownSchemaException if newer software wrote the record
         */
        public Object value() {
            return switch (decoded) {
                case Decoded.Valid<?> valid -> valid.value();
                case Decoded.Newer<?> newer ->
                        throw UnknownSchemaException.at(
                                topic.name(), record.partition(), record.offset(), newer.reason());
                case Decoded.Foreign<?> _, Decoded.Padding<?> _ ->
                        throw new IllegalStateException("a feed skips " + decoded);
            };
        }
    }

    /** Receives records on the reading thread, in offset order within each partition. */
    public interface Sink {
        void accept(Entry entry);
    }

    /**
     * Creates a feed that starts, in each partition, at the first record at or after the given
     * time.
     *
     * @param sinceMs start time for each topic, Unix ms
     */
    public EventFeed(KafkaAccess kafka, Map<Topic<?>, Long> sinceMs) {
        this(kafka, sinceMs, null);
    }

    /**
     * Creates a feed for the given keys. It reads only the partitions of those keys.
     *
     * @param keys record keys from {@link RecordKeys}; null for all
     */
    public EventFeed(KafkaAccess kafka, Map<Topic<?>, Long> sinceMs, @Nullable Set<Bytes> keys) {
        this.keys = keys == null ? null : Set.copyOf(keys);
        for (Topic<?> topic : sinceMs.keySet()) {
            topics.put(topic.name(), topic);
            decoders.put(topic, RecordDecoder.lenient(topic, () -> partitionCount(topic)));
        }
        this.reader =
                LogReader.history(
                        kafka,
                        "the " + this,
                        Map.of(
                                "auto.offset.reset",
                                "earliest",
                                "fetch.max.bytes",
                                BYTES_MAX,
                                "max.partition.fetch.bytes",
                                PARTITION_BYTES_MAX,
                                "fetch.max.wait.ms",
                                500));
        try {
            seekToStart(kafka, sinceMs);
        } catch (RuntimeException e) {
            reader.close();
            throw e;
        }
    }

    private void seekToStart(KafkaAccess kafka, Map<Topic<?>, Long> sinceMs) {
        sinceMs.forEach((topic, since) ->
                partitions(topic)
                        .forEach(p -> times.put(new TopicPartition(topic.name(), p), since)));
        reader.assign(times.keySet());
        // End offsets come first, so that a record appended between the two requests is read.
        Map<TopicPartition, Long> offsets = new HashMap<>(reader.endOffsets(times.keySet()));
        offsets.putAll(RecordCursor.offsetsSince(kafka, reader, times));
        reader.seek(offsets);
    }

    /**
     * Returns the topics from which records since the feed's start time may have been deleted,
     * because a partition no longer has its first record nor any record before that time.
     */
    public Set<Topic<?>> incompleteTopics() {
        Map<TopicPartition, Long> truncated =
                new HashMap<>(reader.beginningOffsets(times.keySet()));
        truncated.values().removeIf(beginning -> beginning == 0);
        truncated.replaceAll((_, _) -> 0L);
        Map<TopicPartition, OffsetAndTimestamp> oldest = reader.offsetsForTimes(truncated);
        Set<Topic<?>> incomplete = new HashSet<>();
        for (TopicPartition partition : truncated.keySet()) {
            OffsetAndTimestamp first = oldest.get(partition);
            if (first == null || first.timestamp() >= times.getOrDefault(partition, 0L)) {
                incomplete.add(Objects.requireNonNull(topics.get(partition.topic())));
            }
        }
        return incomplete;
    }

    /**
     * Moves the topics that start at time 0 to offset 0, and returns the feed. Reading then throws
     * {@link LogGapException} if any of their records is missing.
     */
    public EventFeed requireComplete() {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        times.forEach((partition, sinceMs) ->
                offsets.put(partition, sinceMs == 0 ? 0 : reader.position(partition)));
        reader.seek(offsets);
        reader.requireComplete(partition -> times.getOrDefault(partition, 0L) == 0);
        return this;
    }

    /**
     * Passes the baselines of the topics that start at time 0 to the sink, and moves the feed
     * behind them. Call it before any other record is read.
     */
    public void drainBaselines(Baselines baselines, Sink sink) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        times.forEach((partition, sinceMs) -> {
            if (sinceMs == 0 && baselines.end(partition) > 0) {
                baselines.read(
                        partition, records -> records.forEach(record -> deliver(record, sink)));
                offsets.put(partition, baselines.end(partition));
            } else {
                offsets.put(partition, reader.position(partition));
            }
        });
        reader.seek(offsets);
    }

    /**
     * Makes reading throw {@link LogGapException} if any further record is missing, and returns the
     * feed.
     */
    public EventFeed requireNoGap() {
        reader.requireComplete(_ -> true);
        return this;
    }

    private int partitionCount(Topic<?> topic) {
        return reader.partitions(topic.name()).size();
    }

    private IntStream partitions(Topic<?> topic) {
        int count = partitionCount(topic);
        // A key's commands change their partition when the cluster grows.
        return keys == null || topic.equals(Topics.OBJECT_COMMANDS)
                ? IntStream.range(0, count)
                : keys.stream()
                        .mapToInt(key -> RecordKeys.partition(key.toArray(), count))
                        .distinct();
    }

    /** Passes all records up to the current end offsets to the sink, then returns. */
    public void drain(Sink sink) {
        reader.catchUp(record -> deliver(record, sink));
    }

    /**
     * Passes exactly the records before the given end offsets to the sink, then returns. The feed
     * must not be read afterwards.
     *
     * @param endOffsets end offsets as returned by {@link #endOffsets}; partitions that are not
     *     listed are skipped
     */
    public void drain(Map<String, List<Long>> endOffsets, Sink sink) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        endOffsets.forEach((topic, partitionEnds) -> {
            for (int partition = 0; partition < partitionEnds.size(); partition++) {
                offsets.put(new TopicPartition(topic, partition), partitionEnds.get(partition));
            }
        });
        offsets.keySet().retainAll(reader.assignment());
        reader.assign(offsets.keySet());
        reader.readTo(offsets, record -> deliver(record, sink));
    }

    /** Returns the current end offsets of each topic, indexed by partition. */
    public Map<String, List<Long>> endOffsets() {
        Map<String, List<Long>> endOffsets = new TreeMap<>();
        reader.endOffsets(reader.assignment()).entrySet().stream()
                .sorted(Comparator.comparingInt(end -> end.getKey().partition()))
                .forEach(end ->
                        endOffsets
                                .computeIfAbsent(end.getKey().topic(), _ -> new ArrayList<>())
                                .add(end.getValue()));
        return endOffsets;
    }

    /** Passes records to the sink until {@link #close} is called, then closes the consumer. */
    public void run(Sink sink) {
        try (reader) {
            reader.follow(record -> deliver(record, sink));
        }
    }

    /**
     * Signals {@link #run} to return. If no thread runs the feed, call {@link #closeIdle} instead.
     */
    @Override
    public void close() {
        reader.stop();
    }

    /** Closes a feed that no thread runs. */
    public void closeIdle() {
        reader.close();
    }

    private void deliver(ConsumerRecord<byte[], byte[]> record, Sink sink) {

        Topic<?> topic = topics.get(record.topic());
        RecordDecoder<?> decoder = topic == null ? null : decoders.get(topic);
        if (topic != null && decoder != null && isWanted(record)) {
            Decoded<?> decoded = decoder.classify(record);
            if (decoded instanceof Decoded.Valid || decoded instanceof Decoded.Newer) {
                sink.accept(new Entry(topic, decoded, record));
            }
        }
    }

    private boolean isWanted(ConsumerRecord<byte[], byte[]> record) {
        return keys == null || (record.key() != null && keys.contains(Bytes.copyOf(record.key())));
    }

    @Override
    public String toString() {
        return "feed of " + topics.keySet().stream().sorted().collect(Collectors.joining(", "));
    }
}
