package io.cyxcloud.placement.chunk.core;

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
import io.cyxcloud.events.chunk.StreamEvent.HistoryTrimmed;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.placement.chunk.core.ChunkDecision.StreamChange;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides how placements, shard events and changes in disk availability affect a chunk and its
 * stream.
 *
 * @param trims the latest history trim of each object partition, by partition
 * @param logMs the lowest watermark of all object partitions, Unix ms; 0 if unknown
 */
public record ChunkDecider(
        GarbageLimits limits,
        UnavailableDisks unavailable,
        Map<Integer, HistoryTrimmed> trims,
        long logMs) {
    /**
     * An older retirement is being folded again by a rebuild, and the shard may since have moved
     * back to that disk. If the copy is still retired, the next scan of its disk deletes it.
     */
    static final long RETIREMENT_AGE_MAX_MS = 3_600_000;

    /** Decides any placement event but those of {@link GenerationDecider}. */
    public ChunkDecision decide(ChunkState state, PlacementEvent event) {
        ChunkId chunk = event.chunk();
        ChunkRow before = Objects.requireNonNullElse(state.chunk(chunk), ChunkRow.EMPTY);
        ChunkRow after = ChunkFold.apply(before, event);
        StreamRow found = state.stream(chunk.stream());
        StreamRow stream =
                switch (event) {
                    case ChunkPlaced placed ->
                            StreamFold.trimmed(
                                    StreamFold.placed(
                                            found == null ? StreamRow.EMPTY : found,
                                            placed,
                                            limits),
                                    trims,
                                    limits);
                    case StreamAbandoned _ ->
                            StreamFold.abandoned(found == null ? StreamRow.EMPTY : found);
                    case PlacementEvent.Reencoding _ ->
                            throw new IllegalArgumentException("not about one chunk: " + event);
                    case ShardRedirected moved ->
                            found == null ? StreamFold.unplaced(moved.atMs()) : found;
                    case ShardMoveRequested moved ->
                            found == null ? StreamFold.unplaced(moved.atMs()) : found;
                };
        if (StreamFold.isBeingDeleted(stream)) {
            stream = StreamFold.lateShardFound(stream, chunk.index(), logMs);
        }
        if (stream.generations().isObsolete(chunk.generation())) {
            after = ChunkFold.release(after); // from a writer that lost its claim
            stream = GenerationDecider.deleteFrom(stream, logMs, limits);
        }
        StreamChange change = new StreamChange(found, StreamFold.heldBy(stream, after.disks()));
        return transition(chunk, before, after, change, List.of());
    }

    /**
     * Decides a shard event. The stream's row is read only if the event can change it.
     *
     * @param wallClockMs Unix ms; affects only the deletions, never a row
     */
    public ChunkDecision decide(ChunkState state, ShardEvent event, long wallClockMs) {
        ChunkId chunk = event.shard().chunk();
        ChunkRow found = state.chunk(chunk);
        ChunkRow before = found == null ? ChunkRow.EMPTY : found;
        ChunkRow after = ChunkFold.apply(before, event);
        boolean appeared = found == null || before.released();
        StreamChange change = null;
        if (appeared || after.holders().size() > before.holders().size()) {
            StreamRow stream = state.stream(chunk.stream());
            if (found == null && !warrantsRow(event, stream)) {
                return ChunkDecision.of(chunk, null, List.of());
            }
            StreamRow next = streamAfter(stream, event, after, appeared);
            if (found == null && next.generations().isObsolete(chunk.generation())) {
                after = ChunkFold.release(after);
                next = GenerationDecider.deleteFrom(next, logMs, limits);
            }
            change = new StreamChange(stream, next);
        }
        boolean deletesCopy =
                event instanceof ShardRetired
                        && !after.equals(before)
                        && wallClockMs - event.atMs() < RETIREMENT_AGE_MAX_MS;
        return transition(
                chunk, before, after, change, deletesCopy ? copyOf(event, after) : List.of());
    }

    /**
     * Evaluates a chunk again, because the availability of one of its disks has changed. Retired
     * copies are deleted again, because the earlier deletion may have failed.
     */
    public ChunkDecision revisit(ChunkId chunk, ChunkRow row) {
        ChunkTransition transition = ChunkTransition.of(chunk, row, row, unavailable);
        boolean isChanged = !transition.row().equals(row);
        return new ChunkDecision(
                chunk,
                isChanged ? transition.row() : null,
                null,
                isChanged ? transition.events() : List.of(),
                ChunkHealthEvaluator.surplusCopies(row, unavailable),
                row.holders().stream()
                        .filter(holder -> holder.retired() && unavailable.isStable(holder.disk()))
                        .toList(),
                row);
    }

    private StreamRow streamAfter(
            @Nullable StreamRow before, ShardEvent event, ChunkRow chunk, boolean appeared) {
        // A disk's clock may be ahead, and a purge reads the due times only up to this limit.
        long limitMs = logMs == 0 ? Long.MAX_VALUE : logMs + CopyLease.DURATION_MS_MAX;
        StreamRow stream =
                before == null ? StreamFold.unplaced(Math.min(event.atMs(), limitMs)) : before;
        if (appeared && event instanceof ShardStored && StreamFold.isBeingDeleted(stream)) {
            stream = StreamFold.lateShardFound(stream, event.shard().chunk().index(), logMs);
        }
        return chunk.released() && chunk.holders().isEmpty()
                ? StreamFold.chunkDeleted(stream, logMs, limits)
                : StreamFold.heldBy(stream, chunk.disks());
    }

    private ChunkDecision transition(
            ChunkId chunk,
            ChunkRow before,
            ChunkRow after,
            @Nullable StreamChange stream,
            List<ShardHolder> deletions) {
        ChunkTransition transition = ChunkTransition.of(chunk, before, after, unavailable);
        ChunkRow row = transition.row();
        if (row.equals(before)) {
            return new ChunkDecision(chunk, null, stream, List.of(), List.of(), deletions, before);
        }
        List<ShardHolder> surplus = ChunkHealthEvaluator.surplusCopies(row, unavailable);
        return new ChunkDecision(
                chunk, row, stream, transition.events(), surplus, deletions, before);
    }

    /** Returns whether an event for an unknown chunk requires creating a row. */
    private static boolean warrantsRow(ShardEvent event, @Nullable StreamRow stream) {
        return switch (event) {
            case ShardStored _ -> true;
            case ShardMissing _, ShardCorrupt _ ->
                    stream == null
                            || (stream.phase() == StreamPhase.KEPT
                                    && !stream.generations()
                                            .isObsolete(event.shard().chunk().generation()));
            case ShardDeleted _, ShardRetired _ -> false;
        };
    }

    private static List<ShardHolder> copyOf(ShardEvent event, ChunkRow row) {
        return row.holders().stream()
                .filter(holder -> holder.index() == event.shard().index())
                .filter(holder -> holder.disk().equals(event.disk()))
                .toList();
    }
}
