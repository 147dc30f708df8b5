package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.api.row.ShardMove;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks ordered moves that are not known to have ended, oldest first. Disk usage reports do not
 * reflect them yet. Not thread-safe; the caller supplies the time.
 */
public final class InFlightMoves {
    /** A few seconds of work for 100 disks. More moves would only queue up. */
    static final int COUNT_MAX = 256;

    /** Interval between checks of a move, which matches the heartbeat interval. */
    static final long CHECK_INTERVAL_MS = 1_000;

    /** A copy takes seconds, so a move this old is waiting for a disk that accepts no shards. */
    public static final long TIMEOUT_MS = 600_000;

    /** The result of checking a move. */
    public enum Progress {
        /** The move is still in flight. */
        IN_FLIGHT,
        /** The move has ended, and the disks' next reports will reflect it. */
        ENDED,
        /** The move took too long, and the shard should stay on its source. */
        TIMED_OUT
    }

    private record TrackedMove(ShardMove move, long bytes, long sinceMs, long nextCheckMs) {
        TrackedMove checkedAt(long nowMs) {
            return new TrackedMove(move, bytes, sinceMs, nowMs + CHECK_INTERVAL_MS);
        }
    }

    private final Map<ChunkId, TrackedMove> moves = new LinkedHashMap<>();

    public boolean hasCapacity() {
        return moves.size() < COUNT_MAX;
    }

    public int count() {
        return moves.size();
    }

    public boolean contains(ChunkId chunk) {
        return moves.containsKey(chunk);
    }

    public void begin(ChunkId chunk, ShardMove move, long bytes, long nowMs) {
        moves.put(chunk, new TrackedMove(move, bytes, nowMs, nowMs + CHECK_INTERVAL_MS));
    }

    /** Returns the chunks whose move is due for a check. */
    public List<ChunkId> due(long nowMs) {
        return moves.entrySet().stream()
                .filter(move -> move.getValue().nextCheckMs() <= nowMs)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the in-flight move of a chunk, which must have one. */
    public ShardMove move(ChunkId chunk) {
        return tracked(chunk).move();
    }

    /**
     * Updates a move from the chunk's current location, and removes it if it ended or timed out.
     *
     * @param location empty if the chunk is no longer referenced
     */
    public Progress update(ChunkId chunk, Optional<ChunkLocation> location, long nowMs) {
        TrackedMove tracked = tracked(chunk);
        if (location.isEmpty() || isDone(tracked.move(), location.get())) {
            moves.remove(chunk);
            return Progress.ENDED;
        }
        if (nowMs - tracked.sinceMs() >= TIMEOUT_MS) {
            moves.remove(chunk);
            return Progress.TIMED_OUT;
        }
        moves.put(chunk, tracked.checkedAt(nowMs));
        return Progress.IN_FLIGHT;
    }

    /** Returns the reported usage per disk, adjusted for the in-flight moves. */
    public Map<DiskId, Long> projectedUsage(Map<DiskId, Long> usedBytes) {
        Map<DiskId, Long> projected = new HashMap<>(usedBytes);
        for (TrackedMove tracked : moves.values()) {
            projected.computeIfPresent(tracked.move().from(), (_, used) -> used - tracked.bytes());
            projected.computeIfPresent(tracked.move().to(), (_, used) -> used + tracked.bytes());
        }
        return projected;
    }

    public void clear() {
        moves.clear();
    }

    /** Returns whether the source disk no longer holds the shard. */
    public static boolean isDone(ShardMove move, ChunkLocation location) {
        return location.shards().stream()
                .filter(shard -> shard.index() == move.index() && shard.acknowledged())
                .noneMatch(shard -> shard.disk().equals(move.from()));
    }

    private TrackedMove tracked(ChunkId chunk) {
        TrackedMove tracked = moves.get(chunk);
        if (tracked == null) {
            throw new IllegalArgumentException("no move is in flight for " + chunk);
        }
        return tracked;
    }
}
