package io.cyxcloud.placement.chunk;

import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.row.StreamRow;

/** The state of a chunk partition that its view cannot read from the rows. */
public interface ChunkStatus {
    /** Returns the down and draining disks. Thread-safe. */
    UnavailableDisks unavailable();

    /**
     * Returns whether garbage collection has done all the work that the folded records make due.
     * Call it between commands.
     */
    boolean isSwept();

    /** Returns whether garbage collection will release the stream. Thread-safe. */
    boolean isGarbage(StreamRow stream);
}
