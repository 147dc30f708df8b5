package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.topic.RecordKeys;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.streams.processor.StreamPartitioner;

/**
 * The key and target partition of a record that is forwarded to a sink.
 *
 * @param partition the target partition, or {@link #BY_KEY}
 */
@SuppressWarnings("ArrayRecordComponent") // Instances live for one forward and are never compared.
public record SinkKey(int partition, byte[] key) {
    /** Selects the partition by the key's hash. */
    public static final int BY_KEY = -1;

    public static final Serializer<SinkKey> SERIALIZER = (_, out) -> out.key();

    public static final StreamPartitioner<SinkKey, byte[]> PARTITIONER =
            (_, out, _, count) -> Optional.of(out.partitions(count));

    private Set<Integer> partitions(int count) {
        return Set.of(partition == BY_KEY ? RecordKeys.partition(key, count) : partition);
    }
}
