package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.chunk.core.StreamFold;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.row.StreamRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of a chunk partition that its view cannot read from the rows. */
public interface ChunkStatus {
    /** Returns the down and draining disks. Thread-safe. */
    UnavailableDisks unavailable();

    /** Returns the limits in effect. Thread-safe. */
    GarbageLimits limits();

    /**
     * Returns whether garbage collection has done all the work that the folded records make due.
     * Call it between commands.
     */
    boolean isSwept();

    /**
     * Returns whether a history trim has yet to make some streams due. Call it between commands.
     */
    boolean isTrimming();

    /** Returns the number of streams that garbage collection is behind. Thread-safe. */
    long dueCount();

    /** See {@link ChunkView#counts}. Call it within an atomic read of the partition. */
    ChunkCountsResponse counts(List<DiskInfo> located, long wallClockMs);

    /** Returns whether garbage collection will release the stream. Call it between commands. */
    boolean isGarbage(StreamId stream, StreamRow row);

    /** Returns whether a version that can still be read needs the chunk. */
    default boolean isNeeded(ChunkId chunk, @Nullable StreamRow stream) {
        return stream != null
                && StreamFold.committedChunks(chunk.stream(), stream).contains(chunk.index())
                && !isGarbage(chunk.stream(), stream);
    }
}
