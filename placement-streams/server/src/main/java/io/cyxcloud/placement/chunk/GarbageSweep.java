package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumMissing;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.node.NodeCommand.DeleteShards;
import io.cyxcloud.events.state.ChunkRow;
import io.cyxcloud.events.state.ChunkShape;
import io.cyxcloud.events.state.StreamPhase;
import io.cyxcloud.events.state.StreamRow;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.ChunkFold;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.chunk.core.StreamFold;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Processes the due streams of one partition in bounded steps and emits the resulting events. Shard
 * deletions are batched into one command per node and step. The wall clock only schedules the
 * steps; log time determines which streams are due. Confined to the task's thread.
 */
final class GarbageSweep {
    /** Keeps a step at about 10 ms. A longer step would delay write acknowledgements. */
    static final int CHUNKS_PER_STEP_MAX = 500;

    private static final int STREAMS_PER_STEP_MAX = 200;
    private static final Logger LOG = LoggerFactory.getLogger(GarbageSweep.class);

    /** Receives the sweep's events and commands. */
    interface Sink {
        /** Emits a chunk event that occurs only once. */
        void emit(ChunkEvent event);

        /** Stores a chunk's row and emits any change in its health. */
        void updateChunk(ChunkId chunk, ChunkRow before, ChunkRow after);

        void emit(DeleteShards command);
    }

    private final ChunkTables tables;
    private final GarbageLimits limits;
    private final Sink sink;
    private final Map<NodeId, List<ShardId>> deletes = new TreeMap<>();
    private int budget;

    GarbageSweep(ChunkTables tables, GarbageLimits limits, Sink sink) {
        this.tables = tables;
        this.limits = limits;
        this.sink = sink;
    }

    /**
     * Runs one step.
     *
     * @param nowMs log time, or 0 if unknown
     * @param leasesAreFinal whether a stream whose lease has ended can no longer get a reference;
     *     if false, its deletion is postponed
     */
    void step(long nowMs, boolean leasesAreFinal) {
        if (nowMs <= 0) {
            return;
        }
        budget = CHUNKS_PER_STEP_MAX;
        for (StreamId stream : tables.due(nowMs, STREAMS_PER_STEP_MAX)) {
            StreamRow row = tables.stream(stream);
            if (row != null && budget > 0) {
                tables.replace(stream, row, process(stream, row, nowMs, leasesAreFinal));
            }
        }
        deletes.forEach((node, shards) -> send(node, shards, nowMs));
        deletes.clear();
    }

    private @Nullable StreamRow process(
            StreamId stream, StreamRow row, long nowMs, boolean leasesAreFinal) {
        return switch (StreamFold.due(row, nowMs, limits)) {
            case NOTHING -> StreamFold.afterCheck(row, nowMs, limits);
            case CHECK -> {
                long recheckMs = check(stream, row, nowMs);
                yield StreamFold.checkedUpTo(row, nowMs, recheckMs, limits);
            }
            case DELETE ->
                    !leasesAreFinal && row.phase() == StreamPhase.KEPT && row.sources().isEmpty()
                            ? row.withDue(nowMs + limits.resendAfterMs())
                            : release(stream, row, nowMs);
            case REMOVE_ROW ->
                    tables.hasChunks(stream) ? StreamFold.lateShardFound(row, 0, nowMs) : null;
        };
    }

    /**
     * Checks the chunks of a committed stream. Emits QuorumMissing for chunks without a quorum in
     * the log, and marks shards that were never acknowledged as missing. Returns when to check
     * again, because some shards may still be in flight.
     */
    private long check(StreamId stream, StreamRow row, long nowMs) {
        long recheckMs = 0;
        int expected = 0;
        int from = 0;
        while (expected < row.chunkCount()) {
            List<ChunkTables.Chunk> chunks = tables.chunks(stream, from, CHUNKS_PER_STEP_MAX);
            budget -= chunks.size();
            for (ChunkTables.Chunk chunk : chunks) {
                for (; expected < chunk.index() && expected < row.chunkCount(); expected++) {
                    reportMissingQuorum(new ChunkId(stream, expected), 0);
                }
                if (expected == chunk.index()) {
                    expected++;
                    recheckMs = Math.max(recheckMs, check(stream, chunk, nowMs));
                }
                from = chunk.index() + 1;
            }
            if (chunks.size() < CHUNKS_PER_STEP_MAX) {
                for (; expected < row.chunkCount(); expected++) {
                    reportMissingQuorum(new ChunkId(stream, expected), 0);
                }
            }
        }
        return recheckMs;
    }

    /**
     * Checks one chunk. Returns the time at which its shards become overdue, or 0 if no further
     * check is needed.
     */
    private long check(StreamId stream, ChunkTables.Chunk chunk, long nowMs) {
        ChunkId id = new ChunkId(stream, chunk.index());
        ChunkRow before = chunk.row();
        ChunkShape shape = before.shape();
        if (shape == null) {
            reportMissingQuorum(id, before.storedMax());
            return 0;
        }
        ChunkRow after = ChunkFold.evaluateOverdue(before);
        if (after.equals(before)) {
            return 0;
        }
        long overdueMs = shape.placedMs() + limits.checkAfterMs();
        if (overdueMs <= nowMs) {
            if (!ChunkHealthEvaluator.hasQuorum(before)) {
                reportMissingQuorum(id, before.storedMax());
            }
            sink.updateChunk(id, before, after);
        }
        return overdueMs;
    }

    private void reportMissingQuorum(ChunkId chunk, int storedCount) {
        LOG.error(
                "chunk {} is committed, but only {} of its shards are acknowledged in the log",
                chunk,
                storedCount);
        sink.emit(new QuorumMissing(chunk, storedCount));
    }

    private StreamRow release(StreamId stream, StreamRow row, long nowMs) {
        int countMax = budget;
        List<ChunkTables.Chunk> chunks = tables.chunks(stream, row.nextChunk(), countMax);
        for (ChunkTables.Chunk chunk : chunks) {
            ChunkId id = new ChunkId(stream, chunk.index());
            if (!chunk.row().released()) {
                ChunkRow released = ChunkFold.release(chunk.row());
                tables.put(id, released);
                sink.emit(new ChunkReleased(id));
            }
            for (ShardHolder holder : chunk.row().holders()) {
                deletes.computeIfAbsent(holder.node(), _ -> new ArrayList<>())
                        .add(new ShardId(id, holder.index()));
            }
        }
        budget -= Math.max(1, chunks.size());
        return chunks.size() == countMax
                ? StreamFold.deletionAdvanced(row, chunks.getLast().index() + 1, nowMs)
                : StreamFold.deletionPassEnded(row, tables.hasChunks(stream), nowMs, limits);
    }

    private void send(NodeId node, List<ShardId> shards, long nowMs) {
        for (int from = 0; from < shards.size(); from += DeleteShards.SHARDS_MAX) {
            int end = Math.min(shards.size(), from + DeleteShards.SHARDS_MAX);
            sink.emit(new DeleteShards(node, shards.subList(from, end), nowMs));
        }
    }
}
