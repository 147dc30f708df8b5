package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.MetadataResponse.HeldShardsResponse;
import io.cyxcloud.placement.chunk.core.ChunkState;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.placement.store.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of the shards that a chunk partition records for a disk, using the index of
 * streams by disk. The page is not a snapshot: each chunk's row is read as it is visited. Not
 * thread-safe.
 */
final class DiskShardScan {
    private static final StreamId FIRST_STREAM = new StreamId(new UUID(0, 0));

    private final ChunkTables tables;
    private final DiskId disk;
    private final List<HeldShard> shards = new ArrayList<>();
    private int chunksRemaining;

    DiskShardScan(Rows rows, DiskId disk, int chunksMax) {
        this.tables = new ChunkTables(rows);
        this.disk = disk;
        this.chunksRemaining = chunksMax;
    }

    HeldShardsResponse from(@Nullable ChunkId first) {
        StreamId firstStream = first == null ? FIRST_STREAM : first.stream();
        // One extra stream gives the start of the next page.
        for (StreamId stream : tables.streamsOn(disk, firstStream, chunksRemaining + 1)) {
            ChunkId begin =
                    first != null && stream.equals(first.stream()) ? first : new ChunkId(stream, 0);
            @Nullable ChunkId next = collect(begin);
            if (next != null) {
                return new HeldShardsResponse(shards, next, tables.counters().checksum(disk));
            }
        }
        return new HeldShardsResponse(shards, null, tables.counters().checksum(disk));
    }

    /**
     * Collects a stream's chunks. Returns the first chunk that does not fit in the page, or null if
     * all fit.
     */
    private @Nullable ChunkId collect(ChunkId first) {
        if (chunksRemaining == 0) {
            return first;
        }
        List<ChunkState.Chunk> chunks =
                tables.chunks(first.stream(), first.index(), chunksRemaining + 1);
        if (chunks.isEmpty()) {
            // A stream without chunk rows counts too, so that the work per page stays bounded.
            chunksRemaining--;
        }
        for (ChunkState.Chunk chunk : chunks) {
            ChunkId id = new ChunkId(first.stream(), chunk.index());
            if (chunksRemaining == 0) {
                return id;
            }
            chunksRemaining--;
            collect(id, chunk.row());
        }
        return null;
    }

    private void collect(ChunkId chunk, ChunkRow row) {
        ChunkShape shape = row.shape();
        int sizeBytes = shape == null ? 0 : shape.shardSizeBytes();
        for (ShardHolder holder : row.holders()) {
            if (holder.disk().equals(disk)) {
                ShardId shard = new ShardId(chunk, holder.index());
                shards.add(
                        new HeldShard(
                                shard,
                                holder.state(),
                                row.released() || holder.retired(),
                                sizeBytes));
            }
        }
    }
}
