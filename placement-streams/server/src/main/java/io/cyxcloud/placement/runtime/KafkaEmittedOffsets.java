package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds emitted offsets by reading the last committed record of a partition. Each call opens a
 * connection. Thread-safe.
 */
public final class KafkaEmittedOffsets implements EmittedOffsets {
    private static final Duration POLL_MAX = Duration.ofMillis(500);

    /** The number of offsets read initially. Transaction markers follow the last record. */
    private static final long LOOKBACK_OFFSETS = 64;

    private static final RecordDecoder<ClusterMap> MAP = RecordDecoder.strict(Topics.CLUSTER_MAP);

    private final KafkaAccess kafka;

    public KafkaEmittedOffsets(KafkaAccess kafka) {
        this.kafka = kafka;
    }

    @Override
    public ClusterMap clusterMap() {
        return last(
                        new TopicPartition(Topics.CLUSTER_MAP.name(), 0),
                        record -> isOwnRecord(MAP, record))
                .flatMap(MAP::read)
                .orElse(ClusterMap.EMPTY);
    }

    @Override
    public long sourceOffset(Topic<?> events, int partition) {
        return origin(events, partition).offset();
    }

    @Override
    public Origin origin(Topic<?> events, int partition) {
        RecordDecoder<?> decoder = RecordDecoder.strict(events);
        return last(
                        new TopicPartition(events.name(), partition),
                        record ->
                                EventIds.sourceOffset(record.headers()) >= 0
                                        && isOwnRecord(decoder, record))
                .map(record ->
                        new Origin(EventIds.sourceOffset(record.headers()), record.timestamp()))
                .orElse(Origin.NONE);
    }

    private static boolean isOwnRecord(
            RecordDecoder<?> decoder, ConsumerRecord<byte[], byte[]> record) {
        Decoded<?> decoded = decoder.classify(record);
        return decoded instanceof Decoded.Valid || decoded instanceof Decoded.Newer;
    }

    private Optional<ConsumerRecord<byte[], byte[]>> last(
            TopicPartition partition, Predicate<ConsumerRecord<byte[], byte[]>> filter) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            long begin = consumer.beginningOffsets(List.of(partition)).getOrDefault(partition, 0L);
            long lookback = LOOKBACK_OFFSETS;
            while (true) {
                long from = Math.max(begin, end - lookback);
                Optional<ConsumerRecord<byte[], byte[]>> found =
                        last(consumer, partition, from, end, filter);
                if (found.isPresent() || from == begin) {
                    return found;
                }
                lookback *= LOOKBACK_OFFSETS;
            }
        }
    }

    private static Optional<ConsumerRecord<byte[], byte[]>> last(
            KafkaConsumer<byte[], byte[]> consumer,
            TopicPartition partition,
            long from,
            long end,
            Predicate<ConsumerRecord<byte[], byte[]>> filter) {
        Optional<ConsumerRecord<byte[], byte[]>> last = Optional.empty();
        consumer.seek(partition, from);
        while (consumer.position(partition) < end) {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_MAX)) {
                if (filter.test(record)) {
                    last = Optional.of(record);
                }
            }
        }
        return last;
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        return kafka.withShortTimeout().reader(Map.of("auto.offset.reset", "earliest"));
    }
}
