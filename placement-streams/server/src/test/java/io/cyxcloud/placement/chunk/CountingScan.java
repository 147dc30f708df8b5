package io.cyxcloud.placement.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.ChunkLevels;
import io.cyxcloud.placement.chunk.core.ChunkTally;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The reference for a partition's counters: it evaluates every chunk row. */
public record CountingScan(Rows rows, ChunkStatus status) {
    /** Checks the counts at a time when all acknowledgements are late. */
    public void check(String hint) {
        ChunkTables tables = new ChunkTables(rows);
        ChunkLevels levels = new ChunkLevels(tables.down().members());
        UnavailableDisks unavailable = status.unavailable();
        ChunkTally tally = new ChunkTally();
        Map<DiskId, Long> dependent = new HashMap<>();
        Map<DiskId, Long> checksums = new HashMap<>();
        long logMs = new ObjectWatermarks(tables, status.limits()).timeMs();
        List<ChunkId> undecided = new ArrayList<>();
        rows.scan(
                StoreKeys.table('c'),
                StoreKeys.table('d'),
                (key, value) -> {
                    var chunk = new ChunkId(ChunkKeys.chunkStream(key), ChunkKeys.chunkIndex(key));
                    ChunkRow row = ChunkView.CHUNK.decode(value).withLevel(ChunkLevels.NONE);
                    StreamRow stream = tables.stream(chunk.stream());
                    if (stream == null
                            || !status.isGarbage(chunk.stream(), stream)
                            || row.holders().stream()
                                    .noneMatch(one -> one.state() == ShardState.GONE)) {
                        long level =
                                levels.of(chunk, row, unavailable, status.isNeeded(chunk, stream));
                        if (ChunkLevels.isErased(level) && tables.earlyDeletionMs(chunk) > logMs) {
                            undecided.add(chunk);
                        } else {
                            tally.add(row, level, 1);
                        }
                    }
                    for (DiskId disk : unavailable.draining()) {
                        long count =
                                ChunkHealthEvaluator.dependentShardCount(row, disk, unavailable);
                        dependent.merge(disk, row.emittedHealth() == null ? 0 : count, Long::sum);
                    }
                    for (ShardHolder copy : row.holders()) {
                        long checksum = new ShardId(chunk, copy.index()).checksum();
                        checksums.merge(
                                copy.disk(),
                                copy.state() == ShardState.STORED ? checksum : 0,
                                Long::sum);
                    }
                    return true;
                });
        checksums.forEach((disk, sum) ->
                assertThat(new DiskShardScan(rows, disk, 1).from(null).checksum())
                        .as(hint)
                        .isEqualTo(sum));
        assertThat(status.counts(List.of(), Long.MAX_VALUE))
                .as(hint)
                .isEqualTo(new ChunkCountsResponse(tally.counts(), !undecided.isEmpty()));
        if (tables.scans().isEmpty()) {
            dependent.forEach((disk, count) ->
                    assertThat(tables.counters().shardsToReplace(disk).count())
                            .as(hint)
                            .isEqualTo(count));
        }
    }

    public static long countedChunks(Rows rows) {
        return new ChunkCounters(rows).chunks().stream().mapToLong(one -> one.sum().count()).sum();
    }
}
