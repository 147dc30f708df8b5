package io.cyxcloud.placement.topology;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.InputTimestamps;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.bucket.BucketAggregate;
import io.cyxcloud.placement.chunk.ChunkAggregate;
import io.cyxcloud.placement.identity.IdentityAggregate;
import io.cyxcloud.placement.membership.MembershipAggregate;
import io.cyxcloud.placement.object.ObjectAggregate;
import io.cyxcloud.placement.object.ObjectScan;
import io.cyxcloud.placement.runtime.Aggregate;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldContext;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.FoldProcessor;
import io.cyxcloud.placement.runtime.SinkKey;
import io.cyxcloud.placement.runtime.SourceSeek;
import io.cyxcloud.placement.store.CoalescingStore;
import io.cyxcloud.placement.store.Rows;
import java.util.function.Function;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.AutoOffsetReset;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;

/**
 * The application {@code cyx-placement}: one sub-topology for each {@link AggregateKind}. They
 * share nothing, and each runs a {@link FoldProcessor}.
 *
 * <pre>
 * bucket-commands             -> buckets    [store] -> bucket-events
 * object-commands             -> objects    [store] -> object-events, stream-events,
 *                                                      notifications
 * placements, shard-events,
 * stream-events               -> chunks     [store] -> chunk-events, disk-commands,
 *                                                      membership-commands, shard-events
 * heartbeats,
 * membership-commands         -> membership [store] -> disk-events, cluster-map, stream-events
 * identity-commands           -> identity   [store] -> identity-events
 * </pre>
 */
public final class PlacementTopology {
    private PlacementTopology() {}

    /**
     * Builds the topology; each task continues at the record that its store applied last.
     *
     * @param stores returns the supplier of a store, given its name
     */
    public static Topology build(
            ServedPartitions served,
            FoldLimits limits,
            SourceSeek seek,
            Function<String, KeyValueBytesStoreSupplier> stores) {
        Topology topology = new Topology();
        for (AggregateKind kind : AggregateKind.values()) {
            String processor = kind.store() + "-processor";
            for (String input : kind.inputs()) {
                topology.addSource(
                        (AutoOffsetReset) null,
                        input,
                        kind.inputs().size() == 1
                                ? InputTimestamps.AS_WRITTEN
                                : InputTimestamps.NOT_IN_FUTURE,
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer(),
                        input);
            }
            ProcessorSupplier<byte[], byte[], SinkKey, byte[]> supplier =
                    () -> processor(kind, served, limits, seek);
            topology.addProcessor(processor, supplier, kind.inputs().toArray(String[]::new));
            topology.addStateStore(store(kind, stores.apply(kind.store())), processor);
            for (Topic<?> output : kind.outputs()) {
                topology.addSink(
                        kind.sink(output),
                        output.name(),
                        SinkKey.SERIALIZER,
                        RecordMarker.SERIALIZER,
                        SinkKey.PARTITIONER,
                        processor);
            }
        }
        return topology;
    }

    /** Creates the processor for one task of an aggregate. */
    public static FoldProcessor processor(
            AggregateKind kind, ServedPartitions served, FoldLimits limits, SourceSeek seek) {
        return FoldProcessor.live(
                kind,
                context -> open(kind, context, served, limits),
                served.evidence(),
                seek,
                limits.emittedOffsets());
    }

    /** Opens one partition of an aggregate and registers its view for queries. */
    public static Aggregate<?> open(
            AggregateKind kind, FoldContext context, ServedPartitions served, FoldLimits limits) {
        int partition = context.partition();
        Rows rows = context.rows();
        return switch (kind) {
            case BUCKETS -> new BucketAggregate(rows, served.openBuckets(partition, rows));
            case OBJECTS ->
                    new ObjectAggregate(
                            context,
                            limits,
                            served.openObjects(
                                    partition,
                                    rows,
                                    limits.initialPartitionCount(),
                                    limits.garbage().historyWindowMs(),
                                    ObjectScan.ROWS_AS_OF_MAX));
            case CHUNKS ->
                    new ChunkAggregate(
                            context,
                            limits,
                            ChunkAggregate.SCANNED_CHUNKS_PER_STEP_MAX,
                            served::isStarting,
                            status -> served.openChunks(partition, rows, status));
            case MEMBERSHIP -> new MembershipAggregate(context, limits);
            case IDENTITY -> new IdentityAggregate(rows, served.openIdentity(partition, rows));
        };
    }

    private static StoreBuilder<?> store(AggregateKind kind, KeyValueBytesStoreSupplier rows) {
        StoreBuilder<KeyValueStore<Bytes, byte[]>> store =
                Stores.keyValueStoreBuilder(rows, Serdes.Bytes(), Serdes.ByteArray())
                        .withCachingDisabled()
                        .withLoggingEnabled(kind.changelogSettings());
        boolean isOnDataPath = kind == AggregateKind.OBJECTS || kind == AggregateKind.CHUNKS;
        return isOnDataPath ? new CoalescingStore.Builder(store) : store;
    }
}
