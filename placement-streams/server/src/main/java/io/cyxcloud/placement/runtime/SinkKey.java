package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.topic.RecordKeys;

import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.streams.processor.StreamPartitioner;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The key and target partition of a record that is forwarded to a sink.
 *
 * @param partition the target partition, {@link #BY_KEY} or {@link #ALL}
 */
@SuppressWarnings("ArrayRecordComponent")
public // Instances live for one forward and are never compared.
record SinkKey(int partition, byte[] key) {
    /** Selects the partition by the key's hash. */
    public static final int BY_KEY = -1;

    /** Broadcasts to every partition. */
    public static final int ALL = -2;

    /**
     * The header that identifies a derived event by its source: {@code
     * topic/partition/offset/index}.
     */
    public static final String EVENT_ID_HEADER = "cyx-event-id";

    public static final Serializer<SinkKey> SERIALIZER = (_, out) -> out.key();

    public static final StreamPartitioner<SinkKey, byte[]> PARTITIONER =
            (_, out, _, count) -> Optional.of(out.partitions(count));

    private Set<Integer> partitions(int count) {
        return switch (partition) {
            case BY_KEY -> Set.of(RecordKeys.partition(key, count));
            case ALL -> IntStream.range(0, count).boxed().collect(Collectors.toSet());
            default -> Set.of(partition);
        };
    }

    /**
     * Returns the id header for an event that occurs only once, regardless of its source record.
     */
    public static Headers eventId(String id) {
        return new RecordHeaders().add(EVENT_ID_HEADER, id.getBytes(StandardCharsets.UTF_8));
    }

    public static Headers eventId(String source, int partition, long offset, int index) {
        return eventId(source + "/" + partition + "/" + offset + "/" + index);
    }

    /**
     * Returns the output records for a command's events. Each has an event id and goes to the
     * command's partition.
     */
    public static <E> List<Record<SinkKey, byte[]>> records(
            AvroCodec<E> codec, List<E> events, Record<byte[], byte[]> command, RecordMetadata at) {
        SinkKey key = new SinkKey(at.partition(), command.key());
        byte[] checksum = EventIds.sourceChecksum(command.key(), command.value());
        List<Record<SinkKey, byte[]>> records = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            records.add(
                    new Record<>(
                            key,
                            codec.encode(events.get(i)),
                            command.timestamp(),
                            eventId(at.topic(), at.partition(), at.offset(), i)
                                    .add(EventIds.SOURCE_CHECKSUM_HEADER, checksum)));
        }
        return records;
    }
}
