package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.chunk.core.ChunkLevels;
import io.cyxcloud.placement.chunk.core.ChunkState;
import io.cyxcloud.placement.chunk.core.ChunkTally;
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
 *   <li>those that a disk's scan has yet to visit. If there are too many, the response says so;
 *   <li>committed ones whose acknowledgements are on their way;
 *   <li>garbage, because a replay folds the deletions of shards before it releases them again.
 * </ul>
 *
 * <p>A chunk of the last two kinds that is missed counts as worse than it is, never as better.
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
        tables.counters().chunks().forEach(one -> tally.add(one.coding(), one.level(), one.sum()));

        List<DiskInfo> known = tables.down().members();
        List<DiskInfo> members = located.isEmpty() ? known : located;
        Map<DiskId, ScanCursorRow> scans = tables.scans();
        scans.keySet().removeIf(disk -> !tables.isRecounting(disk));
        DiskInfo.moved(known, members).forEach(disk -> scans.put(disk, ScanCursorRow.START));
        scans.forEach((disk, at) -> {
            if (budget > 0) {
                tables.streamsOn(disk, at.stream(), CHUNKS_MAX).forEach(this::collect);
            }
        });
        boolean isRecounting = budget <= 0;
        if (budget > 0 && tally.counts().stream().anyMatch(ChunkCount::isDegraded)) {
            tables.due(Math.max(1, logMs), budget).forEach(this::collect);
        }
        inFlight.forEach(chunk -> outdated.computeIfAbsent(chunk, tables::chunk));

        ChunkLevels levels = new ChunkLevels(members);
        outdated.forEach((chunk, row) -> tally.move(row, level(levels, chunk, row)));
        return new ChunkCountsResponse(tally.counts(), isRecounting);
    }

    private void collect(StreamId stream) {
        if (budget > 0 && visited.add(stream)) {
            List<ChunkState.Chunk> chunks = tables.chunks(stream, 0, budget);
            chunks.forEach(one -> outdated.put(new ChunkId(stream, one.index()), one.row()));
            budget -= Math.max(1, chunks.size());
        }
    }

    private long level(ChunkLevels levels, ChunkId chunk, ChunkRow row) {
        boolean isLate = ChunkLevels.isAwaited(row.level()) && !inFlight.contains(chunk);
        boolean hasGone = row.holders().stream().anyMatch(one -> one.state() == ShardState.GONE);
        StreamRow stream = isLate || hasGone ? tables.stream(chunk.stream()) : null;
        return hasGone && stream != null && status.isGarbage(stream)
                ? ChunkLevels.NONE
                : levels.of(row, status.unavailable(), isLate && status.isNeeded(chunk, stream));
    }
}
