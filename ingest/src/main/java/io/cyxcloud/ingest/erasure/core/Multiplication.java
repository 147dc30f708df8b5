package io.cyxcloud.ingest.erasure.core;

import java.lang.foreign.MemorySegment;

/**
 * Multiplies a column of shards by a matrix, byte by byte: output r = sum over c of matrix(r, c)
 * times input c. Thread-safe.
 */
@FunctionalInterface
interface Multiplication {
    /**
     * The most bytes of a shard processed at a time, so that one slice of every shard stays in
     * cache.
     */
    int SLICE_BYTES_MAX = 64 << 10;

    /**
     * Multiplies {@code length} bytes of every segment, starting at {@code offset}.
     *
     * @param outputs must not overlap the inputs
     */
    void run(MemorySegment[] inputs, MemorySegment[] outputs, long offset, long length);
}
