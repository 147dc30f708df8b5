package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.DisksDown;
import io.cyxcloud.events.chunk.StreamEvent.HistoryTrimmed;
import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.OnDemandPunctuator;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.chunk.core.ChunkDecider;
import io.cyxcloud.placement.chunk.core.ChunkDecision;
import io.cyxcloud.placement.chunk.core.GarbageDecider;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.chunk.core.GenerationDecider;
import io.cyxcloud.placement.chunk.core.StreamFold;
import io.cyxcloud.placement.chunk.core.SweepPace;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.runtime.Aggregate;
import io.cyxcloud.placement.runtime.Change;
import io.cyxcloud.placement.runtime.FoldContext;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.InputRecord;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.Output;
import io.cyxcloud.placement.store.DueCounter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects {@link ChunkDecider} and {@link CopyTables} to the tables of one chunk partition.
 * Punctuators run garbage collection, disk scans and the {@link QuorumWatch} in small steps. The
 * wall clock schedules those steps and timestamps outgoing records, but is never stored. Confined
 * to the task's thread.
 */
public final class ChunkAggregate implements Aggregate<Void>, ChunkStatus {
    /** At about 10 ms per step, this scans 5,000 chunks per second alongside regular writes. */
    public static final int SCANNED_CHUNKS_PER_STEP_MAX = 500;

    private static final Duration SCAN_TICK = Duration.ofMillis(100);
    private static final Duration SWEEP_TICK = Duration.ofMillis(100);
    private static final Duration QUORUM_TICK = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(ChunkAggregate.class);

    private final FoldContext context;
    private final List<Input<?, Void>> inputs;
    private final ChunkTables tables;
    private final DueCounter dueStreams;
    private final PackTables packs;
    private final CopyTables copies;
    private final ObjectWatermarks watermarks;
    private final ReceivedReferences references;
    private final DiskScanner disks;
    private final TrimScan trims;
    private final QuorumWatch quorums;
    private final ChunkView view;
    private final OnDemandPunctuator sweepPunctuator;
    private final OnDemandPunctuator scanPunctuator;
    private final OnDemandPunctuator quorumPunctuator;
    private final SweepPace pace = new SweepPace();
    private volatile long logMs;

    /**
     * Opens a partition.
     *
     * @param isSweepPaused whether garbage collection should wait
     * @param openView opens the partition's view
     */
    public ChunkAggregate(
            FoldContext context,
            FoldLimits limits,
            int scannedChunksPerStepMax,
            BooleanSupplier isSweepPaused,
            Function<ChunkStatus, ChunkView> openView) {
        this.context = context;
        this.inputs =
                List.of(
                        new Input<>(
                                RecordDecoder.strict(
                                        Topics.PLACEMENTS, limits::chunkPartitionCount),
                                this::decidePlacement),
                        new Input<>(
                                RecordDecoder.strict(
                                        Topics.SHARD_EVENTS, limits::chunkPartitionCount),
                                this::decideShardEvent),
                        new Input<>(
                                RecordDecoder.strict(
                                        Topics.STREAM_EVENTS, limits::chunkPartitionCount),
                                (event, _) -> change(() -> fold(event), List::of)));
        this.tables = new ChunkTables(context.rows(), this::chunkWritten);
        this.dueStreams = context.rows().countDue(ChunkKeys.dueBefore(0));
        this.watermarks = new ObjectWatermarks(tables, limits.garbage());
        this.references = new ReceivedReferences(context.rows(), context.evidence());
        this.disks = new DiskScanner(tables, scannedChunksPerStepMax);
        this.packs = new PackTables(context.rows(), watermarks::limits);
        this.copies = new CopyTables(context.rows(), tables, watermarks::limits);
        this.trims =
                new TrimScan(
                        context.rows(),
                        tables,
                        packs,
                        watermarks::limits,
                        limits.initialPartitionCount());
        this.quorums = new QuorumWatch(tables, this);
        this.view = openView.apply(this);
        this.sweepPunctuator =
                context.punctuator(
                        SWEEP_TICK, nowMs -> isSweepPaused.getAsBoolean() || sweepStep(nowMs));
        this.scanPunctuator = context.punctuator(SCAN_TICK, this::scanStep);
        this.quorumPunctuator =
                context.punctuator(
                        QUORUM_TICK, nowMs -> isSweepPaused.getAsBoolean() || quorumStep(nowMs));
        wakePunctuators();
    }

