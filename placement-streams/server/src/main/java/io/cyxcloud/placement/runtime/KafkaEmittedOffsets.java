package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.BurstClient;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Finds emitted offsets by reading the last committed record of a partition. Thread-safe. */
public final class KafkaEmittedOffsets implements EmittedOffsets {
    /** Outlasts the election of a new leader, because a failure restarts the stream thread. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final RecordDecoder<ClusterMap> MAP = RecordDecoder.strict(Topics.CLUSTER_MAP);

    private final BurstClient<RecordCursor> cursor; // used under the lock of this instance

    /** Takes the settings of each new client from {@code kafka}. */
    public KafkaEmittedOffsets(Supplier<KafkaAccess> kafka) {
        this.cursor =
                new BurstClient<>(
                        () -> RecordCursor.committed(kafka.get(), TIMEOUT), RecordCursor::close);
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

    private synchronized Optional<ConsumerRecord<byte[], byte[]>> last(
            TopicPartition partition, Predicate<ConsumerRecord<byte[], byte[]>> filter) {
        return cursor.use(
                opened -> Optional.ofNullable(opened.last(opened.open(partition), filter)));
    }
}
