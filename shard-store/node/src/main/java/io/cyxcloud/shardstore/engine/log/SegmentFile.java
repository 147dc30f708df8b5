package io.cyxcloud.shardstore.engine.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A segment that is open for writing. Not thread-safe. */
public interface SegmentFile extends AutoCloseable {
    /**
     * Preallocates space without changing the file size. Best effort: if it fails, later writes
     * allocate space or fail themselves.
     */
    void reserve(long fromBytes, long lengthBytes);

    /**
     * Writes the remaining bytes of {@code pages}. They are durable after {@link #sync}.
     *
     * @param pages an {@link AlignedBuffer} with a multiple of {@link RecordCodec#ALIGNMENT_BYTES}
     *     remaining
     * @param offset a multiple of the same alignment
     */
    void write(ByteBuffer pages, long offset) throws IOException;

    /** Blocks until all written bytes are durable. */
    void sync() throws IOException;

    /** Durably truncates the file and frees preallocated space. */
    void truncate(long sizeBytes) throws IOException;

    @Override
    void close() throws IOException;
}