    @Override
    public List<Input<?, Void>> inputs() {
        return inputs;
    }

    @Override
    public List<OpenPartition<Void>> progress() {
        return List.of(view.open(), view.shardEvents());
    }

    @Override
    public UnavailableDisks unavailable() {
        return disks.unavailable();
    }

    @Override
    public GarbageLimits limits() {
        return watermarks.limits();
    }

    @Override
    public long dueCount() {
        return dueStreams.count();
    }

    @Override
    public boolean isSwept() {
        return isDeletionHeld() || !(trims.isPending() || tables.hasDue(watermarks.timeMs()));
    }

    @Override
    public boolean isTrimming() {
        return trims.isPending();
    }

    @Override
    public boolean isGarbage(StreamId stream, StreamRow row) {
        return !isDeletionHeld()
                && StreamFold.isGarbage(trims.afterScan(stream, row), logMs, limits());
    }

    @Override
    public ChunkCountsResponse counts(List<DiskInfo> located, long wallClockMs) {
        return new ChunkCountQuery(tables, this, quorums.inFlight(wallClockMs)).run(located, logMs);
    }

    private void chunkWritten(ChunkId chunk, ChunkRow row) {
        quorums.watch(chunk, row);
    }

    private Change<Void> decidePlacement(PlacementEvent event, InputRecord at) {
        if (at.isOutdated()) {
            return Change.none(null);
        }
        pace.onStreamEvent();
        return change(
                event instanceof PlacementEvent.Reencoding step
                        ? GenerationDecider.decide(tables, step, limits())
                        : List.of(decider().decide(tables, event)),
                at);
    }

    private Change<Void> decideShardEvent(ShardEvent event, InputRecord at) {
        pace.onShardEvent();
        quorums.shardEventFolded(context.wallClockMs() - at.timestampMs());
        ChunkDecision decision = decider().decide(tables, event, context.wallClockMs());
        Change<Void> change = change(List.of(decision), at);
        ChunkRow after = decision.row() == null ? decision.before() : decision.row();
        if (after == null || !(event instanceof ShardEvent.ShardDeleted)) {
            return change;
        }
        return new Change<>(
                () -> {
                    tables.noteDeletion(event.shard(), after, at.timestampMs());
                    change.store().run();
                },
                change.outputs());
    }

    private void fold(StreamEvent event) {
        switch (event) {
            case ObjectWatermark watermark -> {
                if (references.accepts(watermark) && watermarks.apply(watermark)) {
                    trims.restart();
                }
            }
            case DisksDown disksDown -> disks.apply(disksDown);
            case HistoryTrimmed trim -> trims.apply(trim);
            case StreamEvent.ForStream ofStream -> {
                references.add(ofStream);
                if (ofStream instanceof StreamEvent.ForPack) {
                    pace.onPackEvent();
                } else {
                    pace.onStreamEvent();
                }
                StreamRow before = tables.stream(ofStream.stream());
                StreamRow row = before == null ? StreamRow.EMPTY : before;
                StreamRow after =
                        ofStream instanceof StreamEvent.ForPack ofPack
                                ? packs.apply(row, ofPack, trims.latest())
                                : copies.apply(row, ofStream);
                // A deleted system file is also abandoned, which a rebuild may fold first.
                if (after.phase() != StreamPhase.KEPT
                        && after.isOwned()
                        && !SystemBucket.owns(ofStream.stream())) {
                    LOG.error(
                            "stream {} is referenced although it was released", ofStream.stream());
                }
                if (!after.equals(row)) {
                    tables.replace(ofStream.stream(), before, after);
                }
            }
        }
    }

