package io.cyxcloud.ingest.core;

import io.cyxcloud.events.value.ChunkSizes;

/**
 * Describes how a stream is split into chunks, and chunks into segments.
 *
 * <pre>
 * stream    |  chunk 0  |  chunk 1  |  chunk 2 |     sized by ChunkSizes, except the last
 * chunk     | seg | seg | seg | seg | seg | seg|     64 KiB each, except the stream's last
 * encrypted | seg+tag | seg+tag | ...                16 tag bytes per segment
 * </pre>
 *
 * @param sizes the plaintext sizes of all chunks except the last
 * @param lengthBytes the plaintext length of the stream
 */
public record ChunkPlan(ChunkSizes sizes, long lengthBytes) {
    /** The plaintext size of a segment, which is the smallest unit that a read decrypts. */
    public static final int SEGMENT_BYTES = 64 << 10;

    public static final int CHUNK_SIZE_BYTES_MIN = 256 << 10;

    /** A chunk must fit one shard, because it is re-encoded with k = 1 if the cluster shrinks. */
    public static final int CHUNK_SIZE_BYTES_MAX = 32 << 20;

    public ChunkPlan {
        if (lengthBytes < 0 || (sizes.firstBytes() == 0) != (lengthBytes == 0)) {
            throw new IllegalArgumentException(
                    "invalid length of " + lengthBytes + " bytes for " + sizes);
        }
        if (lengthBytes > sizes.firstBytes() && sizes.firstBytes() % SEGMENT_BYTES != 0) {
            throw new IllegalArgumentException(
                    "a stream with several chunks needs sizes that are a multiple of 65536: "
                            + sizes);
        }
    }

    public int chunkCount() {
        return Math.toIntExact(sizes.count(lengthBytes));
    }

    /** Returns the plaintext length of chunk {@code index}. */
    public int chunkLengthBytes(int index) {
        if (index < 0 || index >= chunkCount()) {
            throw new IndexOutOfBoundsException("chunk " + index + " of " + chunkCount());
        }
        return (int) Math.min(sizes.sizeBytes(index), lengthBytes - sizes.startBytes(index));
    }

    /** Returns the stream-wide number of the first segment of chunk {@code index}. */
    public long firstSegment(int index) {
        return index == 0 ? 0 : sizes.startBytes(index) / SEGMENT_BYTES;
    }

    public long segmentCount() {
        return Math.ceilDiv(lengthBytes, (long) SEGMENT_BYTES);
    }
}
