package io.cyxcloud.ingest.erasure.core;

/**
 * The inner loops that multiply a column of shards by a matrix, operating on absolute addresses.
 * Thread-safe.
 */
public interface Kernel {
    /**
     * Returns the step size, which divides {@link #STEP_BYTES_MAX}. Lengths must be a multiple of
     * it.
     */
    int stepBytes();

    /** The largest step size. Every shard slice except the last is a multiple of it. */
    int STEP_BYTES_MAX = 1 << 10;

    /**
     * Writes every output, byte by byte: output r = sum over c of coefficient (r, c) times input c.
     *
     * @param inputs the address of each input, readable for {@code bytes}
     * @param outputs the address of each output, writable for {@code bytes} and not overlapping the
     *     inputs
     * @param bytes a multiple of {@link #stepBytes()}
     */
    void multiply(long[] inputs, long[] outputs, long bytes);
}
