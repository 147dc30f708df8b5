package io.cyxcloud.events.value;

import org.jspecify.annotations.Nullable;

/**
 * Describes how a stream is split into chunks and encrypted. Together with the chunk placements, it
 * is enough to read the stream.
 *
 * @param chunkSizeBytes plaintext size of the first chunks; 0 if the stream is empty
 * @param chunkCount number of chunks; 0 if the stream is empty
 * @param lengthBytes plaintext length of the stream
 * @param chunkSizeBytesMax limit up to which the chunk size doubles (see {@link ChunkSizes})
 * @param leaseEndMs log time after which a commit is rejected and the shards of an uncommitted
 *     stream may be deleted, Unix ms; 0 if the stream has no lease
 * @param slice the bytes that a copy refers to; null if the stream was written for this key
 */
public record StreamManifest(
        StreamId stream,
        int chunkSizeBytes,
        int chunkCount,
        long lengthBytes,
        WrappedKey key,
        int chunkSizeBytesMax,
        long leaseEndMs,
        @Nullable StreamSlice slice) {
    /**
     * The longest lease that a writer may take. A stream without a placement is kept longer than
     * this.
     */
    public static final long LEASE_MS_MAX = 7 * 24 * 3_600_000L;

    public StreamManifest {

        ChunkSizes sizes = new ChunkSizes(chunkSizeBytes, chunkSizeBytesMax);
        boolean empty = chunkSizeBytes == 0;
        if (lengthBytes < 0
                || empty != (lengthBytes == 0)
                || sizes.count(lengthBytes) != chunkCount) {
            throw new IllegalArgumentException(
                    "%d bytes in chunks of %d to %d are not %d chunks"
                            .formatted(lengthBytes, chunkSizeBytes, chunkSizeBytesMax, chunkCount));
        }
        if (slice != null && slice.lengthBytes() > lengthBytes - slice.offsetBytes()) {
            throw new IllegalArgumentException(slice + " exceeds " + lengthBytes + " bytes");
        }
    }

    /** Returns the manifest of a whole stream with uniform chunk sizes and no lease. */
    public static StreamManifest uniform(
            StreamId stream, int chunkSizeBytes, int chunkCount, long lengthBytes, WrappedKey key) {
        return new StreamManifest(
                stream, chunkSizeBytes, chunkCount, lengthBytes, key, chunkSizeBytes, 0, null);
    }

    /** Returns this manifest with another lease end, Unix ms. */
    public StreamManifest withLease(long endMs) {
        return new StreamManifest(
                stream,
                chunkSizeBytes,
                chunkCount,
                lengthBytes,
                key,
                chunkSizeBytesMax,
                endMs,
                slice);
    }

    /** Returns the manifest of a copy of the ciphertext. */
    public StreamManifest withStream(StreamId copy) {
        return new StreamManifest(
                copy,
                chunkSizeBytes,
                chunkCount,
                lengthBytes,
                key,
                chunkSizeBytesMax,
                leaseEndMs,
                slice);
    }

    public StreamManifest withKey(WrappedKey newKey) {
        return new StreamManifest(
                stream,
                chunkSizeBytes,
                chunkCount,
                lengthBytes,
                newKey,
                chunkSizeBytesMax,
                leaseEndMs,
                slice);
    }

    public StreamManifest withSlice(StreamSlice newSlice) {
        return new StreamManifest(
                stream,
                chunkSizeBytes,
                chunkCount,
                lengthBytes,
                key,
                chunkSizeBytesMax,
                leaseEndMs,
                newSlice);
    }

    /** Returns the number of bytes that belong to the object: those of the slice, or else all. */
    public long contentBytes() {
        return slice == null ? lengthBytes : slice.lengthBytes();
    }

    /** Returns the offset of the {@link #contentBytes} in the stream. */
    public long contentOffsetBytes() {
        return slice == null ? 0 : slice.offsetBytes();
    }

    /** Returns {@link StreamSlice#copyId}, or 0 if the stream was written for this key. */
    public long copyId() {
        return slice == null ? 0 : slice.copyId();
    }

    /** Returns whether this belongs to the same part as the manifest before it. */
    public boolean continuesPart() {
        return slice != null && slice.continuesPart();
    }

    public ChunkSizes sizes() {
        return new ChunkSizes(chunkSizeBytes, chunkSizeBytesMax);
    }
}
