package io.cyxcloud.ingest.erasure.core;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cyxcloud.events.value.CodeFamily;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs shards of a systematic code. The code family selects the source shards. The decode
 * matrix is derived from the rows of the source and wanted shards, and is cached. Thread-safe.
 */
final class Decoder {
    /** Enough for all RS(10,4) patterns with up to three lost shards. */
    static final int PATTERNS_MAX = 1024;

    /** The memory limit for the tables of all cached patterns of one code. */
    private static final long TABLES_BYTES_MAX = 8 << 20;

    /** The largest table size of any kernel: two 64-byte tables per coefficient. */
    private static final int COEFFICIENT_BYTES = 128;

    /** The shards that are read and the shards that are computed from them. */
    private record Pattern(BitSet sources, BitSet requested) {}

    private final CodeFamily family;
    private final Matrix matrix;
    private final Coder coder;

    /** A failed disk causes the same few patterns repeatedly. */
    private final Cache<Pattern, Multiplication> cache;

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
        this.cache =
                Caffeine.newBuilder()
                        .maximumSize(patternsMax(k, matrix.rowCount() - k))
                        .executor(Runnable::run)
                        .build();
    }

    /**
     * Returns the cache size for k data and m parity shards: k times m coefficients per pattern.
     */
    static int patternsMax(int k, int m) {
        return Math.clamp(TABLES_BYTES_MAX / ((long) COEFFICIENT_BYTES * k * m), 1, PATTERNS_MAX);
    }

    long cachedPatternCount() {
        return cache.estimatedSize();
    }

    /** Implements {@link ErasureCode#reconstruct}. */
    void reconstruct(@Nullable MemorySegment[] shards, int[] requested, MemorySegment[] outputs) {
        if (shards.length != matrix.rowCount()) {
            throw new IllegalArgumentException(
                    "expected " + matrix.rowCount() + " shards but got " + shards.length);
        }
        Shards.requireCount("output", outputs, requested.length);
        BitSet requestedSet = requireMissing(shards, requested);
        if (requested.length == 0) {
            return;
        }
        BitSet sources = sources(shards, requested);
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
                cache.get(new Pattern(sources, requestedSet), _ -> decoding(sources, requested));
        decoding.run(inputs, outputs, 0, size);
    }

    /** Returns the fewest available shards from which all wanted shards can be computed. */
    private BitSet sources(@Nullable MemorySegment[] shards, int[] requested) {
        BitSet available = new BitSet(shards.length);
        for (int index = 0; index < shards.length; index++) {
            available.set(index, shards[index] != null);
        }
        BitSet sources = new BitSet(shards.length);
        for (int index : requested) {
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
    private Multiplication decoding(BitSet sources, int[] requested) {
        Matrix rows = matrix.rows(sources.stream().toArray());
        int[] data = rows.usedColumns();
        Matrix fromSources = rows.columns(data).inverse();
        return coder.prepare(
                Coefficients.of(matrix.rows(requested).columns(data).times(fromSources)));
    }

    private static BitSet requireMissing(@Nullable MemorySegment[] shards, int[] requested) {
        BitSet set = new BitSet(shards.length);
        int previous = -1;
        for (int index : requested) {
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
