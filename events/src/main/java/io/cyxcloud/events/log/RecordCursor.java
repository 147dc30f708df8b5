package io.cyxcloud.events.log;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Finds records by offset or by time, in one partition at a time. Offsets of transaction markers
 * have no record. Blocking and not thread-safe. Methods throw {@link KafkaException} if the leader
 * does not respond within the timeout.
 *
 * <p>Truncated offsets have no record either. A caller that needs every record must compare with
 * {@link #beginning} after reading, because the log can be truncated at any time.
 */
public final class RecordCursor implements AutoCloseable {
    /** A timestamp more than this far ahead of the caller's clock comes from a wrong clock. */
    public static final long FUTURE_MS = 3_600_000;

    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);

    /** Lookups read little ahead. A fetch always returns at least one whole batch. */
    private static final int LOOKUP_FETCH_BYTES_MAX = 64 << 10;

    private static final int SCAN_FETCH_BYTES_MAX = 1 << 20;

    /** A fetch that waits at the end of one partition delays the first fetch of the next. */
    private static final int FETCH_WAIT_MS = 1;

    /** The size of the first window of a backward search, and the growth of each next one. */
    private static final long LOOKBACK_OFFSETS = 16;

    private final LogReader reader;
    private final Duration timeout;
    private final Deque<ConsumerRecord<byte[], byte[]>> fetched = new ArrayDeque<>();
    private TopicPartition partition = new TopicPartition("", 0);
    private long end;
    private long requested;

    /** A lower bound of the partition's first offset. */
    private long truncatedBefore;

    /** Creates a cursor that moves the given reader and closes it. */
    public RecordCursor(LogReader reader, Duration timeout) {
        this.reader = reader;
        this.timeout = timeout;
    }

    /** Opens a cursor for lookups of committed records, with a timeout of 5 seconds. */
    public static RecordCursor committed(KafkaAccess kafka) {
        return committed(kafka, LOOKUP_TIMEOUT);
    }

    /** Opens a cursor for lookups of committed records. */
    public static RecordCursor committed(KafkaAccess kafka, Duration timeout) {
        return connect(kafka, "read_committed", LOOKUP_FETCH_BYTES_MAX, timeout);
    }

    /** Opens a cursor for scans that include the records of open and aborted transactions. */
    public static RecordCursor uncommitted(KafkaAccess kafka, Duration timeout) {
        return connect(kafka, "read_uncommitted", SCAN_FETCH_BYTES_MAX, timeout);
    }

    private static RecordCursor connect(
            KafkaAccess kafka, String isolation, int fetchBytesMax, Duration timeout) {
        Map<String, ?> properties =
                Map.of(
                        "isolation.level", isolation,
                        "auto.offset.reset", "none",
                        "max.partition.fetch.bytes", fetchBytesMax,
                        "fetch.max.wait.ms", FETCH_WAIT_MS,
                        "default.api.timeout.ms", (int) timeout.toMillis());
        return new RecordCursor(new LogReader(kafka.withShortTimeout(), properties), timeout);
    }

    /** Returns the number of partitions of a topic; 0 if the topic does not exist. */
    public int partitionCount(String topic) {
        return reader.partitions(topic).size();
    }

    /** Selects a partition, and returns its end offset. The cursor reads no further than that. */
    public long open(TopicPartition next) {
        partition = next;
        reader.assign(List.of(next));
        end = reader.endOffsets(List.of(next)).getOrDefault(next, 0L);
        requested = Long.MAX_VALUE;
        truncatedBefore = 0;
        return end;
    }

    /** Returns the partition's current first offset. */
    public long beginning() {
        truncatedBefore = reader.beginningOffsets(List.of(partition)).getOrDefault(partition, 0L);
        return truncatedBefore;
    }

    /**
     * Returns whether these partitions have all records that were ever written to them. A first
     * offset of 0 does not prove that: a killed broker can forget a deletion, and then shows the
     * padding with which a restore replaced the truncated records. Changes the selected partition.
     */
    public boolean areComplete(Collection<TopicPartition> partitions) {
        return partitions.stream().allMatch(this::isComplete);
    }

    private boolean isComplete(TopicPartition next) {
        var _ = open(next);
        if (beginning() > 0) {
            return false;
        }
        ConsumerRecord<byte[], byte[]> first = at(0);
        return first == null || !replacesOrigin(first);
    }

    /** Returns whether a record is the first padding that a restore wrote for truncated records. */
    static boolean replacesOrigin(ConsumerRecord<byte[], byte[]> record) {
        return record.offset() == 0
                && record.timestamp() == 0
                && record.value() != null
                && record.value().length == 0;
    }

    /** Returns whether an offset precedes the partition's first offset. */
    public boolean isTruncated(long offset) {
        return offset < truncatedBefore || offset < beginning();
    }

    /** Returns an offset before which all records are older than a time, in Unix ms. */
    public long offsetAt(long timeMs) {
        OffsetAndTimestamp first = reader.offsetsForTimes(Map.of(partition, timeMs)).get(partition);
        return first == null ? end : first.offset();
    }

    /** Returns the record at exactly this offset; null if there is none. */
    public @Nullable ConsumerRecord<byte[], byte[]> at(long offset) {
        ConsumerRecord<byte[], byte[]> record = from(offset);
        return record != null && record.offset() == offset ? record : null;
    }

    /** Returns the first record at or after an offset; null at the end. Fastest when ascending. */
    public @Nullable ConsumerRecord<byte[], byte[]> from(long offset) {
        while (true) {
            long start = truncatedBefore;
            try {
                return fetch(Math.max(offset, start));
            } catch (OffsetOutOfRangeException e) {
                requested = Long.MAX_VALUE;
                if (beginning() <= Math.max(offset, start)) {
                    throw e; // The partition has lost its end.
                }
            }
        }
    }

    private @Nullable ConsumerRecord<byte[], byte[]> fetch(long offset) {
        if (offset >= end) {
            return null;
        }
        if (offset < requested || offset > reader.position(partition)) {
            fetched.clear();
            reader.seek(Map.of(partition, offset));
        }
        requested = offset;
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (true) {
            while (!fetched.isEmpty() && fetched.getFirst().offset() < offset) {
                fetched.removeFirst();
            }
            if (!fetched.isEmpty()) {
                return fetched.getFirst().offset() < end ? fetched.getFirst() : null;
            }
            if (reader.position(partition) >= end) {
                return null;
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new TimeoutException(partition + " returned no record at offset " + offset);
            }
            reader.nextBatch().forEach(fetched::add);
        }
    }

    /** Returns the last record before an offset that passes the filter; null if there is none. */
    public @Nullable ConsumerRecord<byte[], byte[]> last(
            long before, Predicate<ConsumerRecord<byte[], byte[]>> filter) {
        long beginning = beginning();
        ConsumerRecord<byte[], byte[]> found = null;
        long to = Math.min(before, end);
        for (long size = LOOKBACK_OFFSETS;
                found == null && to > beginning;
                size *= LOOKBACK_OFFSETS) {
            long start = Math.max(beginning, to - size);
            for (var next = from(start);
                    next != null && next.offset() < to;
                    next = from(next.offset() + 1)) {
                if (filter.test(next)) {
                    found = next;
                }
            }
            to = start;
        }
        return found;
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
     * @return the end offset if there is no such record
     */
    public long firstSince(long from, long sinceMs, long nowMs) {
        long low = from;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            ConsumerRecord<byte[], byte[]> found = from(middle);
            if (found != null
                    && found.offset() < high
                    && (found.timestamp() < sinceMs || found.timestamp() > nowMs + FUTURE_MS)) {
                low = found.offset() + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Like {@link LogReader#offsetsForTimes}, corrected by {@link #firstSince} if the requested
     * time is within the last {@link #FUTURE_MS}. A query for an older time may need every record,
     * so it is not corrected.
     */
    static Map<TopicPartition, Long> offsetsSince(
            KafkaAccess kafka, LogReader reader, Map<TopicPartition, Long> times) {
        long nowMs = System.currentTimeMillis();
        Map<TopicPartition, Long> offsets = new HashMap<>();
        Map<TopicPartition, Long> misled = new HashMap<>();
        for (var entry : reader.offsetsForTimes(times).entrySet()) {
            OffsetAndTimestamp first = entry.getValue();
            offsets.put(entry.getKey(), first.offset());
            if (first.timestamp() > nowMs + FUTURE_MS
                    && times.getOrDefault(entry.getKey(), 0L) > nowMs - FUTURE_MS) {
                misled.put(entry.getKey(), first.offset());
            }
        }
        if (!misled.isEmpty()) {
            try (RecordCursor cursor = committed(kafka)) {
                misled.forEach((partition, from) -> {
                    var _ = cursor.open(partition);
                    long sinceMs = times.getOrDefault(partition, 0L);
                    offsets.put(partition, cursor.firstSince(from, sinceMs, nowMs));
                });
            }
        }
        return offsets;
    }

    @Override
    public void close() {
        reader.close();
    }
}
