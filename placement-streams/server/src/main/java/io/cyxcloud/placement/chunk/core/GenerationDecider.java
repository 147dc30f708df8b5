package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.PlacementEvent.Reencoding;
import io.cyxcloud.events.chunk.PlacementEvent.ReencodingEnded;
import io.cyxcloud.events.chunk.PlacementEvent.ReencodingStarted;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.ChunkDecision.StreamChange;
import io.cyxcloud.placement.chunk.core.ChunkState.Chunk;
import io.cyxcloud.placement.chunk.core.GarbageDecider.StreamDecision;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.placement.row.GenerationsRow;
import io.cyxcloud.placement.row.StreamRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which generation of a stream's chunks is current, and deletes the others.
 *
 * <p>A claim gives a generation a single writer. Completing it switches all chunks at once. The
 * outcome depends only on the placements topic, so every interleaving of the log reaches it. A
 * generation that is replaced or abandoned is released immediately, so that nothing reads, counts
 * or repairs it. Its shards are deleted later.
 */
public final class GenerationDecider {
    private GenerationDecider() {}

    /** Returns the changes to the stream and its chunks; none if the event is outdated. */
    public static List<ChunkDecision> decide(
            ChunkState state, Reencoding event, GarbageLimits limits) {
        StreamId stream = event.stream();
        StreamRow before = state.stream(stream);
        if (before == null || isOutdated(before.generations(), event)) {
            return List.of();
        }
        List<Chunk> chunks = state.chunks(stream, 0, Integer.MAX_VALUE);
        StreamRow after = apply(before, event, chunks, limits);
        List<ChunkDecision> decisions = new ArrayList<>();
        for (Chunk chunk : chunks) {
            ChunkId id = new ChunkId(stream, chunk.index());
            if (after.generations().isObsolete(id.generation()) && !chunk.row().released()) {
                decisions.add(
                        ChunkDecision.of(
                                id,
                                ChunkFold.release(chunk.row()),
                                List.of(new ChunkReleased(id))));
            }
        }
        if (!decisions.isEmpty()) {
            after = deleteFrom(after, deleteMs(event), limits);
        }
        var change = new StreamChange(before, StreamFold.withNextDueTime(after, limits));
        decisions.add(ChunkDecision.ofStream(event.chunk(), change));
        return List.copyOf(decisions);
    }

    /**
     * Schedules the deletion of obsolete shards. It keeps a longer grace period, but no backoff.
     */
    static StreamRow deleteFrom(StreamRow row, long atMs, GarbageLimits limits) {
        GenerationsRow old = row.generations();
        long dueMs = Math.max(atMs, old.deleteRoundCount() == 0 ? old.deleteMs() : 0);
        return StreamFold.withNextDueTime(
                row.withGenerations(old.withDeletion(Math.max(1, dueMs), 0)), limits);
    }

    static boolean isDeletionDue(StreamRow row, long logMs) {
        long deleteMs = row.generations().deleteMs();
        return deleteMs > 0 && deleteMs <= logMs;
    }

    /** Deletes the obsolete shards, and schedules another round unless none is left. */
    static StreamDecision deleteObsolete(
            ChunkState state, StreamId stream, StreamRow row, long logMs, GarbageLimits limits) {
        GenerationsRow old = row.generations();
        List<Chunk> chunks = state.chunks(stream, 0, Integer.MAX_VALUE);
        List<ChunkDecision> decisions = new ArrayList<>();
        for (Chunk chunk : chunks) {
            ChunkId id = new ChunkId(stream, chunk.index());
            if (old.isObsolete(id.generation())) {
                decisions.add(
                        ChunkDecision.of(id, null, List.of()).deleting(chunk.row().holders()));
            }
        }
        int roundCount = old.deleteRoundCount();
        GenerationsRow next =
                decisions.isEmpty()
                        ? old.withDeletion(0, 0)
                        : old.withDeletion(
                                logMs + limits.resendAfterMs(roundCount), roundCount + 1);
        return new StreamDecision(
                StreamFold.withNextDueTime(row.withGenerations(next), limits),
                decisions,
                Math.max(1, chunks.size()));
    }

    private static boolean isOutdated(GenerationsRow row, Reencoding event) {
        return switch (event) {
            case ReencodingStarted _ -> event.generation() <= row.latest();
            case ReencodingEnded _ -> event.generation() != row.latest() || row.claim() == 0;
        };
    }

    private static long deleteMs(Reencoding event) {
        return switch (event) {
            case ReencodingStarted started -> started.atMs();
            case ReencodingEnded ended -> ended.atMs() + ended.keepMs();
        };
    }

    private static StreamRow apply(
            StreamRow row, Reencoding event, List<Chunk> chunks, GarbageLimits limits) {
        GenerationsRow old = row.generations();
        int current = old.current();
        long claim = event instanceof ReencodingStarted started ? started.claim() : 0;
        long checkMs = row.checkMs();
        if (event instanceof ReencodingEnded ended && ended.complete()) {
            Map<Integer, Integer> replaced = lengths(event.stream(), chunks, current);
            if (!replaced.isEmpty()
                    && replaced.equals(lengths(event.stream(), chunks, event.generation()))) {
                current = event.generation();
                checkMs = ended.atMs() + limits.checkAfterMs();
            }
        }
        return row.withCheck(checkMs)
                .withGenerations(
                        new GenerationsRow(
                                current,
                                event.generation(),
                                claim,
                                old.deleteMs(),
                                old.deleteRoundCount()));
    }

    /** Returns the lengths of a generation's placed chunks by position. */
    private static Map<Integer, Integer> lengths(
            StreamId stream, List<Chunk> chunks, int generation) {
        Map<Integer, Integer> lengths = new HashMap<>();
        for (Chunk chunk : chunks) {
            ChunkId id = new ChunkId(stream, chunk.index());
            ChunkRow row = chunk.row();
            ChunkShape shape = row.shape();
            if (id.generation() == generation && shape != null && !row.released()) {
                lengths.put(id.position(), shape.lengthBytes());
            }
        }
        return lengths;
    }
}
