package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.chunk.core.ChunkLevels;
import io.cyxcloud.placement.chunk.core.ChunkState;
import io.cyxcloud.placement.chunk.core.ChunkTally;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ScanCursorRow;
import io.cyxcloud.placement.row.StreamRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Answers one query for chunk counts from the {@link ChunkCounters}. It evaluates only the chunks
 * whose stored level may be outdated:
 *
 * <ul>
 *   <li>those that a disk's scan has yet to visit;
 *   <li>committed ones whose acknowledgements are on their way;
 *   <li>due, trimmed and erased ones, because a replay folds the deletions of garbage before its
 *       release.
 * </ul>
 *
 * <p>If there are too many, the response says so, and omits the chunks that may only seem degraded.
 * It does the same with a loss that stream events which are not folded yet may explain.
 */
final class ChunkCountQuery {
    /** About 20 ms, for which the fold may have to wait. */
    private static final int CHUNKS_MAX = 2_000;

    private final ChunkTables tables;
    private final ChunkStatus status;
    private final Set<ChunkId> inFlight;
    private final Map<ChunkId, ChunkRow> outdated = new HashMap<>();
    private final Set<StreamId> visited = new HashSet<>();
    private int budget = CHUNKS_MAX;

    ChunkCountQuery(ChunkTables tables, ChunkStatus status, Set<ChunkId> inFlight) {
        this.tables = tables;
        this.status = status;
        this.inFlight = inFlight;
    }

    ChunkCountsResponse run(List<DiskInfo> located, long logMs) {
        ChunkTally tally = new ChunkTally();
        List<ChunkCounters.Counter> counters = tables.counters().chunks();
        counters.forEach(one -> tally.add(one.coding(), one.level(), one.sum()));

        List<DiskInfo> known = tables.down().members();
        List<DiskInfo> members = located.isEmpty() ? known : located;
        Map<DiskId, ScanCursorRow> scans = tables.scans();
        scans.keySet().removeIf(disk -> !tables.isRecounting(disk));
        Set<DiskId> down = new HashSet<>(status.unavailable().down());
        boolean hasReturned =
                scans.keySet().stream()
                        .anyMatch(disk -> !down.contains(disk) && !tables.isOnlyRecounting(disk));
        for (DiskInfo disk : located) {
            if (!disk.health().shardsAvailable() && down.add(disk.id())) {
                scans.put(disk.id(), ScanCursorRow.START);
            }
        }
        DiskInfo.moved(known, members).forEach(disk -> scans.put(disk, ScanCursorRow.START));
        scans.forEach((disk, at) -> {
            if (budget > 0) {
                tables.streamsOn(disk, at.stream(), CHUNKS_MAX).forEach(this::collect);
            }
        });
        boolean isRecounting = budget <= 0;
        boolean hasErased = counters.stream().anyMatch(one -> ChunkLevels.isErased(one.level()));
        if (budget > 0 && tally.counts().stream().anyMatch(ChunkCount::isDegraded)) {
            // A replay postpones the release of streams that were never committed.
            long aheadMs = hasErased ? status.limits().resendAfterMs() : 0;
            long untilMs = status.isTrimming() ? Long.MAX_VALUE - 1 : Math.max(1, logMs + aheadMs);
            tables.due(untilMs, budget).forEach(this::collect);
        }
        inFlight.forEach(chunk -> outdated.computeIfAbsent(chunk, tables::chunk));
        boolean mayHaveMoreGarbage = hasErased && collectErased();

        outdated.values().forEach(row -> tally.add(row, row.level(), -1));
        ChunkLevels levels = new ChunkLevels(members);
        var unavailable = new UnavailableDisks(down, status.unavailable().draining());
        // The cause of a deletion is certain to be folded only once all watermarks have reached it.
        boolean awaitsRelease =
                outdated.entrySet()
                        .removeIf(one ->
                                ChunkLevels.hasGoneCopy(one.getValue())
                                        && tables.earlyDeletionMs(one.getKey()) > logMs
                                        && ChunkLevels.isErased(
                                                level(
                                                        levels,
                                                        unavailable,
                                                        one.getKey(),
                                                        one.getValue())));
        if (isRecounting && hasReturned) {
            var _ = tally.removeDegraded(_ -> true);
        } else if (mayHaveMoreGarbage || awaitsRelease) {
            isRecounting |= tally.removeDegraded(ChunkLevels::isErased);
        }
        outdated.forEach((chunk, row) -> tally.add(row, level(levels, unavailable, chunk, row), 1));
        // A replay passes through earlier outages.
        if (located.stream()
                .anyMatch(disk -> disk.health().shardsAvailable() && down.contains(disk.id()))) {
            isRecounting |= tally.removeDegraded(ChunkLevels::isLost);
        }
        return new ChunkCountsResponse(tally.counts(), isRecounting || awaitsRelease);
    }

    /**
     * Has its own budget, so that no backlog hides a loss.
     *
     * @return whether the erased chunks that it has left out may be garbage
     */
    private boolean collectErased() {
        for (boolean wasOwned : List.of(true, false)) {
            tables.erased(wasOwned, CHUNKS_MAX / 2)
                    .forEach(chunk -> outdated.computeIfAbsent(chunk, tables::chunk));
        }
        return outdated.entrySet().stream()
                .anyMatch(one -> isDeleted(one.getKey(), one.getValue()));
    }

    private void collect(StreamId stream) {
        if (budget > 0 && visited.add(stream)) {
            List<ChunkState.Chunk> chunks = tables.chunks(stream, 0, budget);
            chunks.forEach(one -> outdated.put(new ChunkId(stream, one.index()), one.row()));
            budget -= Math.max(1, chunks.size());
        }
    }

    private long level(
            ChunkLevels levels, UnavailableDisks unavailable, ChunkId chunk, ChunkRow row) {
        boolean isLate =
                ChunkLevels.isAwaited(row.level())
                        && !inFlight.contains(chunk)
                        && status.isNeeded(chunk, tables.stream(chunk.stream()));
        return isDeleted(chunk, row)
                ? ChunkLevels.NONE
                : levels.of(chunk, row, unavailable, isLate);
    }

    /** Returns whether the chunk is garbage whose deletion was folded before its release. */
    private boolean isDeleted(ChunkId chunk, ChunkRow row) {
        StreamRow stream =
                !row.released() && ChunkLevels.hasGoneCopy(row)
                        ? tables.stream(chunk.stream())
                        : null;
        return stream != null && status.isGarbage(chunk.stream(), stream);
    }
}
