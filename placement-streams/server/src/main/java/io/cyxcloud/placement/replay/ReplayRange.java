package io.cyxcloud.placement.replay;

import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.placement.replay.ReplayEnd.AfterPositions;
import io.cyxcloud.placement.replay.ReplayEnd.At;
import io.cyxcloud.placement.replay.ReplayEnd.Now;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;

/** Determines which records of a table's topics a replay folds. */
final class ReplayRange {

    private static final Duration SCAN_TIMEOUT = Duration.ofMinutes(1);

    private ReplayRange() {}

    /** Returns the exclusive end offset of the replay for each partition. */
    static Map<TopicPartition, Long> endOffsets(
            LogReader reader, List<String> topics, ReplayEnd end) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (String topic : topics) {
            partitions.addAll(reader.partitions(topic));
        }
        return switch (end) {
            case Now _ -> new HashMap<>(reader.endOffsets(partitions));
            case At(long timeMs) -> endOffsetsAt(reader, partitions, timeMs);
            case AfterPositions after -> endOffsetsAfter(partitions, after);
        };
    }

    /** Returns the sorted partition numbers of {@code topic} among the keys of {@code ends}. */
    static List<Integer> partitionNumbers(Map<TopicPartition, Long> ends, String topic) {
        return ends.keySet().stream()
                .filter(p -> p.topic().equals(topic))
                .map(TopicPartition::partition)
                .sorted()
                .toList();
    }

    private static Map<TopicPartition, Long> endOffsetsAt(
            LogReader reader, List<TopicPartition> partitions, long timeMs) {
        Map<TopicPartition, Long> times = new HashMap<>();
        // The time is inclusive, as it is for as-of reads.
        partitions.forEach(p -> times.put(p, timeMs + 1));
        Map<TopicPartition, OffsetAndTimestamp> found = reader.offsetsForTimes(times);
        Map<TopicPartition, Long> ends = new HashMap<>(reader.endOffsets(partitions));
        long futureMs = System.currentTimeMillis() + RecordCursor.FUTURE_MS;
        ends.replaceAll((p, logEnd) -> {
            OffsetAndTimestamp first = found.get(p);
            if (first == null) {
                return logEnd;
            }
            return first.timestamp() > futureMs
                    ? scan(reader, p, first.offset(), timeMs, futureMs)
                    : first.offset();
        });
        return ends;
    }

    /**
     * Finds the end offset when the time index stops at a record with a future timestamp. Returns
     * the offset after the last record up to {@code timeMs} that precedes every correctly stamped
     * later record.
     */
    private static long scan(
            LogReader reader, TopicPartition partition, long from, long timeMs, long futureMs) {

        // the caller closes the reader
        RecordCursor cursor = new RecordCursor(reader, SCAN_TIMEOUT);
        var _ = cursor.open(partition);
        long end = from;
        for (var record = cursor.from(from);
                record != null;
                record = cursor.from(record.offset() + 1)) {
            if (record.timestamp() <= timeMs) {
                end = record.offset() + 1;
            } else if (record.timestamp() <= futureMs) {
                break;
            }
        }
        return end;
    }

    private static Map<TopicPartition, Long> endOffsetsAfter(
            List<TopicPartition> partitions, AfterPositions after) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        Map<TopicPartition, Long> named = new HashMap<>();
        after.positions()
                .forEach(at ->
                        named.put(
                                new TopicPartition(TopicPrefix.add(at.topic()), at.partition()),
                                at.offset() + 1));
        for (TopicPartition partition : partitions) {
            Long end = named.get(partition);
            if (end != null) {
                ends.put(partition, end);
            }
        }
        return ends;
    }
}
