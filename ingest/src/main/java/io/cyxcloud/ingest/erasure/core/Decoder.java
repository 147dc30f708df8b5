package io.cyxcloud.ingest.erasure.core;

import io.cyxcloud.events.value.CodeFamily;

import org.jspecify.annotations.Nullable;

import java.lang.foreign.MemorySegment;
import java.util.BitSet;

/**
 * Reconstructs shards of a systematic code. The code family selects the source shards. The decode
 * matrix is derived from the rows of the source and wanted shards, and is cached. Thread-safe.
 */
final class Decoder {
    private final CodeFamily family;
    private final Matrix matrix;
    private final Coder coder;
    private final DecodeCache cache;

    /**
     * Creates a decoder.
     *
     * @param matrix row i computes shard i from the data shards; the top rows are the identity
     */
    Decoder(CodeFamily family, Matrix matrix, Coder coder) {
        this.family = family;
        this.matrix = matrix;
        this.coder = coder;
        int k = matrix.columnCount();
        this.cache = DecodeCache.of(k, matrix.rowCount() - k);
    }

    /** Implements {@link ErasureCode#reconstruct}. */
    void reconstruct(@Nullable MemorySegment[] shards, int[] wanted, MemorySegment[] outputs) {
        if (shards.length != matrix.rowCount()) {
            throw new IllegalArgumentException(
                    "expected " + matrix.rowCount() + " shards but got " + shards.length);
        }
        Shards.requireCount("output", outputs, wanted.length);
        BitSet wantedSet = requireMissing(shards, wanted);
        if (wanted.length == 0) {
            return;
        }
        BitSet sources = sources(shards, wanted);
        MemorySegment[] inputs = new MemorySegment[sources.cardinality()];
        int count = 0;
        for (int index = 0; index < shards.length; index++) {
            MemorySegment shard = shards[index];
            if (shard != null && sources.get(index)) {
                inputs[count++] = shard;
            }
        }
        long size = Shards.requireSameSize(inputs[0].byteSize(), inputs, outputs);
        Multiplication decoding =
                cache.get(
                        new DecodeCache.Pattern(sources, wantedSet),
                        () -> decoding(sources, wanted));
        decoding.run(inputs, outputs, 0, size, false);
    }

    /** Returns the fewest available shards from which all wanted shards can be computed. */
    private BitSet sources(@Nullable MemorySegment[] shards, int[] wanted) {
        BitSet available = new BitSet(shards.length);
        for (int index = 0; index < shards.length; index++) {
            available.set(index, shards[index] != null);
        }
        BitSet sources = new BitSet(shards.length);
        for (int index : wanted) {
            sources.or(
                    family.sources(index, sources, available)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "shard %d of %s cannot be reconstructed from %s"
                                                    .formatted(index, family.label(), available))));
        }
        return sources;
    }

    /**
     * Returns the multiplication that computes the wanted shards from the sources. The sources may
     * cover only the data shards of one local group; their number then equals the number of those
     * data shards.
     */
    private Multiplication decoding(BitSet sources, int[] wanted) {
        Matrix rows = matrix.rows(sources.stream().toArray());
        int[] data = rows.usedColumns();
        Matrix fromSources = rows.columns(data).inverse();
        return coder.prepare(Coefficients.of(matrix.rows(wanted).columns(data).times(fromSources)));
    }

    private static BitSet requireMissing(@Nullable MemorySegment[] shards, int[] wanted) {
        BitSet set = new BitSet(shards.length);
        int previous = -1;
        for (int index : wanted) {
            if (index <= previous || index >= shards.length) {
                throw new IllegalArgumentException("wanted shards are not ascending indexes");
            }
            if (shards[index] != null) {
                throw new IllegalArgumentException("wanted shard " + index + " is not missing");
            }
            set.set(index);
            previous = index;
        }
        return set;
    }
}
