package io.cyxcloud.placement.projection.core;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkLost;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumMissing;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.chunk.ChunkEvent.ShardsDraining;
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
import io.cyxcloud.placement.projection.core.Column.Cell;
import org.jspecify.annotations.Nullable;

/**
 * Projects chunks and shards. The topics are not ordered relative to each other, so placements and
 * chunk events write disjoint columns of a chunk's row. Shards have their own rows, which only
 * shard events write.
 */
final class ChunkRows {
    private ChunkRows() {}

    static void write(PlacementEvent event, RecordCoordinates at, RowChanges out) {
        switch (event) {
            case ChunkPlaced placed ->
                    out.merge(
                            Tables.CHUNKS,
                            Cells.of(
                                    placed.chunk(),
                                    Tables.STORAGE_CLASS.is(placed.storageClass()),
                                    Tables.DATA_SHARDS.is(placed.scheme().dataShards()),
                                    Tables.PARITY_SHARDS.is(placed.scheme().parityShards()),
                                    Tables.SIZE_BYTES.is((long) placed.lengthBytes()),
                                    Tables.SHARD_SIZE_BYTES.is((long) placed.shardSizeBytes()),
                                    Tables.PLACED_AT.is(placed.placedMs())));
            case StreamAbandoned _ -> {} // ChunkReleased follows for each of the stream's chunks.
            case PlacementEvent.Reencoding _ -> {} // Placements and releases show the outcome.
            case ShardRedirected redirected ->
                    out.put(
                            Tables.SHARD_MOVES,
                            Cells.of(
                                    redirected.shard(),
                                    at,
                                    Tables.EVENT.is("redirected"),
                                    Tables.FROM_DISK.is(redirected.from().value()),
                                    Tables.TO_DISK.is(redirected.to().value())));
            case ShardMoveRequested requested ->
                    out.put(
                            Tables.SHARD_MOVES,
                            Cells.of(
                                    requested.shard(),
                                    at,
                                    Tables.EVENT.is("requested"),
                                    Tables.FROM_DISK.is(requested.from().value()),
                                    Tables.TO_DISK.is(requested.to().value()),
                                    Tables.REASON.is(requested.reason())));
        }
    }

    static void write(ShardEvent event, RecordCoordinates at, RowChanges out) {
        switch (event) {
            case ShardStored stored ->
                    out.put(
                            Tables.SHARDS,
                            Cells.of(
                                    stored.shard(),
                                    Tables.DISK.is(stored.disk().value()),
                                    Tables.SIZE_BYTES.is((long) stored.sizeBytes()),
                                    Tables.STORED_AT.is(stored.atMs())));
            case ShardMissing missing ->
                    recordLoss(event, "missing", missing.reporter(), null, at, out);
            case ShardCorrupt corrupt ->
                    recordLoss(event, "corrupt", corrupt.reporter(), corrupt.detail(), at, out);
            case ShardDeleted _ -> deleteShardRow(event, out);
            case ShardRetired _ -> {} // The row stays until the disk reports ShardDeleted.
        }
    }

    static void write(ChunkEvent event, RecordCoordinates at, RowChanges out) {
        Cell[] healthCells =
                switch (event) {
                    case QuorumSatisfied quorum -> health("writing", quorum.storedCount(), 0, at);
                    case ChunkComplete _ -> health("complete", null, 0, at);
                    case ChunkDegraded degraded ->
                            health(
                                    "degraded",
                                    degraded.availableCount(),
                                    degraded.missing().size(),
                                    at);
                    case QuorumMissing missing ->
                            health("below quorum", missing.storedCount(), null, at);
                    case ChunkReleased _ -> health("released", null, null, at);
                    case ChunkLost _ -> new Cell[] {Tables.HEALTH.is("lost")};
                    case ShardsDraining draining ->
                            new Cell[] {Tables.SHARDS_DRAINING.is(draining.draining().size())};
                };
        out.merge(Tables.CHUNKS, Cells.of(event.chunk(), healthCells));
    }

    /**
     * Returns the health columns. The count of draining shards is reset, because a separate event
     * follows if there are any.
     */
    private static Cell[] health(
            String health,
            @Nullable Integer available,
            @Nullable Integer missing,
            RecordCoordinates at) {
        return new Cell[] {
            Tables.HEALTH.is(health),
            Tables.SHARDS_AVAILABLE.is(available),
            Tables.SHARDS_MISSING.is(missing),
            Tables.SHARDS_DRAINING.is(0),
            Tables.HEALTH_AT.is(at.timeMs())
        };
    }

    private static void deleteShardRow(ShardEvent event, RowChanges out) {
        out.delete(Tables.SHARDS, Cells.of(event.shard(), Tables.DISK.is(event.disk().value())));
    }

    private static void recordLoss(
            ShardEvent event,
            String lossKind,
            String reporter,
            @Nullable String reason,
            RecordCoordinates at,
            RowChanges out) {
        deleteShardRow(event, out);
        out.put(
                Tables.SHARD_LOSSES,
                Cells.of(
                        event.shard(),
                        at,
                        Tables.EVENT.is(lossKind),
                        Tables.DISK.is(event.disk().value()),
                        Tables.REPORTER.is(reporter),
                        Tables.REASON.is(reason)));
    }
}
