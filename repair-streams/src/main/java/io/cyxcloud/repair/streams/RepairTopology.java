package io.cyxcloud.repair.streams;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.InputTimestamps;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.repair.core.RepairLimits;
import io.cyxcloud.repair.core.RepairLoad;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.AutoOffsetReset;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.StreamPartitioner;
import org.apache.kafka.streams.state.Stores;

/**
 * The Kafka Streams topology of {@code cyx-repair}.
 *
 * <pre>
 * chunk-events, repair-events -> repairs [store] -> repair-commands
 * </pre>
 *
 * All three topics have the same number of partitions and are keyed by stream id.
 */
public final class RepairTopology {
    public static final String REPAIR_STORE = "repairs";

    private static final StreamPartitioner<byte[], byte[]> BY_STREAM =
            (topic, key, value, count) -> Optional.of(Set.of(RecordKeys.partition(key, count)));

    private RepairTopology() {}

    /**
     * Builds the topology.
     *
     * @param load the process's in-flight repairs, shared by all of its tasks
     * @param map supplies the latest cluster map
     * @param partitionCount supplies the partition count of each of the three topics
     */
    public static Topology build(
            RepairLimits limits,
            RepairLoad load,
            Supplier<ClusterMap> map,
            IntSupplier partitionCount) {
        Topology topology = new Topology();
        source(topology, "chunk-events", Topics.CHUNK_EVENTS);
        source(topology, "repair-events", Topics.REPAIR_EVENTS);
        topology.addProcessor(
                "repair-processor",
                () -> new RepairProcessor(limits, load, map, partitionCount),
                "chunk-events",
                "repair-events");
        topology.addStateStore(
                Stores.keyValueStoreBuilder(
                                Stores.persistentKeyValueStore(REPAIR_STORE),
                                Serdes.Bytes(),
                                Serdes.ByteArray())
                        .withCachingDisabled()
                        .withLoggingEnabled(Topics.COMPACTED_SETTINGS),
                "repair-processor");
        topology.addSink(
                "repair-commands",
                Topics.REPAIR_COMMANDS.name(),
                new ByteArraySerializer(),
                RecordMarker.SERIALIZER,
                BY_STREAM,
                "repair-processor");
        return topology;
    }

    private static void source(Topology topology, String name, Topic<?> topic) {
        topology.addSource(
                (AutoOffsetReset) null,
                name,
                InputTimestamps.NOT_IN_FUTURE,
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer(),
                topic.name());
    }
}
