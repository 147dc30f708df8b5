package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.topic.RecordKeys;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.streams.processor.StreamPartitioner;

/**
 * The key and target partition of a record that is forwarded to a sink.
 *
 * @param partition the target partition, {@link #BY_KEY} or {@link #ALL}
 */
@SuppressWarnings("ArrayRecordComponent") // Instances live for one forward and are never compared.
public record SinkKey(int partition, byte[] key) {
    /** Selects the partition by the key's hash. */
    public static final int BY_KEY = -1;

    /** Broadcasts to every partition. */
    public static final int ALL = -2;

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
}
