package io.cyxcloud.shardstore.protocol;

/** Size constants shared by the client, the server and the disk format. */
public final class ShardLimits {
    /** Bytes covered by one CRC32C, and so the unit of verified reads. */
    public static final int BLOCK_SIZE_BYTES = 64 * 1024;

    /** Size of a BLAKE3 digest. */
    public static final int HASH_SIZE_BYTES = 32;

    /**
     * Maximum shard payload. A chunk of 32 MiB with its tags and label must fit in one shard,
     * because it is re-encoded with k = 1 if the cluster shrinks.
     */
    public static final int SHARD_SIZE_BYTES_MAX = 33 * 1024 * 1024;

    /** Maximum shards per inventory page, chosen so that a page fits in one frame. */
    public static final int PAGE_SHARDS_MAX = 4_096;

    static {
        assert SHARD_SIZE_BYTES_MAX % BLOCK_SIZE_BYTES == 0;
    }

    private ShardLimits() {}

    /**
     * Returns the number of blocks spanned by {@code sizeBytes} bytes that start at a block
     * boundary.
     */
    public static int blockCount(int sizeBytes) {
        return (sizeBytes + BLOCK_SIZE_BYTES - 1) / BLOCK_SIZE_BYTES;
    }
}
