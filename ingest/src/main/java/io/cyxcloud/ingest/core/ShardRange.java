package io.cyxcloud.ingest.core;

/**
 * A byte range of one shard.
 *
 * @param index the shard index, from 0
 * @param offset the first byte within the shard
 * @param length the number of bytes, at least 1
 */
public record ShardRange(int index, int offset, int length) {
    public ShardRange {
        if (index < 0 || offset < 0 || length < 1) {
            throw new IllegalArgumentException(
                    "invalid range of shard "
                            + index
                            + ": "
                            + length
                            + " bytes at offset "
                            + offset);
        }
    }

    public int end() {
        return offset + length;
    }

    /**
     * Returns the same range of another shard, as needed to reconstruct this range with a bytewise
     * code.
     */
    public ShardRange ofShard(int otherIndex) {
        return new ShardRange(otherIndex, offset, length);
    }

    /**
     * Returns whether this range covers all offsets of the given range, ignoring the shard index.
     */
    public boolean spans(ShardRange other) {
        return offset <= other.offset && end() >= other.end();
    }
}
