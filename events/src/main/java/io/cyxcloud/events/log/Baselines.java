package io.cyxcloud.events.log;

import io.cyxcloud.events.log.LogArchive.Baseline;
import io.cyxcloud.events.log.LogArchive.Query;
import io.cyxcloud.events.log.LogArchive.Segment;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Baseline}s of some partitions at one time. A reader that folds a partition reads its
 * baseline, and continues at its {@link #end}. It must discard its state if it cannot finish a
 * baseline, because the next one has different records. Immutable. Methods block, and may throw
 * {@link ArchiveUnavailableException}.
 *
 * @param byPartition lacks the partitions that are read from offset 0
 */
public record Baselines(@Nullable LogArchive archive, Map<TopicPartition, Baseline> byPartition) {
    /** Receives the records of one file at a time, in offset order. */
    public interface Sink<E extends Exception> {
        void accept(List<ConsumerRecord<byte[], byte[]>> records) throws E;
    }

    public Baselines {
        byPartition = Map.copyOf(byPartition);
    }

    /** Returns the current baselines of all partitions of these topics. */
    public static Baselines find(KafkaAccess kafka, Collection<Topic<?>> topics) {
        Baselines needed = findAfter(kafka, topics, Map.of());
        // All or none: an earlier placement from Kafka would lack its release.
        return needed.byPartition.isEmpty() ? needed : findBeyond(kafka, topics, _ -> -1);
    }

    /**
     * Returns the baselines that end after a reader's positions. The archive is contacted only for
     * positions that are no longer in Kafka.
     *
     * @param positions 0 for a partition that is absent
     */
    public static Baselines findAfter(
            KafkaAccess kafka, Collection<Topic<?>> topics, Map<TopicPartition, Long> positions) {
        return findBeyond(kafka, topics, partition -> positions.getOrDefault(partition, 0L));
    }

    private static Baselines findBeyond(
            KafkaAccess kafka,
            Collection<Topic<?>> topics,
            ToLongFunction<TopicPartition> positions) {
        LogArchive archive = kafka.archive();
        Map<TopicPartition, Baseline> found = new HashMap<>();
        if (archive == null) {
            return new Baselines(null, found);
        }
        try (LogReader reader = new LogReader(kafka, Map.of())) {
            for (Topic<?> topic : ArchivedTopics.WITH_BASELINE) {
                if (topics.contains(topic)) {
                    reader.beginningOffsets(reader.partitions(topic.name()))
                            .forEach((partition, liveFrom) -> {
                                long position = positions.applyAsLong(partition);
                                Baseline baseline =
                                        position < liveFrom
                                                ? find(archive, topic, partition)
                                                : null;
                                if (baseline != null && position < baseline.end()) {
                                    found.put(partition, baseline);
                                }
                            });
                }
            }
        }
        return new Baselines(archive, found);
    }

    private static @Nullable Baseline find(
            LogArchive archive, Topic<?> topic, TopicPartition partition) {
        try {
            return archive.baseline(topic, partition.partition()).orElse(null);
        } catch (IOException e) {
            throw new ArchiveUnavailableException(partition, e);
        }
    }

    public Set<TopicPartition> partitions() {
        return byPartition.keySet();
    }

    /** Returns the offset from which a partition has all its records; 0 without a baseline. */
    public long end(TopicPartition partition) {
        Baseline baseline = byPartition.get(partition);
        return baseline == null ? 0 : baseline.end();
    }

    /** Returns the time from which no record has expired, Unix ms; 0 without baselines. */
    public long completeSinceMs() {
        return byPartition.values().stream().mapToLong(of -> of.latestMs() + 1).max().orElse(0);
    }

    /** Passes the records of a partition's baseline to the sink, if it has one. */
    public <E extends Exception> void read(TopicPartition partition, Sink<E> sink) throws E {
        long from = 0;
        while (from < end(partition)) {
            long offset = from;
            Segment segment = segment(partition, offset);
            sink.accept(
                    segment.records().stream()
                            .filter(record -> record.offset() >= offset)
                            .map(record -> record.toConsumerRecord(partition.topic()))
                            .toList());
            from = segment.to();
        }
    }

    private Segment segment(TopicPartition partition, long from) {
        Topic<?> topic = ArchivedTopics.find(partition.topic()).orElseThrow();
        long end = end(partition);
        long timeMs = Objects.requireNonNull(byPartition.get(partition)).latestMs();
        try {
            return Objects.requireNonNull(archive)
                    .find(new Query(topic, partition.partition(), from, end, timeMs, end))
                    .filter(segment -> segment.from() <= from)
                    .orElseThrow(
                            () -> new IOException("its baseline has been replaced; try again"));
        } catch (IOException e) {
            throw new ArchiveUnavailableException(partition, e);
        }
    }
}
