package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.chunk.core.ChunkDecision;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.ChunkLevels;
import io.cyxcloud.placement.chunk.core.CommittedChunks;
import io.cyxcloud.placement.chunk.core.GarbageDecider;
import io.cyxcloud.placement.chunk.core.StreamFold;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the committed chunks that stay below their write quorum, as after a crash that destroyed
 * disks before they had published their acknowledgements. {@link GarbageDecider} finds them too,
 * but log time advances only every few minutes.
 *
 * <p>A commit often overtakes the acknowledgements, so the waiting chunks are kept in memory, where
 * they cost no record. A task that opens finds them again by scanning the streams whose check is
 * still to come, until it has as many as the counters say. The wall clock only brings that check
 * forward: once it is due in log time, a replay has the same rows.
 *
 * <p>Confined to the task's thread, except for {@link #inFlight}. The monitor guards changes of
 * {@link #waiting}.
 */
final class QuorumWatch {
    /** The acknowledgements of a running write reach the log within this time. */
    private static final long ACKNOWLEDGEMENT_MS_MAX = 10_000;

    /** A longer gap between steps is a stall or a clock jump, in which nothing was folded. */
    private static final long STEP_MS_MAX = 2_000;

    /** About 10 MB. A scan finds the chunks that did not fit. */
    private static final int WAITING_MAX = 100_000;

    /** Keeps a step at about 10 ms. */
    private static final int CHUNKS_PER_STEP_MAX = 500;

    private static final Bytes INDEX_END = ChunkKeys.dueBefore(Long.MAX_VALUE);

    private final ChunkTables tables;
    private final ChunkStatus status;

    /** The {@link #watchedMs} at which a chunk began to wait, and when it was placed. */
    private record Wait(long sinceMs, long placedMs) {}

    /** Oldest first. */
    private final SequencedMap<ChunkId, Wait> waiting = new LinkedHashMap<>();

    /** The end of the part of the due index that is still to scan; null if there is none. */
    private @Nullable Bytes scanEnd = INDEX_END;

    /** The time for which the fold has been running and current while chunks waited. */
    private long watchedMs;

    private long lastStepMs;
    private boolean isCatchingUp;

    QuorumWatch(ChunkTables tables, ChunkStatus status) {
        this.tables = tables;
        this.status = status;
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    boolean isScanning() {
        return scanEnd != null;
    }

    /** Notes the stored row of a chunk. */
    synchronized void watch(ChunkId chunk, ChunkRow row) {
        ChunkShape shape = row.shape();
        if (shape == null || !ChunkLevels.isAwaited(row.level())) {
            waiting.remove(chunk);
        } else if (waiting.size() < WAITING_MAX) {
            waiting.putIfAbsent(chunk, new Wait(watchedMs, shape.placedMs()));
        } else {
            scanEnd = INDEX_END;
        }
    }

    /** Returns the waiting chunks whose acknowledgements are not late yet. */
    synchronized Set<ChunkId> inFlight(long wallClockMs) {
        return waiting.entrySet().stream()
                .filter(wait -> wallClockMs - wait.getValue().placedMs() < ACKNOWLEDGEMENT_MS_MAX)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Notes the age of a folded shard event. After an old one, more may be in the log already. */
    void shardEventFolded(long ageMs) {
        isCatchingUp |= ageMs > ACKNOWLEDGEMENT_MS_MAX;
    }

    /** Advances the scan by one step. It begins with the last writes, which a crash affects. */
    void scan(long wallClockMs) {
        // An offline replay has no clock.
        if (scanEnd == null || wallClockMs == Long.MAX_VALUE || awaitedCount() == waiting.size()) {
            scanEnd = null;
            return;
        }
        // Later entries are deletions. The factor allows for a clock that is behind the log's.
        Bytes end = ChunkKeys.dueBefore(wallClockMs + 2 * status.limits().checkAfterMs());
        int budget = CHUNKS_PER_STEP_MAX;
        while (scanEnd != null && budget > 0 && waiting.size() <= WAITING_MAX / 2) {
            Bytes key = tables.lastDueBefore(scanEnd.compareTo(end) < 0 ? scanEnd : end);
            scanEnd = key;
            if (key != null) {
                StreamId stream = ChunkKeys.dueStream(key);
                CommittedChunks committed =
                        StreamFold.committedChunks(stream, tables.stream(stream));
                tables.forEachUnconfirmed(stream, committed, this::watch);
                budget -= 1 + committed.count();
            }
        }
    }

    /** Returns the decisions that declare the chunks overdue that have waited long enough. */
    synchronized List<ChunkDecision> step(long wallClockMs) {
        if (!isCatchingUp) {
            watchedMs += Math.clamp(wallClockMs - lastStepMs, 0, STEP_MS_MAX);
        }
        lastStepMs = wallClockMs;
        isCatchingUp = false;
        List<ChunkDecision> decisions = new ArrayList<>();
        for (int i = 0; i < CHUNKS_PER_STEP_MAX && !waiting.isEmpty(); i++) {
            Map.Entry<ChunkId, Wait> oldest = waiting.firstEntry();
            // A chunk may have begun to wait just before the end of its first step.
            if (watchedMs - oldest.getValue().sinceMs() < ACKNOWLEDGEMENT_MS_MAX + STEP_MS_MAX) {
                break;
            }
            ChunkId chunk = oldest.getKey();
            waiting.remove(chunk);
            ChunkRow row = tables.chunk(chunk);
            if (row != null
                    && ChunkHealthEvaluator.awaitsQuorum(row)
                    && status.isNeeded(chunk, tables.stream(chunk.stream()))) {
                decisions.add(GarbageDecider.overdue(chunk, row, status.unavailable()));
            }
        }
        return decisions;
    }

    private long awaitedCount() {
        return tables.counters().chunks().stream()
                .filter(one -> ChunkLevels.isAwaited(one.level()))
                .filter(one -> !one.coding().equals(ChunkCoding.UNKNOWN))
                .mapToLong(one -> one.sum().count())
                .sum();
    }
}
