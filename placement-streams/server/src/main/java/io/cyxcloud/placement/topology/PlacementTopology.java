package io.cyxcloud.placement.topology;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.InputTimestamps;
import io.cyxcloud.events.query.MetadataTable;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.bucket.BucketProcessor;
import io.cyxcloud.placement.chunk.ChunkProcessor;
import io.cyxcloud.placement.identity.IdentityProcessor;
import io.cyxcloud.placement.membership.MembershipProcessor;
import io.cyxcloud.placement.object.ObjectProcessor;
import io.cyxcloud.placement.runtime.EmissionRecorder;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.GivingWay;
import io.cyxcloud.placement.runtime.GuardedProcessor;
import io.cyxcloud.placement.runtime.SinkKey;
import io.cyxcloud.placement.runtime.SourceSeek;
import io.cyxcloud.placement.store.CoalescingStore;

import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.AutoOffsetReset;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;

import java.util.Map;
import java.util.Set;

/**
 * The application {@code cyx-placement}: five sub-topologies that share nothing.
 *
 * <pre>
 * bucket-commands             -> buckets    [store] -> bucket-events
 * object-commands             -> objects    [store] -> object-events, stream-events,
 *                                                      notifications
 * placements, shard-events,
 * stream-events               -> chunks     [store] -> chunk-events, node-commands,
 *                                                      membership-commands, shard-events
 * heartbeats, clock,
 * membership-commands         -> membership [store] -> node-events, cluster-map, stream-events
 * identity-commands           -> identity   [store] -> identity-events
 * </pre>
 */
public final class PlacementTopology {
    public static final String BUCKET_STORE = "buckets";
    public static final String OBJECT_STORE = "objects";
    public static final String CHUNK_STORE = "chunks";
    public static final String NODE_STORE = "nodes";
    public static final String IDENTITY_STORE = "identity";
    public static final String OBJECT_EVENT_SINK = "object-events";
    public static final String NOTIFICATION_SINK = "notifications";
    public static final String STREAM_EVENT_SINK = "stream-events-out";
    public static final String CHUNK_EVENT_SINK = "chunk-events";
    public static final String NODE_COMMAND_SINK = "node-commands";
    public static final String SHARD_EVENT_SINK = "shard-events-out";
    public static final String HOLDINGS_SINK = "holdings";
    public static final String NODE_EVENT_SINK = "node-events";
    public static final String CLUSTER_MAP_SINK = "cluster-map";
    public static final String NODES_DOWN_SINK = "nodes-down";

    /** The topics that are the only input of their task. */
    private static final Set<Topic<?>> ONLY_INPUTS =
            Set.of(Topics.BUCKET_COMMANDS, Topics.OBJECT_COMMANDS, Topics.IDENTITY_COMMANDS);

    private PlacementTopology() {}

    /** Builds the topology for a test driver, which has no consumer to move. */
    public static Topology build(ServedPartitions served, FoldLimits limits) {
        return build(served, limits, SourceSeek.UNSUPPORTED);
    }

