package io.cyxcloud.events.log;

import io.cyxcloud.events.topic.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Computes recent record rates from topic offsets, with two broker requests regardless of volume.
 * Rates of transactional topics include transaction markers; other rates are exact. Not
 * thread-safe.
 */
public final class RecordRates implements AutoCloseable {
    private static final int REQUEST_TIMEOUT_MS = 5_000;

    private final KafkaAccess kafka;
    private final LogReader reader;
    private final List<Topic<?>> topics;

    public RecordRates(KafkaAccess kafka, List<Topic<?>> topics) {
        this.kafka = kafka;
        this.topics = List.copyOf(topics);
        this.reader =
                new LogReader(
                        kafka,
                        Map.of(
                                "isolation.level",
                                "read_uncommitted",
                                "default.api.timeout.ms",
                                REQUEST_TIMEOUT_MS,
                                "request.timeout.ms",
                                REQUEST_TIMEOUT_MS));
    }

    /**
     * Returns the records per second of each topic.
     *
     * @param nowMs Unix ms
     * @param window length of the averaging window, which ends at {@code nowMs}
     * @throws LogUnavailableException if no broker responds within seconds
     */
    public Map<Topic<?>, Double> perSecond(long nowMs, Duration window) {
        try {
            Map<Topic<?>, List<TopicPartition>> partitions = new HashMap<>();
            topics.forEach(topic -> partitions.put(topic, reader.partitions(topic.name())));
            List<TopicPartition> all = partitions.values().stream().flatMap(List::stream).toList();
            // nothing is fetched, but the consumer warns about end offsets of unassigned partitions
            reader.assign(all);
            Map<TopicPartition, Long> times = new HashMap<>();
            all.forEach(partition -> times.put(partition, nowMs - window.toMillis()));
            Map<TopicPartition, Long> startOffsets =
                    RecordCursor.offsetsSince(kafka, reader, times);
            Map<TopicPartition, Long> endOffsets = reader.endOffsets(all);
            Map<Topic<?>, Double> rates = new HashMap<>();
            partitions.forEach((topic, of) -> {
                long records = 0;
                for (TopicPartition partition : of) {
                    Long begin = startOffsets.get(partition);
                    long end = endOffsets.getOrDefault(partition, 0L);
                    records += begin == null ? 0 : Math.max(0, end - begin);
                }
                rates.put(topic, records * 1_000.0 / window.toMillis());
            });
            return rates;
        } catch (KafkaException e) {
            throw new LogUnavailableException("no broker responded: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        reader.close();
    }
}
