package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.StreamRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Read access to the rows of one chunk partition. The rows do not change during a decision. */
public interface ChunkState {
    /** A chunk's index in its stream, and its row. */
    record Chunk(int index, ChunkRow row) {}

    @Nullable ChunkRow chunk(ChunkId chunk);

    /** Returns up to {@code countMax} chunks of a stream, starting at index {@code first}. */
    List<Chunk> chunks(StreamId stream, int first, int countMax);

    @Nullable StreamRow stream(StreamId stream);
}
