package io.cyxcloud.shardstore.engine.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;

/**
 * The segment files of one log, on disk or simulated in tests. Thread-safe, with one writer at a
 * time.
 */
public interface SegmentFiles extends AutoCloseable {
    /** Returns the size in bytes of each segment, by segment number. */
    NavigableMap<Long, Long> sizes() throws IOException;

    /** Returns the usable free space of the file system. */
    long freeBytes() throws IOException;

    /** Returns false if the file system is known to copy on write. */
    default boolean overwritesInPlace() {
        return true;
    }

    /**
     * Frees the blocks of a range of whole pages, which then reads as zeros. Not durable.
     *
     * @return false if the file system does not support it
     */
    boolean punchHole(LogPoint from, long lengthBytes) throws IOException;

    /**
     * Releases the {@link SpaceReserve} unless {@code bytes}, and a margin for the index, are free.
     */
    void ensureHeadroom(long bytes) throws IOException;

    /** Allocates the {@link SpaceReserve} if well over {@code freeBytesMin} stay free. */
    void restoreReserve(long freeBytesMin);

    /** Creates an empty segment with a durable directory entry. The caller closes it. */
    SegmentFile create(long segment) throws IOException;

    /** Opens an existing segment for writing. The caller closes it. */
    SegmentFile open(long segment) throws IOException;

    /** Durably deletes a segment. Does nothing if it does not exist. */
    void delete(long segment) throws IOException;

    /** Fills {@code into}. Throws EOFException if the segment ends first. */
    void read(LogPoint at, long skipBytes, ByteBuffer into) throws IOException;

    /**
     * Like {@link #read}, but bypasses the page cache where possible.
     *
     * @param skipBytes a multiple of {@link RecordCodec#ALIGNMENT_BYTES}
     * @param pages whole pages at an aligned address
     */
    default void readUncached(LogPoint at, long skipBytes, ByteBuffer pages) throws IOException {
        read(at, skipBytes, pages);
    }

    /** Reads the segment's first page from the device. Throws IOException if that fails. */
    void probe(long segment) throws IOException;

    @Override
    void close() throws IOException;
}
