package io.cyxcloud.placement.integrity;

import io.cyxcloud.events.log.KafkaAccess;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Reads one partition at a time by offset, including records of open and aborted transactions.
 * Blocking; for one thread. Methods throw {@link org.apache.kafka.common.KafkaException} if the
 * partition's leader does not respond.
 */
final class RecordCursor implements AutoCloseable {
    private static final Duration POLL_MAX = Duration.ofMillis(200);
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(10);

    /** A fetch that waits at the end of one partition delays the first fetch of the next. */
    private static final int FETCH_WAIT_MS = 1;

    private final Consumer<byte[], byte[]> consumer;
    private final Deque<ConsumerRecord<byte[], byte[]>> fetched = new ArrayDeque<>();
    private TopicPartition partition = new TopicPartition("", 0);
    private long end;
    private long requested;

    RecordCursor(KafkaAccess kafka) {
        this(
                kafka.withShortTimeout()
                        .reader(
                                Map.of(
                                        "isolation.level", "read_uncommitted",
                                        "auto.offset.reset", "none",
                                        "fetch.max.wait.ms", FETCH_WAIT_MS)));
    }

    RecordCursor(Consumer<byte[], byte[]> consumer) {
        this.consumer = consumer;
    }

    /** Selects a partition, and returns its end offset. The cursor reads no further than that. */
    long open(TopicPartition next) {
        partition = next;
        consumer.assign(List.of(next));
        end = consumer.endOffsets(List.of(next), RESPONSE_MAX).getOrDefault(next, 0L);
        requested = Long.MAX_VALUE;
        return end;
    }

    /** Returns the record at exactly this offset; null if there is none. */
    @Nullable ConsumerRecord<byte[], byte[]> at(long offset) {
        ConsumerRecord<byte[], byte[]> record = from(offset);
        return record != null && record.offset() == offset ? record : null;
    }

    /** Returns the first record at or after an offset; null at the end. Fastest when ascending. */
    @Nullable ConsumerRecord<byte[], byte[]> from(long offset) {
        if (offset >= end) {
            return null;
        }
        if (offset < requested || offset > consumer.position(partition, RESPONSE_MAX)) {
            fetched.clear();
            consumer.seek(partition, offset);
        }
        requested = offset;
        long deadlineNs = System.nanoTime() + RESPONSE_MAX.toNanos();
        while (true) {
            while (!fetched.isEmpty() && fetched.getFirst().offset() < offset) {
                fetched.removeFirst();
            }
            if (!fetched.isEmpty()) {
                return fetched.getFirst().offset() < end ? fetched.getFirst() : null;
            }
            if (consumer.position(partition, RESPONSE_MAX) >= end) {
                return null;
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new TimeoutException(partition + " returned no record at offset " + offset);
            }
            consumer.poll(POLL_MAX).forEach(fetched::add);
        }
    }

    @Override
    public void close() {
        KafkaAccess.closeQuickly(consumer);
    }
}
