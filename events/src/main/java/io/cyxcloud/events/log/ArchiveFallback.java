package io.cyxcloud.events.log;

import io.cyxcloud.events.log.LogArchive.Query;
import io.cyxcloud.events.log.LogArchive.Segment;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Takes the place of {@code auto.offset.reset}, which skips records silently. When the position of
 * a consumer precedes the beginning of a partition, it returns the next segment of the archive and
 * moves the consumer behind it. The consumer's position is thus the only state, so that seeking,
 * pausing and committing work the same in the archive and in Kafka.
 *
 * <p>The consumer must have {@code auto.offset.reset=none}. Confined to the consumer's thread.
 */
final class ArchiveFallback {
    static final String RESET = "auto.offset.reset";
    static final String NONE = "none";

    /**
     * Continues where a new leader has dropped records, and fails at any other invalid position.
     */
    static final String DIVERGENCE = "divergence";

    private final Consumer<byte[], byte[]> consumer;
    private final @Nullable LogArchive archive;
    private final String name;
    private final String reset;
    private Predicate<TopicPartition> mustBeComplete = _ -> false;

    /**
     * Creates the fallback of a consumer.
     *
     * @param name names the reader in the report of a gap
     * @param reset the value of {@value #RESET} that applies to a position after the log's end
     */
    ArchiveFallback(
            Consumer<byte[], byte[]> consumer,
            @Nullable LogArchive archive,
            String name,
            String reset) {
        this.consumer = consumer;
        this.archive = archive;
        this.name = name;
        this.reset = reset;
    }

    /**
     * Selects the partitions in which a gap is a {@link LogGapException}, and not only reported.
     */
    void requireComplete(Predicate<TopicPartition> partitions) {
        mustBeComplete = partitions;
    }

    /** Returns the records that take the place of a failed poll. There may be none. */
    ConsumerRecords<byte[], byte[]> recover(OffsetOutOfRangeException failure) {
        if (failure instanceof LogTruncationException lost) {
            recoverLostTail(lost);
            return ConsumerRecords.empty();
        }
        // The next poll fails again for any other partition.
        var first = failure.offsetOutOfRangePartitions().entrySet().iterator().next();
        TopicPartition partition = first.getKey();
        if (consumer.paused().contains(partition)) {
            // A fetch from before the pause failed. The next one fails again after the resume.
            return ConsumerRecords.empty();
        }
        long offset = first.getValue();
        long liveFrom = consumer.beginningOffsets(List.of(partition)).getOrDefault(partition, 0L);
        if (offset >= liveFrom) {
            reset(failure, partition);
            return ConsumerRecords.empty();
        }
        Optional<Segment> segment = find(partition, offset, liveFrom, 0);
        long availableFrom = segment.map(Segment::from).orElse(liveFrom);
        if (offset < availableFrom) {
            if (mustBeComplete.test(partition)) {
                throw new LogGapException(partition, offset, availableFrom);
            }
            SkippedOffsets.report(name, partition, offset, availableFrom);
        }
        // Kafka's records are not redacted, so they take precedence.
        long next = Math.min(liveFrom, segment.map(Segment::to).orElse(liveFrom));
        List<ConsumerRecord<byte[], byte[]>> records =
                segment.map(Segment::records).orElse(List.of()).stream()
                        .filter(record -> record.offset() >= offset && record.offset() < next)
                        .map(record -> record.toConsumerRecord(partition.topic()))
                        .toList();
        consumer.seek(partition, next);
        return new ConsumerRecords<>(
                records.isEmpty() ? Map.of() : Map.of(partition, records),
                Map.of(partition, new OffsetAndMetadata(next)));
    }

    /** Does what Kafka does with a reset policy after a new leader has dropped records. */
    void recoverLostTail(LogTruncationException failure) {
        if (reset.equals(NONE)) {
            throw failure;
        }
        for (TopicPartition partition : failure.partitions()) {
            OffsetAndMetadata divergence = failure.divergentOffsets().get(partition);
            if (divergence == null) {
                reset(failure, partition);
            } else {
                consumer.seek(partition, divergence);
            }
        }
    }

    private void reset(OffsetOutOfRangeException failure, TopicPartition partition) {
        switch (reset) {
            case "earliest" -> consumer.seekToBeginning(List.of(partition));
            case "latest" -> consumer.seekToEnd(List.of(partition));
            default -> throw failure;
        }
    }

    /** Returns the first offset of each partition, in the archive or else in Kafka. */
    Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        Map<TopicPartition, Long> offsets = new HashMap<>(consumer.beginningOffsets(partitions));
        offsets.replaceAll((partition, liveFrom) ->
                find(partition, 0, liveFrom, 0).map(Segment::from).orElse(liveFrom));
        return offsets;
    }

    /** Returns each partition's first truncated record at or after a time (Unix ms), if any. */
    Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(Map<TopicPartition, Long> times) {
        Map<TopicPartition, OffsetAndTimestamp> found = new HashMap<>();
        if (archive != null) {
            consumer.beginningOffsets(times.keySet())
                    .forEach((partition, liveFrom) ->
                            firstSince(partition, liveFrom, times.getOrDefault(partition, 0L))
                                    .ifPresent(first -> found.put(partition, first)));
        }
        return found;
    }

    private Optional<OffsetAndTimestamp> firstSince(
            TopicPartition partition, long liveFrom, long sinceMs) {
        for (Optional<Segment> segment = find(partition, 0, liveFrom, sinceMs);
                segment.isPresent();
                segment = find(partition, segment.get().to(), liveFrom, sinceMs)) {
            for (LoggedRecord record : segment.get().records()) {
                if (record.timestampMs() >= sinceMs && record.offset() < liveFrom) {
                    return Optional.of(
                            new OffsetAndTimestamp(record.offset(), record.timestampMs()));
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Segment> find(TopicPartition partition, long from, long to, long sinceMs) {
        Optional<Topic<?>> topic = ArchivedTopics.find(partition.topic());
        if (archive == null || topic.isEmpty() || from >= to) {
            return Optional.empty();
        }
        try {
            return archive.find(new Query(topic.get(), partition.partition(), from, to, sinceMs));
        } catch (IOException e) {
            throw new ArchiveUnavailableException(partition, e);
        }
    }
}
