package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.state.ShardMove;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks ordered moves that are not known to have ended, oldest first. Node usage reports do not reflect them yet. Not thread-safe; the caller supplies the time.
 */
public final class MovesUnderWay {
    /**
 * A few seconds of work for 100 nodes. More moves would only queue up.
 */
    static final int COUNT_MAX = 256;

    /**
 * Interval between checks of a move, which matches the heartbeat interval.
 */
    static final long LOOK_MS = 1_000;

    /**
 * A copy takes seconds, so a move this old is waiting for a node that accepts no shards.
 */
    public static final long GIVEN_UP_AFTER_MS = 600_000;

    /**
 * The result of checking a move.
 */
    public enum Progress {
        /**
 * The move is still in flight.
 */
        UNDER_WAY,
        /**
 * The move has ended, and the nodes' next reports will reflect it.
 */
        ENDED,
        /**
 * The move took too long, and the shard should stay on its source.
 */
        GIVEN_UP
    }

    private record Begun(ShardMove move, long bytes, long sinceMs, long nextLookMs) {
        Begun lookedAt(long nowMs) {
            return new Begun(move, bytes, sinceMs, nowMs + LOOK_MS);
        }
    }

    private final Map<ChunkId, Begun> moves = new LinkedHashMap<>();

    public boolean hasRoom() {
        return moves.size() < COUNT_MAX;
    }

    public int count() {
        return moves.size();
    }

    public boolean contains(ChunkId chunk) {
        return moves.containsKey(chunk);
    }

    public void begin(ChunkId chunk, ShardMove move, long bytes, long nowMs) {
        moves.put(chunk, new Begun(move, bytes, nowMs, nowMs + LOOK_MS));
    }

    /**
 * Returns the chunks whose move is due for a check.
 */
    public List<ChunkId> due(long nowMs) {
        return moves.entrySet().stream()
                .filter(move -> move.getValue().nextLookMs() <= nowMs)
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
 * Returns the in-flight move of a chunk, which must have one.
 */
    public ShardMove move(ChunkId chunk) {
        return begun(chunk).move();
    }

    /**
 * Updates a move from the chunk's current location, and removes it if it ended or timed out.
 * @param location empty if the chunk is no longer referenced
 */
    public Progress looked(ChunkId chunk, Optional<ChunkLocation> location, long nowMs) {
        Begun begun = begun(chunk);
        if (location.isEmpty() || isDone(begun.move(), location.get())) {
            moves.remove(chunk);
            return Progress.ENDED;
        }
        if (nowMs - begun.sinceMs() >= GIVEN_UP_AFTER_MS) {
            moves.remove(chunk);
            return Progress.GIVEN_UP;
        }
        moves.put(chunk, begun.lookedAt(nowMs));
        return Progress.UNDER_WAY;
    }

    /**
 * Returns the reported usage per node, adjusted for the in-flight moves.
 */
    public Map<NodeId, Long> foreseen(Map<NodeId, Long> usedBytes) {
        Map<NodeId, Long> foreseen = new HashMap<>(usedBytes);
        for (Begun begun : moves.values()) {
            foreseen.computeIfPresent(begun.move().from(), (_, used) -> used - begun.bytes());
            foreseen.computeIfPresent(begun.move().to(), (_, used) -> used + begun.bytes());
        }
        return foreseen;
    }

    public void clear() {
        moves.clear();
    }

    /**
 * Returns whether the source node no longer holds the shard.
 */
    public static boolean isDone(ShardMove move, ChunkLocation location) {
        return location.shards().stream()
                .filter(shard -> shard.index() == move.index() && shard.acknowledged())
                .noneMatch(shard -> shard.node().equals(move.from()));
    }

    private Begun begun(ChunkId chunk) {
        Begun begun = moves.get(chunk);
        if (begun == null) {
            throw new IllegalArgumentException("no move is in flight for " + chunk);
        }
        return begun;
    }
}
