package io.cyxcloud.server.console;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.Topic;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads committed records by timestamp, without a consumer group. Each call blocks and uses its own
 * consumer. Thread-safe.
 */
public final class LogHistoryReader {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** Initial number of offsets to search backwards. Some of them are transaction markers. */
    private static final long LOOKBACK_OFFSETS = 16;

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
        try (TopicReader<T> reading = new TopicReader<>(kafka, topic)) {
            reading.read(reading.offsets(fromMs), reading.offsets(toMs + 1), sink);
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
        try (TopicReader<T> reading = new TopicReader<>(kafka, topic)) {
            Map<TopicPartition, Long> ends = reading.offsets(timeMs + 1);
            Map<TopicPartition, Long> beginnings = reading.beginningOffsets();
            for (long back = LOOKBACK_OFFSETS; ; back *= LOOKBACK_OFFSETS) {
                Map<TopicPartition, Long> from = new HashMap<>(beginnings);
                long count = back;
                from.replaceAll((p, begin) -> Math.max(begin, ends.getOrDefault(p, 0L) - count));
                List<T> found = new ArrayList<>();
                reading.read(from, ends, (_, _, value) -> found.add(value));
                if (!found.isEmpty()) {
                    return Optional.of(found.getLast());
                }
                if (from.equals(beginnings)) {
                    return Optional.empty();
                }
            }
        } catch (KafkaException e) {
            throw new LogUnavailableException(topic + " cannot be read", e);
        }
    }

    /** The consumer for one call. */
    private static final class TopicReader<T> implements AutoCloseable {
        private final RecordDecoder<T> decoder;
        private final KafkaConsumer<byte[], byte[]> consumer;
        private final List<TopicPartition> partitions;
        private final long deadlineNs = System.nanoTime() + READ_TIMEOUT.toNanos();

        TopicReader(KafkaAccess kafka, Topic<T> topic) {

            this.consumer =
                    kafka.reader(Map.of("fetch.max.wait.ms", (int) POLL_TIMEOUT.toMillis()));
            try {
                this.partitions =
                        consumer.partitionsFor(topic.name()).stream()
                                .map(p -> new TopicPartition(p.topic(), p.partition()))
                                .toList();
                consumer.assign(partitions);
            } catch (RuntimeException e) {
                KafkaAccess.closeQuickly(consumer);
                throw e;
            }
            this.decoder = RecordDecoder.lenient(topic, partitions::size);
        }

        Map<TopicPartition, Long> beginningOffsets() {
            return consumer.beginningOffsets(partitions);
        }

        /**
         * Returns each partition's first offset at or after the given time, or its end offset if
         * there is none.
         */
        Map<TopicPartition, Long> offsets(long timeMs) {
            Map<TopicPartition, Long> times = new HashMap<>();
            partitions.forEach(partition -> times.put(partition, Math.max(0, timeMs)));
            Map<TopicPartition, Long> offsets = new HashMap<>(consumer.endOffsets(partitions));
            consumer.offsetsForTimes(times)
                    .forEach((partition, found) -> {
                        if (found != null) {
                            offsets.put(partition, found.offset());
                        }
                    });
            return offsets;
        }

        void read(
                Map<TopicPartition, Long> from,
                Map<TopicPartition, Long> ends,
                EventTail.Sink<T> sink) {
            from.forEach(consumer::seek);
            while (partitions.stream()
                    .anyMatch(p -> consumer.position(p) < ends.getOrDefault(p, 0L))) {
                if (System.nanoTime() - deadlineNs > 0) {
                    throw new KafkaException("read timed out after " + READ_TIMEOUT);
                }
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_TIMEOUT)) {
                    TopicPartition partition =
                            new TopicPartition(record.topic(), record.partition());
                    if (record.offset() < ends.getOrDefault(partition, 0L)) {
                        LogPosition position = new LogPosition(record.partition(), record.offset());
                        decoder.read(record)
                                .ifPresent(
                                        value -> sink.accept(position, record.timestamp(), value));
                    }
                }
            }
        }

        @Override
        public void close() {
            KafkaAccess.closeQuickly(consumer);
        }
    }
}
