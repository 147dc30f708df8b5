package io.cyxcloud.placement.store;

import java.io.IOException;
import java.util.OptionalLong;

/**
 * The rows of the stores that an instance has open, active or standby. Blocking and thread-safe.
 */
public interface LiveRows {
    /** For a process without stores. */
    LiveRows NONE = (_, _, _) -> OptionalLong.empty();

    /** Receives rows in ascending unsigned key order. */
    interface Sink {
        void accept(byte[] key, byte[] value) throws IOException, InterruptedException;
    }

    /**
     * Reads a store's partition while its task continues, and returns once every row that was read
     * is committed. Applying the changelog from the returned offset up to any later end offset
     * gives the state at that offset.
     *
     * @return empty if the store is not open here
     * @throws IOException if the rows did not commit; the sink must discard them
     */
    OptionalLong scan(String store, int partition, Sink sink)
            throws IOException, InterruptedException;
}
