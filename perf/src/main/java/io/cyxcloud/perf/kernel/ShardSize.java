package io.cyxcloud.perf.kernel;

/**
 * The shard sizes at which kernels are measured.
 *
 * @param text the label in the results table
 */
record ShardSize(int bytes, String text) {
    /** One tenth of a 4 KiB object. */
    static final ShardSize TINY = new ShardSize(412, "412 B");

    static final ShardSize SMALL = new ShardSize(4 << 10, "4 KiB");

    /** A stripe of 14 such shards fits in the L2 cache. */
    static final ShardSize IN_CACHE = new ShardSize(16 << 10, "16 KiB");

    /** The size of a coding slice, an encryption segment and a checksum block. */
    static final ShardSize BLOCK = new ShardSize(64 << 10, "64 KiB");

    /** One tenth of a 4 MiB chunk with its tags. A stripe of 14 exceeds the L2 cache. */
    static final ShardSize OF_4_MIB = new ShardSize(419_456, "410 KiB");
}
