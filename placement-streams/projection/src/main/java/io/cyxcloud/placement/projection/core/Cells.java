package io.cyxcloud.placement.projection.core;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.projection.core.Column.Cell;
import java.util.stream.Stream;

/** Builds the cells that the rows of several tables share. */
final class Cells {
    private Cells() {}

    /**
     * Returns the cells of a shard event: the shard's id, the record's position and {@code more}.
     */
    static Cell[] of(ShardId shard, RecordCoordinates at, Cell... more) {
        return of(
                shard,
                with(
                        more,
                        Tables.LOG_PARTITION.is(at.partition()),
                        Tables.LOG_OFFSET.is(at.offset()),
                        Tables.AT.is(at.timeMs())));
    }

    static Cell[] of(ShardId shard, Cell... more) {
        return of(shard.chunk(), with(more, Tables.SHARD_INDEX.is(shard.index())));
    }

    static Cell[] of(ChunkId chunk, Cell... more) {
        return with(
                more,
                Tables.STREAM_ID.is(chunk.stream().value()),
                Tables.CHUNK_INDEX.is(chunk.index()));
    }

    private static Cell[] with(Cell[] some, Cell... others) {
        return Stream.concat(Stream.of(some), Stream.of(others)).toArray(Cell[]::new);
    }
}
