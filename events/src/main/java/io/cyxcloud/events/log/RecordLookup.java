package io.cyxcloud.events.log;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds single committed records by offset or by time. Blocking and not thread-safe. Methods throw
 * {@link KafkaException} if no broker responds within seconds or an offset is not in the log.
 */
public final class RecordLookup implements AutoCloseable {
    /**
     * A timestamp more than this far ahead of the caller's clock is attributed to a wrong clock.
     */
    public static final long FUTURE_MS = 3_600_000;

    private static final Duration POLL_MAX = Duration.ofMillis(50);
    private static final Duration LOOKUP_MAX = Duration.ofSeconds(5);

    /** A fetch always returns one whole batch, so this only limits the read-ahead. */
    private static final int FETCH_BYTES_MAX = 64 << 10;

    private final KafkaConsumer<byte[], byte[]> consumer;

    public RecordLookup(KafkaAccess kafka) {
        this.consumer =
                kafka.withShortTimeout()
                        .reader(
                                Map.of(
                                        "auto.offset.reset",
                                        "none",
                                        "max.poll.records",
                                        1,
                                        "max.partition.fetch.bytes",
                                        FETCH_BYTES_MAX,
                                        "fetch.max.wait.ms",
                                        (int) POLL_MAX.toMillis(),
                                        "default.api.timeout.ms",
                                        (int) LOOKUP_MAX.toMillis()));
    }

    /** Returns the partition's last stable offset: the end of its committed records. */
    public long end(TopicPartition partition) {
        consumer.assign(List.of(partition));
        return consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
    }

    /**
     * Returns the first record in an offset range. Offsets of transaction markers and of aborted
     * transactions have no record.
     *
     * @param end exclusive; at most {@link #end}
     */
    public Optional<ConsumerRecord<byte[], byte[]>> first(
            TopicPartition partition, long from, long end) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, from);
        long untilNs = System.nanoTime() + LOOKUP_MAX.toNanos();
        while (consumer.position(partition) < end) {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_MAX)) {
                return record.offset() < end ? Optional.of(record) : Optional.empty();
            }
            if (System.nanoTime() - untilNs > 0) {
                throw new TimeoutException("could not read " + partition + " within " + LOOKUP_MAX);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the offset of the first record since a time, ignoring records from the future.
     *
     * <p>Kafka's time index returns the first record with a later timestamp. After a clock was
     * ahead, that is a wrongly stamped record for every query until its time comes. This is a
     * binary search behind it, which assumes that the correctly stamped records are in time order.
     *
     * @param from offset of the wrongly stamped record
     * @param sinceMs Unix ms
     * @param nowMs Unix ms
     * @return {@link #end} if there is no such record
     */
    public long firstSince(TopicPartition partition, long from, long sinceMs, long nowMs) {
        long low = from;
        long high = end(partition);
        while (low < high) {
            long middle = (low + high) >>> 1;
            Optional<ConsumerRecord<byte[], byte[]>> found = first(partition, middle, high);
            long stampMs = found.map(ConsumerRecord::timestamp).orElse(nowMs);
            if (stampMs < sinceMs || stampMs > nowMs + FUTURE_MS) {
                low = found.map(ConsumerRecord::offset).orElse(middle) + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Like {@link Consumer#offsetsForTimes}, corrected by {@link #firstSince} if the requested time
     * is within the last {@link #FUTURE_MS}. A query for an older time may need every record, so it
     * is not corrected. Partitions without a result are absent.
     */
    static Map<TopicPartition, Long> offsetsForTimes(
            KafkaAccess kafka, Consumer<?, ?> consumer, Map<TopicPartition, Long> times) {
        long nowMs = System.currentTimeMillis();
        Map<TopicPartition, Long> offsets = new HashMap<>();
        List<TopicPartition> misled = new ArrayList<>();
        consumer.offsetsForTimes(times)
                .forEach((partition, found) -> {
                    if (found != null) {
                        offsets.put(partition, found.offset());
                        if (found.timestamp() > nowMs + FUTURE_MS
                                && times.getOrDefault(partition, 0L) > nowMs - FUTURE_MS) {
                            misled.add(partition);
                        }
                    }
                });
        if (!misled.isEmpty()) {
            try (RecordLookup lookup = new RecordLookup(kafka)) {
                for (TopicPartition partition : misled) {
                    long from = offsets.getOrDefault(partition, 0L);
                    long sinceMs = times.getOrDefault(partition, 0L);
                    offsets.put(partition, lookup.firstSince(partition, from, sinceMs, nowMs));
                }
            }
        }
        return offsets;
    }

    @Override
    public void close() {
        KafkaAccess.closeQuickly(consumer);
    }
}
