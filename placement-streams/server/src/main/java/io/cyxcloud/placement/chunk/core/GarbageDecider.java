package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumMissing;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.chunk.core.ChunkState.Chunk;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides the scheduled work for a stream. Each stream row has a due time, at which one of three
 * things happens: its chunks are checked for their quorum after a commit, its shards are deleted
 * because no version or upload needs them, or its row is removed.
 *
 * @param logMs the time up to which work is due, Unix ms; at most {@code watermarkMs}
 * @param watermarkMs the log time that all object partitions have reached, Unix ms
 * @param leasesAreFinal whether the watermark is current, so that a stream whose lease has ended
 *     can no longer get a reference. If it is not, leases neither start nor end.
 */
public record GarbageDecider(
        GarbageLimits limits,
        UnavailableDisks unavailable,
        long logMs,
        long watermarkMs,
        boolean leasesAreFinal) {
    private static final int CHUNKS_PER_READ_MAX = 500;

    /**
     * The changes to a stream and its chunks.
     *
     * @param row the stream's new row; null to remove it
     * @param cost the work done, in chunks
     */
    public record StreamDecision(@Nullable StreamRow row, List<ChunkDecision> chunks, int cost) {
        private StreamDecision(@Nullable StreamRow row) {
            this(row, List.of(), 0);
        }
    }

    /**
     * Decides the action that is due for a stream.
     *
     * @param releasesMax the maximum number of chunks to release; must be positive
     */
    public StreamDecision decide(
            ChunkState state, StreamId stream, StreamRow row, int releasesMax) {
        if (StreamFold.awaitsLease(row)) {
            if (SystemBucket.owns(stream)) {
                // This log did not write it, so it may be the only backup of another log.
                return new StreamDecision(row.withDue(0));
            }
            return leasesAreFinal
                    ? new StreamDecision(StreamFold.leaseStarted(row, watermarkMs, limits))
                    : postpone(row);
        }
        StreamFold.Due due = StreamFold.due(row, logMs, limits);
        if (row.phase() == StreamPhase.KEPT
                && due != StreamFold.Due.DELETE
                && GenerationDecider.isDeletionDue(row, logMs)) {
            return GenerationDecider.deleteObsolete(state, stream, row, logMs, limits);
        }
        return switch (due) {
            case NOTHING -> new StreamDecision(StreamFold.afterCheck(row, logMs, limits));
            case CHECK -> check(state, stream, row);

            case DELETE ->
                    !leasesAreFinal && StreamFold.awaitsCommit(row)
                            ? postpone(row)
                            : release(state, stream, row, releasesMax);
            case REMOVE_ROW ->
                    new StreamDecision(
                            state.chunks(stream, 0, 1).isEmpty()
                                    ? null
                                    : StreamFold.lateShardFound(row, 0, logMs));
        };
    }

    private StreamDecision postpone(StreamRow row) {
        return new StreamDecision(row.withDue(logMs + limits.resendAfterMs()));
    }

    /**
     * Checks the chunks of a committed stream. Reports those without a quorum in the log, and marks
     * shards that were never acknowledged as missing. Schedules another check if some shards may
     * still be in flight.
     */
    private StreamDecision check(ChunkState state, StreamId stream, StreamRow row) {
        List<ChunkDecision> decisions = new ArrayList<>();
        long recheckMs = 0;
        int cost = 0;
        CommittedChunks committed = StreamFold.committedChunks(stream, row);
        for (int first = committed.first(); first < committed.end(); first += CHUNKS_PER_READ_MAX) {
            int count = Math.min(CHUNKS_PER_READ_MAX, committed.end() - first);
            Map<Integer, ChunkRow> page = new HashMap<>();
            state.chunks(stream, first, count)
                    .forEach(chunk -> page.put(chunk.index(), chunk.row()));
            cost += count; // A chunk without a row costs an event.
            for (int index = first; index < first + count; index++) {
                ChunkId id = new ChunkId(stream, index);
                ChunkRow before = page.getOrDefault(index, ChunkRow.EMPTY);
                ChunkShape shape = before.shape();
                if (shape == null) {
                    decisions.add(
                            ChunkDecision.of(
                                    id, null, List.of(new QuorumMissing(id, before.storedMax()))));
                } else if (!ChunkFold.evaluateOverdue(before).equals(before)) {
                    long overdueMs = shape.placedMs() + limits.checkAfterMs();
                    recheckMs = Math.max(recheckMs, overdueMs);
                    if (overdueMs <= logMs) {
                        decisions.add(overdue(id, before, unavailable));
                    }
                }
            }
        }
        return new StreamDecision(
                StreamFold.checkedUpTo(row, logMs, recheckMs, limits), decisions, cost);
    }

    /** Declares the unacknowledged shards of a committed chunk missing, which starts its repair. */
    public static ChunkDecision overdue(
            ChunkId chunk, ChunkRow before, UnavailableDisks unavailable) {
        ChunkRow after = ChunkFold.evaluateOverdue(before);
        List<ChunkEvent> events = new ArrayList<>();
        if (!ChunkHealthEvaluator.hasQuorum(before)) {
            events.add(new QuorumMissing(chunk, before.storedMax()));
        }
        ChunkTransition transition = ChunkTransition.of(chunk, before, after, unavailable);
        events.addAll(transition.events());
        return ChunkDecision.of(chunk, transition.row(), events);
    }

    /** Releases the next chunks, and deletes every copy whose deletion is not confirmed. */
    private StreamDecision release(ChunkState state, StreamId stream, StreamRow row, int countMax) {
        List<Chunk> chunks = state.chunks(stream, row.nextChunk(), countMax);
        List<ChunkDecision> decisions = new ArrayList<>();
        for (Chunk chunk : chunks) {
            ChunkId id = new ChunkId(stream, chunk.index());
            boolean isFirstPass = !chunk.row().released();
            decisions.add(
                    ChunkDecision.of(
                                    id,
                                    isFirstPass ? ChunkFold.release(chunk.row()) : null,
                                    isFirstPass ? List.of(new ChunkReleased(id)) : List.of())
                            .deleting(chunk.row().holders()));
        }
        int cost = Math.max(1, chunks.size());
        if (chunks.size() == countMax) {
            return new StreamDecision(
                    StreamFold.deletionAdvanced(row, chunks.getLast().index() + 1, logMs),
                    decisions,
                    cost);
        }
        boolean shardsRemain =
                chunks.stream().anyMatch(chunk -> !chunk.row().holders().isEmpty())
                        || state.chunks(stream, 0, 1).stream()
                                .anyMatch(chunk -> chunk.index() < row.nextChunk());
        return new StreamDecision(
                StreamFold.deletionPassEnded(row, shardsRemain, logMs, limits), decisions, cost);
    }
}
