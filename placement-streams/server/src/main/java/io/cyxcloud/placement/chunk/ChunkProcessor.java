package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.PlacementEvent.ShardMoveRequested;
import io.cyxcloud.events.chunk.PlacementEvent.ShardRedirected;
import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.HistoryTrimmed;
import io.cyxcloud.events.chunk.StreamEvent.NodesDown;
import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.node.MembershipCommand;
import io.cyxcloud.events.node.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.node.NodeCommand;
import io.cyxcloud.events.node.NodeCommand.DeleteShards;
import io.cyxcloud.events.state.ChunkRow;
import io.cyxcloud.events.state.StreamPhase;
import io.cyxcloud.events.state.StreamRow;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.ChunkFold;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.ChunkTransition;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.chunk.core.StreamFold;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.InputRecords;
import io.cyxcloud.placement.runtime.OnDemandPunctuator;
import io.cyxcloud.placement.runtime.SinkKey;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;

import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;

/**
 * Folds the placements, shard events and stream events of one chunk partition, forwards the
 * resulting events and publishes the applied offsets. Punctuators run garbage collection and node
 * scans in small steps.
 */
public final class ChunkProcessor
        implements Processor<byte[], byte[], SinkKey, byte[]>,
                GarbageSweep.Sink,
                NodeScanner.Visitor {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkProcessor.class);
    private static final AvroCodec<ShardEvent> SHARD = AvroCodec.strict(ShardEvent.class);
    private static final AvroCodec<ChunkEvent> EVENT = AvroCodec.strict(ChunkEvent.class);
    private static final AvroCodec<MembershipCommand> HOLDINGS =
            AvroCodec.strict(MembershipCommand.class);
    private static final AvroCodec<NodeCommand> COMMAND = AvroCodec.strict(NodeCommand.class);
    private static final Duration SWEEP_TICK = Duration.ofMillis(500);

    /** At about 10 ms per step, this scans 5,000 chunks per second alongside regular writes. */
    private static final Duration SCAN_TICK = Duration.ofMillis(100);

    private static final int SCANNED_CHUNKS_PER_STEP_MAX = 500;

    /**
     * An older retirement is being folded again by a rebuild, and the shard may since have moved
     * back to that node. If the copy is still retired, the next scan of its node deletes it.
     */
    private static final long RETIREMENT_AGE_MAX_MS = Duration.ofHours(1).toMillis();

    /** The source topics. A topic's index in this list is its index in the store's positions. */
    public static final List<String> SOURCES =
            List.of(
                    Topics.PLACEMENTS.name(),
                    Topics.SHARD_EVENTS.name(),
                    Topics.STREAM_EVENTS.name());

    private final ServedPartitions served;
    private final GarbageLimits limits;
    private final ChunkInputs inputs;
    private final int scannedChunksPerStepMax;
    private final long[] applied = new long[SOURCES.size()];
    private ProcessorContext<SinkKey, byte[]> context;
    private Rows rows;
    private ChunkTables tables;
    private ObjectWatermarks watermarks;
    private ReceivedReferences references;
    private GarbageSweep sweep;
    private NodeScanner down;
    private TrimScan trims;
    private ChunkView view;
    private OnDemandPunctuator sweepPunctuator;
    private OnDemandPunctuator scanPunctuator;

    public ChunkProcessor(ServedPartitions served, FoldLimits limits) {
        this(served, limits, SCANNED_CHUNKS_PER_STEP_MAX);
    }

    @SuppressWarnings("NullAway.Init")
    public // init() comes before process()
    ChunkProcessor(ServedPartitions served, FoldLimits limits, int scannedChunksPerStepMax) {
        this.served = served;
        this.limits = limits.garbage();
        this.inputs = ChunkInputs.of(limits.chunkPartitionCount());
        this.scannedChunksPerStepMax = scannedChunksPerStepMax;
    }

    @Override
    public void init(ProcessorContext<SinkKey, byte[]> taskContext) {
        KeyValueStore<Bytes, byte[]> store =
                taskContext.getStateStore(PlacementTopology.CHUNK_STORE);
        context = taskContext;
        rows = new Rows(store);
        tables = new ChunkTables(rows);
        watermarks = new ObjectWatermarks(tables);
        references = new ReceivedReferences(rows, served.evidence());
        sweep = new GarbageSweep(tables, limits, this);
        down = new NodeScanner(tables, scannedChunksPerStepMax);
        trims = new TrimScan(rows, tables);
        for (int source = 0; source < applied.length; source++) {
            applied[source] = rows.position(source);
        }
        view = served.openChunks(taskContext.taskId().partition(), rows, down::unavailable);
        sweepPunctuator = new OnDemandPunctuator(taskContext, SWEEP_TICK, this::sweepStep);
        scanPunctuator = new OnDemandPunctuator(taskContext, SCAN_TICK, this::scanStep);
        wakePunctuators();
    }

    /**
     * Schedules the punctuators that have work. Work becomes due only when rows change, since log
     * time is stored in a row too.
     */
    private void wakePunctuators() {
        if (tables.mayHaveDue(watermarks.timeMs())) {
            sweepPunctuator.wake();
        }
        if (down.hasWork() || trims.isPending()) {
            scanPunctuator.wake();
        }
    }

    /**
     * Returns whether deletion is suspended. After the log has lost records, live data may look
     * like garbage.
     */
    private boolean isDeletionHeld() {
        return served.evidence().finding().isPresent();
    }

    private boolean sweepStep(long nowMs) {
        if (isDeletionHeld()) {
            return false; // A reconciliation restarts this task.
        }
        // A broker clock that jumped ahead must not expire every history window at once.
        long logMs = Math.min(watermarks.timeMs(), nowMs);
        view.open().write(() -> sweep.step(logMs, watermarks.isCurrent(nowMs)));
        return tables.mayHaveDue(watermarks.timeMs());
    }

    private boolean scanStep(long nowMs) {
        view.open().write(() -> down.step(this, Math.min(watermarks.timeMs(), nowMs)));
        view.open().write(trims::step);
        wakePunctuators();
        return down.hasWork() || trims.isPending();
    }

    @Override
    public void process(Record<byte[], byte[]> record) {
        RecordMetadata at = context.recordMetadata().orElseThrow();
        int source = SOURCES.indexOf(at.topic());
        if (at.offset() <= applied[source]) {
            return;
        }
        view.open().write(() -> fold(source, record, at));
        wakePunctuators();
        switch (source) {
            case 0 -> view.open().publish(at.offset(), null);
            case 1 -> view.shardEvents().publish(at.offset(), null);
            default -> {}
        }
    }

    private void fold(int source, Record<byte[], byte[]> record, RecordMetadata at) {
        switch (source) {
            case 0 ->
                    InputRecords.decode(inputs.placements(), record, at)
                            .ifPresent(e -> fold(e, record, at));
            case 1 ->
                    InputRecords.decode(inputs.shards(), record, at)
                            .ifPresent(e -> fold(e, record, at));
            default -> InputRecords.decode(inputs.streams(), record, at).ifPresent(this::fold);
        }
        applied[source] = at.offset();
        rows.putPosition(source, at.offset());
    }

    @Override
    public void close() {
        served.close(view);
    }

    @Override
    public void emit(ChunkEvent event) {
        emit(
                event,
                context.currentSystemTimeMs(),
                SinkKey.eventId(event.getClass().getSimpleName() + "/" + event.chunk()));
    }

    @Override
    public void updateChunk(ChunkId chunk, ChunkRow before, ChunkRow after) {
        ChunkTransition transition = ChunkTransition.of(chunk, before, after, down.unavailable());
        tables.put(chunk, transition.row());
        for (ChunkEvent event : transition.events()) {
            // A chunk's shards become overdue only once, so this id is unique.
            String id = "overdue/" + event.getClass().getSimpleName() + "/" + chunk;
            emit(event, context.currentSystemTimeMs(), SinkKey.eventId(id));
        }
    }

    @Override
    public void emit(DeleteShards command) {
        context.forward(
                new Record<>(
                        new SinkKey(SinkKey.BY_KEY, RecordKeys.ofText(command.node().value())),
                        COMMAND.encode(command),
                        context.currentSystemTimeMs()),
                PlacementTopology.NODE_COMMAND_SINK);
    }

    private void fold(StreamEvent event) {
        switch (event) {
            case ObjectWatermark watermark -> {
                if (references.accepts(watermark)) {
                    watermarks.apply(watermark);
                }
            }
            case NodesDown nodesDown -> down.apply(nodesDown);
            case HistoryTrimmed trim -> trims.apply(trim);
            case StreamEvent.ForStream ofStream -> {
                references.add(ofStream);
                StreamRow before = tables.stream(ofStream.stream());
                StreamRow after =
                        StreamFold.apply(
                                before == null ? StreamRow.EMPTY : before, ofStream, limits);
                if (after.phase() != StreamPhase.KEPT && !after.owners().isEmpty()) {
                    LOG.error(
                            "stream {} is referenced although it was released", ofStream.stream());
                }
                tables.replace(ofStream.stream(), before, after);
            }
        }
    }

    private void fold(PlacementEvent event, Record<byte[], byte[]> record, RecordMetadata at) {
        ChunkRow found = tables.chunk(event.chunk());
        ChunkRow before = found == null ? ChunkRow.EMPTY : found;
        ChunkRow after = ChunkFold.apply(before, event);
        StreamId stream = event.chunk().stream();
        StreamRow row = tables.stream(stream);
        StreamRow updated =
                switch (event) {
                    case ChunkPlaced placed ->
                            trims.applyTo(
                                    StreamFold.placed(
                                            row == null ? StreamRow.EMPTY : row, placed, limits));
                    case StreamAbandoned _ ->
                            StreamFold.abandoned(row == null ? StreamRow.EMPTY : row);
                    case ShardRedirected moved ->
                            row == null ? StreamFold.unplaced(sinceMs(moved.atMs()), limits) : row;
                    case ShardMoveRequested moved ->
                            row == null ? StreamFold.unplaced(sinceMs(moved.atMs()), limits) : row;
                };
        if (StreamFold.isBeingDeleted(updated)) {
            updated =
                    StreamFold.lateShardFound(updated, event.chunk().index(), watermarks.timeMs());
        }
        tables.replace(stream, row, StreamFold.heldBy(updated, after.nodes()));
        store(event.chunk(), before, after, record, at);
    }

    private void fold(ShardEvent event, Record<byte[], byte[]> record, RecordMetadata at) {
        ChunkId chunk = event.shard().chunk();
        ChunkRow found = tables.chunk(chunk);
        ChunkRow before = found == null ? ChunkRow.EMPTY : found;
        ChunkRow after = ChunkFold.apply(before, event);
        boolean appeared = found == null || before.released();
        if (appeared || after.holders().size() > before.holders().size()) {
            StreamRow stream = tables.stream(chunk.stream());
            if (found == null && !warrantsRow(event, stream)) {
                return;
            }
            StreamRow updated =
                    stream == null ? StreamFold.unplaced(sinceMs(event.atMs()), limits) : stream;
            if (appeared && event instanceof ShardStored && StreamFold.isBeingDeleted(updated)) {
                updated = StreamFold.lateShardFound(updated, chunk.index(), watermarks.timeMs());
            }
            tables.replace(chunk.stream(), stream, StreamFold.heldBy(updated, after.nodes()));
        }
        store(chunk, before, after, record, at);
        if (event instanceof ShardRetired
                && !after.equals(before)
                && context.currentSystemTimeMs() - event.atMs() < RETIREMENT_AGE_MAX_MS) {
            delete(event.shard(), event.node());
        }
        if (after.released() && after.holders().isEmpty()) {
            StreamRow stream = tables.stream(chunk.stream());
            if (stream != null) {
                long nowMs = watermarks.timeMs();
                tables.replace(
                        chunk.stream(), stream, StreamFold.chunkDeleted(stream, nowMs, limits));
            }
        }
    }

    /** Returns whether an event for an unknown chunk requires creating a row. */
    private static boolean warrantsRow(ShardEvent event, @Nullable StreamRow stream) {
        boolean kept = stream == null || stream.phase() == StreamPhase.KEPT;
        return switch (event) {
            case ShardStored _ -> true;
            case ShardMissing _, ShardCorrupt _ -> kept;
            case ShardDeleted _, ShardRetired _ -> false;
        };
    }

    /**
     * Returns the time from which an unplaced stream's lease counts. A node's clock may be years
     * behind, and its event may precede the placement. Keeping the stream too long is harmless, and
     * the placement later supplies the real lease.
     */
    private long sinceMs(long reportedMs) {
        return Math.max(reportedMs, Math.max(watermarks.timeMs(), context.currentSystemTimeMs()));
    }

    private void store(
            ChunkId chunk,
            ChunkRow before,
            ChunkRow after,
            Record<byte[], byte[]> record,
            RecordMetadata at) {
        ChunkTransition transition = ChunkTransition.of(chunk, before, after, down.unavailable());
        if (transition.row().equals(before)) {
            return;
        }
        tables.put(chunk, transition.row());
        for (int i = 0; i < transition.events().size(); i++) {
            Headers id = SinkKey.eventId(at.topic(), at.partition(), at.offset(), i);
            emit(transition.events().get(i), record.timestamp(), id);
        }
        retireSurplusCopies(chunk, transition.row());
    }

    /**
     * Visits a chunk during a node scan. Emits chunk events if the currently unavailable nodes
     * change the chunk's health.
     */
    @Override
    public void visit(ChunkId chunk, ChunkRow row) {
        retireSurplusCopies(chunk, row);
        for (ShardHolder holder : row.holders()) {
            if (holder.retired()
                    && down.unavailable()
                            .isStable(holder.node())) { // The earlier deletion may have failed.
                delete(new ShardId(chunk, holder.index()), holder.node());
            }
        }
        ChunkTransition transition = ChunkTransition.of(chunk, row, row, down.unavailable());
        if (transition.row().equals(row)) {
            return;
        }
        tables.put(chunk, transition.row());
        for (ChunkEvent event : transition.events()) {
            // Emitted at most once per epoch, because the row records the last emitted health.
            String id = down.epoch() + "/" + event.getClass().getSimpleName() + "/" + chunk;
            emit(
                    event,
                    context.currentSystemTimeMs(),
                    SinkKey.eventId(Topics.CLUSTER_MAP.name() + "/" + id));
        }
    }

    @Override
    public void onDrainCounted(NodeId node, long shardCount, long bytes) {
        long nowMs = context.currentSystemTimeMs();
        ReportDrainProgress count =
                new ReportDrainProgress(
                        node, context.taskId().partition(), down.epoch(), shardCount, bytes, nowMs);
        context.forward(
                new Record<>(
                        new SinkKey(0, RecordKeys.ofText(node.value())),
                        HOLDINGS.encode(count),
                        nowMs),
                PlacementTopology.HOLDINGS_SINK);
    }

    /**
     * Emits ShardRetired for surplus copies. The row changes only when that event is consumed. This
     * orders it with the nodes' own shard events and protects a shard's last copy. Until then the
     * event may be emitted again, which is harmless.
     */
    private void retireSurplusCopies(ChunkId chunk, ChunkRow row) {
        long nowMs = context.currentSystemTimeMs();
        for (ShardHolder copy : ChunkHealthEvaluator.surplusCopies(row, down.unavailable())) {
            ShardEvent event =
                    new ShardRetired(new ShardId(chunk, copy.index()), copy.node(), nowMs);
            context.forward(
                    new Record<>(key(chunk.stream()), SHARD.encode(event), nowMs),
                    PlacementTopology.SHARD_EVENT_SINK);
        }
    }

    private void delete(ShardId shard, NodeId node) {
        if (!isDeletionHeld()) {
            emit(new DeleteShards(node, List.of(shard), context.currentSystemTimeMs()));
        }
    }

    private void emit(ChunkEvent event, long atMs, Headers id) {
        context.forward(
                new Record<>(key(event.chunk().stream()), EVENT.encode(event), atMs, id),
                PlacementTopology.CHUNK_EVENT_SINK);
    }

    private SinkKey key(StreamId stream) {
        return new SinkKey(context.taskId().partition(), RecordKeys.ofStream(stream));
    }
}
