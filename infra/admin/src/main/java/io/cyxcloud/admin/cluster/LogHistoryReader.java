package io.cyxcloud.admin.cluster;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads committed records by timestamp from the archive and from Kafka, without a consumer group.
 * Each call blocks and uses its own consumer. Thread-safe.
 */
public final class LogHistoryReader {
    private static final int FETCH_WAIT_MS = 200;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    private final KafkaAccess kafka;

    public LogHistoryReader(KafkaAccess kafka) {
        this.kafka = kafka;
    }

    /**
     * Passes the records appended between two times to the sink, in order within each partition.
     *
     * @param fromMs Unix ms, inclusive
     * @param toMs Unix ms, inclusive
     * @throws LogUnavailableException if the read fails or times out
     */
    public <T> void between(Topic<T> topic, long fromMs, long toMs, EventTail.Sink<T> sink) {
        long deadlineNs = System.nanoTime() + READ_TIMEOUT.toNanos();
        try (LogReader reader = reader()) {
            List<TopicPartition> partitions = reader.partitions(topic.name());
            RecordDecoder<T> decoder = RecordDecoder.lenient(topic, partitions::size);
            reader.seek(offsets(reader, partitions, fromMs));
            boolean complete =
                    reader.readTo(
                            offsets(reader, partitions, toMs + 1),
                            _ -> System.nanoTime() - deadlineNs < 0,
                            record -> {
                                LogPosition position =
                                        new LogPosition(record.partition(), record.offset());
                                decoder.read(record)
                                        .ifPresent(value ->
                                                sink.accept(position, record.timestamp(), value));
                            });
            if (!complete) {
                throw new KafkaException("read timed out after " + READ_TIMEOUT);
            }
        } catch (KafkaException e) {
            throw new LogUnavailableException(topic + " cannot be read", e);
        }
    }

    /**
     * Returns the last record that a single-partition topic had at the given time.
     *
     * @throws LogUnavailableException if the read fails or times out
     */
    public <T> Optional<T> last(Topic<T> topic, long timeMs) {
        TopicPartition partition = new TopicPartition(topic.name(), 0);
        RecordDecoder<T> decoder = RecordDecoder.lenient(topic, () -> 1);
        LogReader reader = reader();
        try (RecordCursor cursor = new RecordCursor(reader, READ_TIMEOUT)) {
            long before =
                    offsets(reader, List.of(partition), timeMs + 1).getOrDefault(partition, 0L);
            var _ = cursor.open(partition);
            return Optional.ofNullable(
                            cursor.last(before, record -> decoder.read(record).isPresent()))
                    .flatMap(decoder::read);
        } catch (KafkaException e) {
            throw new LogUnavailableException(topic + " cannot be read", e);
        }
    }

    private LogReader reader() {
        return LogReader.history(kafka, "the console", Map.of("fetch.max.wait.ms", FETCH_WAIT_MS));
    }

    /** Returns each partition's first offset at or after a time, or else its end offset. */
    private static Map<TopicPartition, Long> offsets(
            LogReader reader, List<TopicPartition> partitions, long timeMs) {
        reader.assign(partitions);
        Map<TopicPartition, Long> times = new HashMap<>();
        partitions.forEach(partition -> times.put(partition, Math.max(0, timeMs)));
        Map<TopicPartition, Long> offsets = new HashMap<>(reader.endOffsets(partitions));
        reader.offsetsForTimes(times)
                .forEach((partition, first) -> offsets.put(partition, first.offset()));
        return offsets;
    }
}
