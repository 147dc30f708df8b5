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
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Finds emitted offsets by reading the last committed record of a partition. Thread-safe. */
public final class KafkaEmittedOffsets implements EmittedOffsets {
    /** Outlasts the election of a new leader, because a failure restarts the stream thread. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /**
     * A search passes this many events of other partitions. It must end within the thread's
     * transaction, and a miss only repeats notifications.
     */
    private static final long SHARED_OFFSETS_MAX = 65_536;

    private static final RecordDecoder<ClusterMap> MAP = RecordDecoder.strict(Topics.CLUSTER_MAP);

    private final BurstClient<RecordCursor> cursor; // used under the lock of this instance

    /** Takes the settings of each new client from {@code kafka}. */
    public KafkaEmittedOffsets(Supplier<KafkaAccess> kafka) {
        this.cursor =
                new BurstClient<>(
                        () -> RecordCursor.committed(kafka.get(), TIMEOUT), RecordCursor::close);
    }

    @Override
    public synchronized ClusterMap clusterMap() {
        var maps = new TopicPartition(Topics.CLUSTER_MAP.name(), 0);
        return cursor.use(log ->
                        Optional.ofNullable(
                                log.last(log.open(maps), record -> isOwnRecord(MAP, record))))
                .flatMap(MAP::read)
                .orElse(ClusterMap.EMPTY);
    }

    /** A partition that a growth added has no events yet, unless a restore has marked its store. */
    @Override
    public synchronized long sourceOffset(Topic<?> events, int partition) {
        return partition < cursor.use(log -> log.partitionCount(events.name()))
                ? origin(events, partition, 0).offset()
                : -1;
    }

    @Override
    public synchronized Origin origin(Topic<?> events, int partition, long sinceMs) {
        return cursor.use(log -> origin(log, events, partition, sinceMs));
    }

    private static Origin origin(RecordCursor log, Topic<?> events, int partition, long sinceMs) {
        RecordDecoder<?> decoder = RecordDecoder.strict(events);
        long end = log.open(EventIds.eventPartition(log, events.name(), partition));
        long floor = Math.max(end - SHARED_OFFSETS_MAX, log.offsetAt(sinceMs));
        ConsumerRecord<byte[], byte[]> last =
                log.last(
                        end,
                        record ->
                                (record.offset() < floor
                                                || EventIds.sourcePartition(record.headers())
                                                        == partition)
                                        && EventIds.sourceOffset(record.headers()) >= 0
                                        && isOwnRecord(decoder, record));
        return last == null || EventIds.sourcePartition(last.headers()) != partition
                ? Origin.NONE
                : new Origin(EventIds.sourceOffset(last.headers()), last.timestamp());
    }

    private static boolean isOwnRecord(
            RecordDecoder<?> decoder, ConsumerRecord<byte[], byte[]> record) {
        Decoded<?> decoded = decoder.classify(record);
        return decoded instanceof Decoded.Valid || decoded instanceof Decoded.Newer;
    }
}