    private boolean sweepStep(long wallClockMs) {
        if (isDeletionHeld()) {
            return false; // A reconciliation restarts this task.
        }
        // A parent that has lost its seal still speaks for keys that its children have written.
        if (!watermarks.hasReached(context.evidence().recoveredPartitionCount())) {
            return false; // The next watermark wakes the sweep.
        }
        var decider =
                new GarbageDecider(
                        limits(),
                        disks.unavailable(),
                        watermarks.sweepTimeMs(wallClockMs),
                        watermarks.timeMs(),
                        watermarks.isCurrent(wallClockMs));
        for (int steps = pace.steps(dueCount()); steps > 0; steps--) {
            ChunkOutputs outputs = newOutputs();
            context.apply(
                    change(() -> GarbageSweep.step(tables, decider, outputs), outputs::toList));
            context.apply(change(() -> copies.expire(decider.logMs()), List::of));
        }
        dueStreams.advance(ChunkKeys.dueBefore(Math.max(0, decider.logMs()) + 1));
        return hasSweepWork();
    }

    private boolean hasSweepWork() {
        return tables.mayHaveDue(watermarks.timeMs())
                || (watermarks.timeMs() > 0 && copies.mayHaveExpired(watermarks.timeMs()));
    }

    private boolean quorumStep(long wallClockMs) {
        if (isDeletionHeld()) {
            return false; // A reconciliation restarts this task.
        }
        List<ChunkDecision> decisions = quorums.step(wallClockMs);
        ChunkOutputs outputs = newOutputs();
        GarbageSweep.emit(
                decisions.stream().flatMap(decision -> decision.events().stream()).toList(),
                outputs);
        context.apply(change(() -> decisions.forEach(tables::store), outputs::toList));
        return quorums.hasWaiting();
    }

    private boolean scanStep(long wallClockMs) {
        quorums.scan(wallClockMs);
        ChunkOutputs outputs = newOutputs();
        context.apply(change(() -> disks.step(decider(), outputs), outputs::toList));
        context.apply(change(trims::step, List::of));
        return hasScanWork();
    }

    private boolean hasScanWork() {
        return disks.hasWork() || trims.isPending() || quorums.isScanning();
    }

    private Change<Void> change(List<ChunkDecision> decisions, InputRecord at) {
        return change(
                () -> decisions.forEach(this::store),
                () -> {
                    ChunkOutputs outputs = newOutputs();
                    List<ChunkEvent> events = new ArrayList<>();
                    decisions.forEach(decision -> events.addAll(decision.events()));
                    outputs.addEvents(events, at);
                    decisions.forEach(outputs::addCopyChanges);
                    return outputs.toList();
                });
    }

    private void store(ChunkDecision decision) {
        tables.store(decision);
        StreamRow stream = decision.stream() == null ? null : decision.stream().after();
        if (stream != null && (stream.pack() != null || stream.reencoded() != null)) {
            trims.applyTo(decision.chunk().stream()); // Its due time may have changed.
        }
    }

    private Change<Void> change(Runnable store, Supplier<List<Output>> outputs) {
        Runnable storeAndWake =
                () -> {
                    store.run();
                    wakePunctuators();
                };
        return new Change<>(storeAndWake, outputs);
    }

    /**
     * Schedules the punctuators that have work. Work becomes due only when rows change, since log
     * time is stored in a row too.
     */
    private void wakePunctuators() {
        logMs = watermarks.timeMs();
        if (hasSweepWork()) {
            sweepPunctuator.wake();
        }
        if (hasScanWork()) {
            scanPunctuator.wake();
        }
        if (quorums.hasWaiting()) {
            quorumPunctuator.wake();
        } else {
            quorumPunctuator.cancel(); // Even an idle step would commit a transaction.
        }
    }

    private ChunkDecider decider() {
        return new ChunkDecider(limits(), disks.unavailable(), trims.latest(), watermarks.timeMs());
    }

    private ChunkOutputs newOutputs() {
        return new ChunkOutputs(context.partition(), context.wallClockMs(), isDeletionHeld());
    }

    /** After the log has lost records, live data may look like garbage. */
    private boolean isDeletionHeld() {
        return context.evidence().finding().isPresent();
    }
}
