package io.cyxcloud.placement.row;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.api.row.ShardMove;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a chunk, folded from placements and shard events.
 *
 * @param shape parameters from the placement; null until it is folded, since shard events may
 *     arrive first
 * @param holders shard holders, sorted by index and then by disk; for a released chunk, those that
 *     have not yet confirmed deletion
 * @param storedMax highest number of shards stored at one time
 * @param released whether the shards are being deleted; irreversible
 * @param emittedHealth health last emitted in a chunk event; null before the write quorum, while
 *     shards are in flight with none missing, and after release
 * @param overdue whether the chunk is committed and past its acknowledgement deadline, so that
 *     shards without any event count as missing; reset once there are none and the quorum was
 *     reached
 * @param move the most recently requested shard move, regardless of its outcome; null if none
 * @param level the redundancy level under which the partition counts the chunk; 0 if it does not
 */
public record ChunkRow(
        @Nullable ChunkShape shape,
        List<ShardHolder> holders,
        int storedMax,
        boolean released,
        @Nullable ChunkHealth emittedHealth,
        boolean overdue,
        @Nullable ShardMove move,
        long level) {
    public static final ChunkRow EMPTY = new ChunkRow(null, List.of(), 0, false, null, false);

    public ChunkRow {
        holders = List.copyOf(holders);
        if (overdue && shape == null) {
            throw new IllegalArgumentException("a chunk without a placement cannot be overdue");
        }
    }

    /** Creates a row without a shard move. */
    public ChunkRow(
            @Nullable ChunkShape shape,
            List<ShardHolder> holders,
            int storedMax,
            boolean released,
            @Nullable ChunkHealth emittedHealth,
            boolean overdue) {
        this(shape, holders, storedMax, released, emittedHealth, overdue, null, 0);
    }

    /** Returns the disks that store a shard, stored one earlier or were assigned one. */
    public List<DiskId> disks() {
        return holders.stream().map(ShardHolder::disk).distinct().toList();
    }

    public ChunkRow withEmittedHealth(@Nullable ChunkHealth health) {
        return new ChunkRow(shape, holders, storedMax, released, health, overdue, move, level);
    }

    public ChunkRow withHolders(List<ShardHolder> value) {
        return new ChunkRow(shape, value, storedMax, released, emittedHealth, overdue, move, level);
    }

    public ChunkRow withOverdue(boolean value) {
        return new ChunkRow(shape, holders, storedMax, released, emittedHealth, value, move, level);
    }

    public ChunkRow withMove(ShardMove value) {
        return new ChunkRow(
                shape, holders, storedMax, released, emittedHealth, overdue, value, level);
    }

    public ChunkRow withLevel(long value) {
        return new ChunkRow(
                shape, holders, storedMax, released, emittedHealth, overdue, move, value);
    }
}
