package io.cyxcloud.ingest.core;

import static io.cyxcloud.ingest.core.ChunkPlan.SEGMENT_BYTES;

import java.util.ArrayList;
import java.util.List;

/**
 * Describes the byte layout of one chunk. The plaintext is split into segments, and each segment is
 * encrypted and followed by a tag. The concatenated segments are split into k equal data shards.
 * The last shard is padded with zeros, or ends with the label shown in {@link LabelFooter}.
 *
 * <pre>
 * plaintext  | 65536 | 65536 | 65536 | rest |
 * encrypted  | 65552 | 65552 | 65552 | rest + 16 |
 * shards     |   shard 0  |   shard 1  |  shard 2 ..000|      k = 3
 * </pre>
 *
 * @param plainBytes the plaintext length of the chunk, at least 1
 * @param dataShards k
 * @param tailBytes the length of the label and footer after the segments; 0 without a label
 */
public record ChunkGeometry(int plainBytes, int dataShards, int tailBytes) {
    /** The bytes that encryption adds to each segment. */
    public static final int TAG_BYTES = 16;

    public static final int ENCRYPTED_SEGMENT_BYTES = SEGMENT_BYTES + TAG_BYTES;

    public ChunkGeometry {
        if (plainBytes < 1
                || plainBytes > ChunkPlan.CHUNK_SIZE_BYTES_MAX
                || dataShards < 1
                || tailBytes < 0) {
            throw new IllegalArgumentException(
                    "invalid chunk geometry: %d plaintext bytes, %d data shards, %d tail bytes"
                            .formatted(plainBytes, dataShards, tailBytes));
        }
    }

    /** Creates the geometry of a chunk without a label. */
    public ChunkGeometry(int plainBytes, int dataShards) {
        this(plainBytes, dataShards, 0);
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

    /** Returns the chunk length without padding. */
    public int chunkBytes() {
        return encryptedBytes() + tailBytes;
    }

    /** Returns the offset of segment {@code index} in the encrypted chunk. */
    public int encryptedOffset(int index) {
        return index * ENCRYPTED_SEGMENT_BYTES;
    }

    public int shardBytes() {
        return Math.ceilDiv(chunkBytes(), dataShards);
    }

    /**
     * Returns the index of the segment that contains the chunk's plaintext byte {@code
     * plainOffset}.
     */
    public static int segmentOf(int plainOffset) {
        return plainOffset / SEGMENT_BYTES;
    }

    /**
     * Returns the shard ranges that hold the encrypted segments covering plaintext bytes {@code
     * from} to {@code to} (exclusive). The ranges are in order, with at most one per shard.
     */
    public List<ShardRange> shardRanges(int from, int to) {
        if (from < 0 || to <= from || to > plainBytes) {
            throw new IndexOutOfBoundsException(from + ".." + to + " of " + plainBytes);
        }
        int last = segmentOf(to - 1);
        int encryptedFrom = encryptedOffset(segmentOf(from));
        int encryptedTo = encryptedOffset(last) + segmentPlainBytes(last) + TAG_BYTES;
        return shardRanges(encryptedFrom, encryptedTo, shardBytes());
    }

    /**
     * Returns the shard ranges that hold bytes {@code from} to {@code to} (exclusive) of the
     * concatenated data shards.
     */
    public static List<ShardRange> shardRanges(int from, int to, int shardBytes) {
        List<ShardRange> ranges = new ArrayList<>();
        for (int at = from; at < to; ) {
            int index = at / shardBytes;
            int offset = at - index * shardBytes;
            int length = Math.min(shardBytes - offset, to - at);
            ranges.add(new ShardRange(index, offset, length));
            at += length;
        }
        return ranges;
    }
}
