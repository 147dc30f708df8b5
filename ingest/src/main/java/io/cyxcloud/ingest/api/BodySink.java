package io.cyxcloud.ingest.api;

import io.netty.buffer.ByteBuf;
import java.io.IOException;

/** Receives the bytes of a read in order. Written by one thread. */
public interface BodySink {
    /**
     * Takes ownership of {@code bytes}, even on failure, and blocks while the receiver applies
     * backpressure.
     *
     * @throws IOException if the receiver is gone; the read fails with this exception
     */
    void write(ByteBuf bytes) throws IOException;

    /**
     * Registers a callback that runs on the writing thread whenever {@link #write} has been blocked
     * for a while. Sinks that never block for long need not call it.
     *
     * @param callback replaces any previous callback
     */
    default void onBackpressure(Runnable callback) {}
}
