package io.cyxcloud.ingest.erasure.core;

import io.cyxcloud.events.value.LocalGroups;
import java.lang.foreign.MemorySegment;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A maximally recoverable local reconstruction code LRC(2s,2,2) over GF(2^8), with s from 3 to 15.
 * It has two groups of s data shards, one parity per group, and two global parities. A single loss
 * in a group is rebuilt from the group's other s shards. The code recovers any three losses, and
 * every pattern of four losses that any code of this shape can recover.
 *
 * <p>The construction follows Huang et al., Erasure Coding in Windows Azure Storage (USENIX ATC
 * 2012), section 2.2. Data shard i of a group, counted from 1, has the element a = i in the first
 * group and a = 16 i in the second. Summing over data shards d and their elements a:
 *
 * <pre>
 * local parity    = sum of d over the group         (plain XOR)
 * global parity 0 = sum of a   d over all data
 * global parity 1 = sum of a^2 d over all data
 * </pre>
 *
 * <p>Proof of maximal recoverability: in the check matrix, a data shard has the column (1, 0, a,
 * a^2) or (0, 1, a, a^2). A local parity has the same column with a = 0, and the global parities
 * have (0, 0, 1, 0) and (0, 0, 0, 1). Lost shards are recoverable if their columns are independent.
 * Every solvable pattern is contained in a pattern with one loss in each group and two more
 * anywhere, which leaves these cases:
 *
 * <ul>
 *   <li>Three in one group, one in the other: the vectors (1, a, a^2) for three distinct a are rows
 *       of a Vandermonde matrix.
 *   <li>Two in each group: adding the two columns of each group gives (x, x^2) and (y, y^2), where
 *       x and y are the sums of their elements. The determinant is x y (x + y). Elements of the
 *       first group, including 0, differ only in the low four bits, and those of the second only in
 *       the high four, so x and y are non-zero and distinct.
 *   <li>Two in one group, one in the other, one global parity: x or x^2 is not 0.
 *   <li>One in each group and both global parities: their columns are independent.
 * </ul>
 *
 * Thread-safe. The only mutable state is a bounded cache of decode matrices.
 */
public final class LocalReconstruction implements ErasureCode {
    private static final int GROUPS = 2;
    private static final int GLOBAL_PARITIES = 2;

    /** Each group's elements use their own four bits, and 0 is reserved for the local parity. */
    private static final int GROUP_SIZE_MAX = 15;

    private static final int GROUP_BITS = 4;

    private final LocalGroups shape;
    private final Multiplication parityRows;
    private final Decoder decoder;

    private LocalReconstruction(LocalGroups shape, Coder coder) {
        this.shape = shape;
        int k = shape.dataShards();
        int total = shape.totalShards();
        Matrix matrix = matrix(shape);
        this.parityRows =
                coder.prepare(Coefficients.of(matrix.rows(IntStream.range(k, total).toArray())));
        this.decoder = new Decoder(shape, matrix, coder);
    }

    /**
     * Creates the code for a shape. Reuse the instance to benefit from its cache.
     *
     * @param coder performs the arithmetic; all coders produce the same shards
     * @throws IllegalArgumentException unless the shape has two groups of at most 15 shards and two
     *     global parities
     */
    public static LocalReconstruction of(LocalGroups shape, Coder coder) {
        if (shape.groupCount() != GROUPS
                || shape.globalParities() != GLOBAL_PARITIES
                || shape.groupSize() > GROUP_SIZE_MAX) {
            throw new IllegalArgumentException("no coefficients for " + shape.label());
        }
        return new LocalReconstruction(shape, coder);
    }

    private static Matrix matrix(LocalGroups shape) {
        int k = shape.dataShards();
        int local = k + GROUPS;
        return Matrix.of(
                shape.totalShards(),
                k,
                (row, column) -> {
                    if (row < k) {
                        return row == column ? 1 : 0;
                    }
                    int group = column / shape.groupSize();
                    if (row < local) {
                        return row - k == group ? 1 : 0;
                    }
                    int element = (1 + column % shape.groupSize()) << (group * GROUP_BITS);
                    return Galois.power(element, 1 + row - local);
                });
    }

    @Override
    public int dataShards() {
        return shape.dataShards();
    }

    @Override
    public int parityShards() {
        return shape.totalShards() - shape.dataShards();
    }

    @Override
    public void encode(MemorySegment[] data, MemorySegment[] parity) {
        Shards.requireCount("data", data, dataShards());
        Shards.requireCount("parity", parity, parityShards());
        long size = Shards.requireSameSize(data[0].byteSize(), data, parity);
        parityRows.run(data, parity, 0, size);
    }

    @Override
    public void reconstruct(
            @Nullable MemorySegment[] shards, int[] requested, MemorySegment[] outputs) {
        decoder.reconstruct(shards, requested, outputs);
    }
}
