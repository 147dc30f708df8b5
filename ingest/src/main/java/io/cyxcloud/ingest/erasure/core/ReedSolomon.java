package io.cyxcloud.ingest.erasure.core;

import io.cyxcloud.events.value.ReedSolomonFamily;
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

    private final int k;
    private final int m;
    private final Multiplication parityRows;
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
        parityRows.run(data, parity, 0, size);
    }

    @Override
    public void reconstruct(
            @Nullable MemorySegment[] shards, int[] requested, MemorySegment[] outputs) {
        decoder.reconstruct(shards, requested, outputs);
    }
}
