package io.cyxcloud.ingest.api;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Supplies the bytes of a stream. Read by one thread. */
public interface BodySource {
    /**
     * Blocks until at least one byte is available and reads into {@code into}, which must have
     * space remaining.
     *
     * @return the number of bytes read, or -1 at the end
     */
    int read(ByteBuffer into) throws IOException;

    /**
     * Registers a callback that runs on the reading thread whenever {@link #read} has been blocked
     * for a while, so that the reader can release idle resources. Sources that never block need not
     * call it.
     *
     * @param callback replaces any previous callback; its exceptions propagate from the read
     */
    default void onStall(Runnable callback) {}
}