    /** Builds the topology; each task continues at the record that its store applied last. */
    public static Topology build(ServedPartitions served, FoldLimits limits, SourceSeek seek) {
        Topology topology = new Topology();
        source(topology, "bucket-commands", Topics.BUCKET_COMMANDS);
        process(
                topology,
                "bucket-processor",
                () ->
                        new GuardedProcessor(
                                new BucketProcessor(served, limits.emittedOffsets()),
                                MetadataTable.BUCKETS,
                                BUCKET_STORE,
                                served,
                                seek),
                store(BUCKET_STORE),
                "bucket-commands");
        eventSink(
                topology,
                "bucket-events",
                Topics.BUCKET_EVENTS,
                "bucket-processor",
                BUCKET_STORE,
                served);

        source(topology, "object-commands", Topics.OBJECT_COMMANDS);
        process(
                topology,
                "object-processor",
                () ->
                        new GuardedProcessor(
                                new ObjectProcessor(served, limits),
                                MetadataTable.OBJECTS,
                                OBJECT_STORE,
                                served,
                                seek),
                new CoalescingStore.Builder(store(OBJECT_STORE)),
                "object-commands");
        eventSink(
                topology,
                OBJECT_EVENT_SINK,
                Topics.OBJECT_EVENTS,
                "object-processor",
                OBJECT_STORE,
                served);
        sink(topology, NOTIFICATION_SINK, Topics.NOTIFICATIONS, "object-processor");
        sink(topology, STREAM_EVENT_SINK, Topics.STREAM_EVENTS, "object-processor");

        source(topology, "placements", Topics.PLACEMENTS);
        source(topology, "shard-events", Topics.SHARD_EVENTS);
        source(topology, "stream-events", Topics.STREAM_EVENTS);
        // Stream events arrive in bursts of an entire object transaction, and would delay commands.
        topology.addProcessor("giving-way", GivingWay::new, "stream-events");
        process(
                topology,
                "chunk-processor",
                () ->
                        new GuardedProcessor(
                                new ChunkProcessor(served, limits),
                                MetadataTable.CHUNKS,
                                CHUNK_STORE,
                                served,
                                seek),
                new CoalescingStore.Builder(store(CHUNK_STORE)),
                "placements",
                "shard-events",
                "giving-way");
        sink(topology, CHUNK_EVENT_SINK, Topics.CHUNK_EVENTS, "chunk-processor");
        sink(topology, NODE_COMMAND_SINK, Topics.NODE_COMMANDS, "chunk-processor");
        sink(topology, SHARD_EVENT_SINK, Topics.SHARD_EVENTS, "chunk-processor");
        sink(topology, HOLDINGS_SINK, Topics.MEMBERSHIP_COMMANDS, "chunk-processor");

        source(topology, "heartbeats", Topics.HEARTBEATS);
        source(topology, "membership-commands", Topics.MEMBERSHIP_COMMANDS);
        process(
                topology,
                "membership-processor",
                () -> new MembershipProcessor(limits),
                store(NODE_STORE),
                "heartbeats",
                "membership-commands");
        sink(topology, NODE_EVENT_SINK, Topics.NODE_EVENTS, "membership-processor");
        sink(topology, CLUSTER_MAP_SINK, Topics.CLUSTER_MAP, "membership-processor");
        sink(topology, NODES_DOWN_SINK, Topics.STREAM_EVENTS, "membership-processor");

        source(topology, "identity-commands", Topics.IDENTITY_COMMANDS);
        process(
                topology,
                "identity-processor",
                () ->
                        new GuardedProcessor(
                                new IdentityProcessor(served, limits.emittedOffsets()),
                                MetadataTable.IDENTITY,
                                IDENTITY_STORE,
                                served,
                                seek),
                store(IDENTITY_STORE),
                "identity-commands");
        eventSink(
                topology,
                "identity-events",
                Topics.IDENTITY_EVENTS,
                "identity-processor",
                IDENTITY_STORE,
                served);
        return topology;
    }

    private static void source(Topology topology, String name, Topic<?> topic) {
        topology.addSource(
                (AutoOffsetReset) null,
                name,
                ONLY_INPUTS.contains(topic)
                        ? InputTimestamps.AS_WRITTEN
                        : InputTimestamps.NOT_IN_FUTURE,
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer(),
                topic.name());
    }

    private static void process(
            Topology topology,
            String name,
            ProcessorSupplier<byte[], byte[], SinkKey, byte[]> supplier,
            StoreBuilder<?> store,
            String... sources) {
        topology.addProcessor(name, supplier, sources);
        topology.addStateStore(store, name);
    }

    private static StoreBuilder<KeyValueStore<Bytes, byte[]>> store(String name) {
        return Stores.keyValueStoreBuilder(
                        Stores.persistentKeyValueStore(name), Serdes.Bytes(), Serdes.ByteArray())
                .withCachingDisabled()
                .withLoggingEnabled(Map.of());
    }

    private static void eventSink(
            Topology topology,
            String name,
            Topic<?> topic,
            String parent,
            String store,
            ServedPartitions served) {
        topology.addProcessor(
                name, () -> new EmissionRecorder(topic, store, served.evidence()), parent);
        topology.connectProcessorAndStateStores(name, store);
        sink(topology, name + "-out", topic, name);
    }

    private static void sink(Topology topology, String name, Topic<?> topic, String parent) {
        topology.addSink(
                name,
                topic.name(),
                SinkKey.SERIALIZER,
                RecordMarker.SERIALIZER,
                SinkKey.PARTITIONER,
                parent);
    }
}
