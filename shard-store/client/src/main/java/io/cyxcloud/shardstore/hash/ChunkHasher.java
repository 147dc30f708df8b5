package io.cyxcloud.shardstore.hash;

import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;

/**
 * Hashes runs of full chunks and parent nodes. Implementations differ only in speed. Thread-safe.
 */
interface ChunkHasher {
    /** Whether {@link VectorChunkHasher} is supported. If not, that class must not be loaded. */
    boolean VECTORS = vectors();

    /** The fastest implementation available on this machine. */
    ChunkHasher FASTEST = VECTORS ? new VectorChunkHasher() : new ScalarChunkHasher();

    private static boolean vectors() {
        return ModuleLayer.boot().findModule("jdk.incubator.vector").isPresent()
                && ChunkHasher.class.getModule().isNativeAccessEnabled()
                && ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
    }

    /**
     * Computes the chaining values of {@code count} full, non-root 1 KiB chunks of each input.
     *
     * @param offset byte offset of the first chunk in every input
     * @param firstCounter index of the first chunk
     * @param out receives eight words per chunk, starting at {@code at}
     * @param stride distance in words between the first chaining values of consecutive inputs
     */
    void chunks(
            MemorySegment[] inputs,
            long offset,
            int count,
            int[] key,
            long firstCounter,
            int modeFlags,
            int[] out,
            int at,
            int stride);

    /**
     * Computes the chaining value of the same chunk in several inputs. The chunk may be short only
     * at the end of the input.
     *
     * @param bytes chunk length, 0 to 1,024, starting at {@code offset} in every input
     * @param counter index of the chunk
     * @param endFlags additional flags for the last block
     * @param out receives eight words per input, starting at {@code at} and {@code stride} words
     *     apart
     */
    void partialChunks(
            MemorySegment[] inputs,
            long offset,
            int bytes,
            int[] key,
            long counter,
            int modeFlags,
            int endFlags,
            int[] out,
            int at,
            int stride);

    /**
     * Replaces the first {@code 2 * count} chaining values of each row in place with their {@code
     * count} parents.
     *
     * @param at index of the first word of the first row
     * @param stride distance in words between rows
     */
    void parents(int[] cvs, int at, int count, int rows, int stride, int[] key, int modeFlags);
}
