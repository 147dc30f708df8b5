package io.cyxcloud.placement.replay;

import io.cyxcloud.events.log.RecordLookup;
import io.cyxcloud.placement.replay.ReplayEnd.AfterPositions;
import io.cyxcloud.placement.replay.ReplayEnd.At;
import io.cyxcloud.placement.replay.ReplayEnd.Now;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Determines which records of a table's topics a replay folds. */
final class ReplayRange {
    private static final Duration POLL_MAX = Duration.ofMillis(500);

    private ReplayRange() {}

    /** Returns the exclusive end offset of the replay for each partition. */
    static Map<TopicPartition, Long> endOffsets(
            Consumer<?, ?> consumer, List<String> topics, ReplayEnd end) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (String topic : topics) {
            consumer.partitionsFor(topic)
                    .forEach(p -> partitions.add(new TopicPartition(topic, p.partition())));
        }
        return switch (end) {
            case Now _ -> new HashMap<>(consumer.endOffsets(partitions));
            case At(long timeMs) -> endOffsetsAt(consumer, partitions, timeMs);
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
            Consumer<?, ?> consumer, List<TopicPartition> partitions, long timeMs) {
        Map<TopicPartition, Long> times = new HashMap<>();
        // The time is inclusive, as it is for as-of reads.
        partitions.forEach(p -> times.put(p, timeMs + 1));
        Map<TopicPartition, OffsetAndTimestamp> found = consumer.offsetsForTimes(times);
        Map<TopicPartition, Long> ends = new HashMap<>(consumer.endOffsets(partitions));
        long futureMs = System.currentTimeMillis() + RecordLookup.FUTURE_MS;
        ends.replaceAll((p, logEnd) -> {
            OffsetAndTimestamp first = found.get(p);
            if (first == null) {
                return logEnd;
            }
            return first.timestamp() > futureMs
                    ? scan(consumer, p, first.offset(), logEnd, timeMs, futureMs)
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
            Consumer<?, ?> consumer,
            TopicPartition partition,
            long from,
            long logEnd,
            long timeMs,
            long futureMs) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, from);
        long end = from;
        while (consumer.position(partition) < logEnd) {
            for (ConsumerRecord<?, ?> record : consumer.poll(POLL_MAX)) {
                if (record.timestamp() <= timeMs) {
                    end = record.offset() + 1;
                } else if (record.timestamp() <= futureMs) {
                    return end;
                }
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
                        named.put(new TopicPartition(at.topic(), at.partition()), at.offset() + 1));
        for (TopicPartition partition : partitions) {
            Long end = named.get(partition);
            if (end != null) {
                ends.put(partition, end);
            }
        }
        return ends;
    }
}
