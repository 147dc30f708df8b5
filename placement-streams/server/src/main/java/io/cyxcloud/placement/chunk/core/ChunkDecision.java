package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.StreamRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes to one chunk, and the messages that follow from them.
 *
 * @param row the chunk's new row; null if it is unchanged
 * @param stream the change to the row of the chunk's stream; null if there is none
 * @param surplus copies to retire. The row changes only when the ShardRetired event is consumed,
 *     which orders it with the disks' own events and protects a shard's last copy. Until then the
 *     event may be emitted again, which is harmless.
 * @param deletions copies that their disks must delete
 * @param before the row that was decided on, to save reading it again; null if it is not given
 */
public record ChunkDecision(
        ChunkId chunk,
        @Nullable ChunkRow row,
        @Nullable StreamChange stream,
        List<ChunkEvent> events,
        List<ShardHolder> surplus,
        List<ShardHolder> deletions,
        @Nullable ChunkRow before) {
    /**
     * A change to a stream's row.
     *
     * @param before null if the stream had no row
     */
    public record StreamChange(@Nullable StreamRow before, StreamRow after) {}

    public ChunkDecision {
        events = List.copyOf(events);
        surplus = List.copyOf(surplus);
        deletions = List.copyOf(deletions);
    }

    /** Returns a decision that involves neither the stream nor any copy. */
    public static ChunkDecision of(ChunkId chunk, @Nullable ChunkRow row, List<ChunkEvent> events) {
        return new ChunkDecision(chunk, row, null, events, List.of(), List.of(), null);
    }

    static ChunkDecision ofStream(ChunkId chunk, StreamChange stream) {
        return new ChunkDecision(chunk, null, stream, List.of(), List.of(), List.of(), null);
    }

    ChunkDecision deleting(List<ShardHolder> copies) {
        return new ChunkDecision(chunk, row, stream, events, surplus, copies, before);
    }
}
