package io.cyxcloud.ingest.core;

import static io.cyxcloud.ingest.core.ChunkPlan.SEGMENT_BYTES;

/**
 * Describes the bytes of a stream's chunk. The plaintext is split into segments, and each segment
 * is encrypted and followed by a tag. The chunk ends with padding and the label shown in {@link
 * LabelFooter}. {@link StripeLayout} maps these bytes to shards.
 *
 * <pre>
 * plaintext  | 65536 | 65536 | 65536 | rest |
 * encrypted  | 65552 | 65552 | 65552 | rest + 16 |
 * </pre>
 *
 * @param plainBytes the plaintext length of the chunk, at least 1
 */
public record ChunkGeometry(int plainBytes) {
    /** The bytes that encryption adds to each segment. */
    public static final int TAG_BYTES = 16;

    public static final int ENCRYPTED_SEGMENT_BYTES = SEGMENT_BYTES + TAG_BYTES;

    /**
     * Keeps a read of one shard, rounded to blocks, within the size that disks take from a pool.
     */
    private static final int SHARD_READ_BYTES = 640 << 10;

    public ChunkGeometry {
        if (plainBytes < 1 || plainBytes > ChunkPlan.CHUNK_SIZE_BYTES_MAX) {
            throw new IllegalArgumentException("invalid chunk of " + plainBytes + " bytes");
        }
    }

    public int segmentCount() {
        return Math.ceilDiv(plainBytes, SEGMENT_BYTES);
    }

    /** Returns the plaintext length of segment {@code index}. */
    public int segmentPlainBytes(int index) {
        return Math.min(SEGMENT_BYTES, plainBytes - index * SEGMENT_BYTES);
    }

    /** Returns the total length of the encrypted segments. */
    public int encryptedBytes() {
        return plainBytes + segmentCount() * TAG_BYTES;
    }

    /** Returns the index of the segment that contains a plaintext byte of the chunk. */
    public static int segmentOf(int plainOffset) {
        return plainOffset / SEGMENT_BYTES;
    }

    /** Returns the offset of the encrypted segment that contains a plaintext byte. */
    public static int encryptedFrom(int plainOffset) {
        return segmentOf(plainOffset) * ENCRYPTED_SEGMENT_BYTES;
    }

    /** Returns the end of the encrypted segment in which a plaintext range ends (exclusive). */
    public int encryptedTo(int plainEnd) {
        return encryptedFrom(plainEnd - 1) + segmentPlainBytes(segmentOf(plainEnd - 1)) + TAG_BYTES;
    }

    /**
     * Returns where the first fetch of a plaintext range ends. A fetch covers a few stripes. If
     * another follows, it ends with the last whole segment of a stripe, so that the ranges of its
     * shards line up and a degraded read needs no others.
     *
     * @param continues whether the read continues after {@code to}
     * @return more than {@code from}, and at most {@code to}
     */
    public int fetchEnd(StripeLayout layout, int from, int to, boolean continues) {
        int stripeBytes = layout.stripeBytes();
        int firstStripe = (encryptedFrom(from) + ENCRYPTED_SEGMENT_BYTES - 1) / stripeBytes;
        int endMax =
                (firstStripe + Math.max(1, SHARD_READ_BYTES / layout.cellBytes())) * stripeBytes;
        int end = encryptedTo(to);
        if (end <= endMax && (!continues || to == plainBytes)) {
            return to;
        }
        int stripeEnd = Math.min(endMax, end - end % stripeBytes);
        int aligned = stripeEnd / ENCRYPTED_SEGMENT_BYTES * SEGMENT_BYTES;
        return aligned > from ? Math.min(aligned, to) : to;
    }
}
