package io.cyxcloud.ingest.erasure.core;

import io.cyxcloud.events.value.ReedSolomonFamily;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A systematic Reed-Solomon code with k data and m parity shards over GF(2^8). Any k shards
 * determine all others. The matrix is vandermonde(k + m, k) times the inverse of its top k rows, so
 * its top is the identity. Backblaze's JavaReedSolomon uses the same matrix and produces identical
 * shards.
 *
 * <p>Thread-safe. The only mutable state is a bounded cache of decode matrices.
 */
public final class ReedSolomon implements ErasureCode {
    /** GF(2^8) has 256 distinct points, one for each shard. */
    public static final int SHARDS_MAX = Galois.FIELD_SIZE;

    /**
     * The bytes compared at a time, small enough that computed parity is still in the L1 or L2
     * cache.
     */
    private static final int VERIFIED_BYTES_MAX = 16 << 10;

    private final int k;
    private final int m;
    private final Multiplication parityRows;
    private final Multiplication[] updates;
    private final Decoder decoder;

    private ReedSolomon(int k, int m, Coder coder) {
        if (k < 1 || m < 1 || k + m > SHARDS_MAX) {
            throw new IllegalArgumentException("RS(" + k + "," + m + ") is not a valid code");
        }
        this.k = k;
        this.m = m;
        Matrix vandermonde = Matrix.vandermonde(k + m, k);
        Matrix top = vandermonde.rows(IntStream.range(0, k).toArray());
        Matrix matrix = vandermonde.times(top.inverse());
        this.decoder = new Decoder(new ReedSolomonFamily(k, m), matrix, coder);
        Matrix bottom = matrix.rows(IntStream.range(k, k + m).toArray());
        this.parityRows = coder.prepare(Coefficients.of(bottom));
        this.updates =
                IntStream.range(0, k)
                        .mapToObj(index -> coder.prepare(Coefficients.of(bottom.columns(index))))
                        .toArray(Multiplication[]::new);
    }

    /**
     * Creates the code with k data and m parity shards. Reuse the instance, because creating it
     * inverts a matrix.
     *
     * @param coder performs the arithmetic; all coders produce the same shards
     * @throws IllegalArgumentException unless k and m are at least 1 and k + m is at most 256
     */
    public static ReedSolomon of(int k, int m, Coder coder) {
        return new ReedSolomon(k, m, coder);
    }

    @Override
    public int dataShards() {
        return k;
    }

    @Override
    public int parityShards() {
        return m;
    }

    @Override
    public void encode(MemorySegment[] data, MemorySegment[] parity) {
        Shards.requireCount("data", data, k);
        Shards.requireCount("parity", parity, m);
        long size = Shards.requireSameSize(data[0].byteSize(), data, parity);
        parityRows.run(data, parity, 0, size, false);
    }

    @Override
    public void reconstruct(
            @Nullable MemorySegment[] shards, int[] requested, MemorySegment[] outputs) {
        decoder.reconstruct(shards, requested, outputs);
    }

    /**
     * Returns whether the parity shards match the data shards. Uses 16 KiB of scratch memory per
     * parity shard.
     */
    public boolean verify(MemorySegment[] data, MemorySegment[] parity) {
        Shards.requireCount("data", data, k);
        Shards.requireCount("parity", parity, m);
        long size = Shards.requireSameSize(data[0].byteSize(), data, parity);
        try (Arena arena = Arena.ofConfined()) {
            long sliceMax = Math.min(size, VERIFIED_BYTES_MAX);
            MemorySegment scratch = arena.allocate(Math.max(1, m * sliceMax), 64);
            for (long from = 0; from < size; from += sliceMax) {
                long slice = Math.min(sliceMax, size - from);
                if (!verifySlice(data, parity, from, slice, scratch)) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean verifySlice(
            MemorySegment[] data, MemorySegment[] parity, long from, long size, MemorySegment in) {
        MemorySegment[] inputs = new MemorySegment[k];
        for (int i = 0; i < k; i++) {
            inputs[i] = data[i].asSlice(from, size);
        }
        MemorySegment[] expected = new MemorySegment[m];
        for (int i = 0; i < m; i++) {
            expected[i] = in.asSlice(i * size, size);
        }
        parityRows.run(inputs, expected, 0, size, false);
        for (int i = 0; i < m; i++) {
            if (expected[i].mismatch(parity[i].asSlice(from, size)) >= 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Updates the parity after one data shard changed, without reading the other data shards.
     *
     * @param index the changed data shard, 0 to k - 1
     * @param delta the shard's old content XOR its new content
     * @param parity all m parity shards, updated in place
     */
    public void update(int index, MemorySegment delta, MemorySegment[] parity) {
        if (index < 0 || index >= k) {
            throw new IllegalArgumentException("data shard " + index + " of " + k);
        }
        Shards.requireCount("parity", parity, m);
        MemorySegment[] input = {delta};
        long size = Shards.requireSameSize(delta.byteSize(), input, parity);
        updates[index].run(input, parity, 0, size, true);
    }
}
