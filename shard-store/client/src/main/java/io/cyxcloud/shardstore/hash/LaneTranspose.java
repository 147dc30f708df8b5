package io.cyxcloud.shardstore.hash;

import static io.cyxcloud.shardstore.hash.Compression.BLOCK_WORDS;
import static io.cyxcloud.shardstore.hash.Compression.CHUNK_WORDS;

import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorMask;
import jdk.incubator.vector.VectorSpecies;

/**
 * Converts one block per lane into sixteen message vectors, each with the same word of every block.
 * The blocks form one, two or four square matrices with a row per lane. To transpose them, adjacent
 * rows exchange words, rows that are two apart exchange pairs of words, and so on.
 *
 * <p>An exchange takes three blends and one shuffle. Shuffles of two vectors would be shorter, but
 * only AVX-512 has an instruction for them.
 */
final class LaneTranspose {
    static final VectorSpecies<Integer> S =
            IntVector.SPECIES_PREFERRED.length() > BLOCK_WORDS
                    ? IntVector.SPECIES_512
                    : IntVector.SPECIES_PREFERRED;
    static final int LANES = S.length();

    /** Rows are processed four at a time. */
    static final int LANES_MIN = 4;

    private static final IntVector FLIP_1 = flip(1);
    private static final IntVector FLIP_2 = flip(2);
    private static final IntVector FLIP_4 = flip(4);
    private static final IntVector FLIP_8 = flip(8);
    private static final VectorMask<Integer> ODD_1 = odd(1);
    private static final VectorMask<Integer> ODD_2 = odd(2);
    private static final VectorMask<Integer> ODD_4 = odd(4);
    private static final VectorMask<Integer> ODD_8 = odd(8);

    private LaneTranspose() {}

    /** Returns the shuffle that exchanges neighbouring groups of {@code width} lanes. */
    private static IntVector flip(int width) {
        int[] indexes = new int[LANES];
        for (int lane = 0; lane < LANES; lane++) {
            indexes[lane] = (lane ^ width) % LANES;
        }
        return IntVector.fromArray(S, indexes, 0);
    }

    /** Returns the mask of every second group of {@code width} lanes. */
    private static VectorMask<Integer> odd(int width) {
        boolean[] selected = new boolean[LANES];
        for (int lane = 0; lane < LANES; lane++) {
            selected[lane] = (lane & width) != 0;
        }
        return VectorMask.fromArray(S, selected, 0);
    }

    /**
     * Transposes the blocks at {@code stage[lane * CHUNK_WORDS + at]} into {@code message}. Both
     * passes are in one method, so that it is too long for the JIT to inline into its callers.
     */
    static void transpose(int[] stage, int at, int[] message) {
        for (int row = 0; row < BLOCK_WORDS; row += 4) {
            int from = at + (row & (LANES - 1)) * CHUNK_WORDS + (row & -LANES);
            IntVector r0 = IntVector.fromArray(S, stage, from);
            IntVector r1 = IntVector.fromArray(S, stage, from + CHUNK_WORDS);
            IntVector r2 = IntVector.fromArray(S, stage, from + 2 * CHUNK_WORDS);
            IntVector r3 = IntVector.fromArray(S, stage, from + 3 * CHUNK_WORDS);
            IntVector moved;
            moved = FLIP_1.selectFrom(r1.blend(r0, ODD_1));
            r0 = r0.blend(moved, ODD_1);
            r1 = moved.blend(r1, ODD_1);
            moved = FLIP_1.selectFrom(r3.blend(r2, ODD_1));
            r2 = r2.blend(moved, ODD_1);
            r3 = moved.blend(r3, ODD_1);
            moved = FLIP_2.selectFrom(r2.blend(r0, ODD_2));
            r0 = r0.blend(moved, ODD_2);
            r2 = moved.blend(r2, ODD_2);
            moved = FLIP_2.selectFrom(r3.blend(r1, ODD_2));
            r1 = r1.blend(moved, ODD_2);
            r3 = moved.blend(r3, ODD_2);
            r0.intoArray(message, row * LANES);
            r1.intoArray(message, (row + 1) * LANES);
            r2.intoArray(message, (row + 2) * LANES);
            r3.intoArray(message, (row + 3) * LANES);
        }
        for (int row = 0; LANES > 4 && row < 4; row++) {
            IntVector r0 = IntVector.fromArray(S, message, row * LANES);
            IntVector r1 = IntVector.fromArray(S, message, (row + 4) * LANES);
            IntVector r2 = IntVector.fromArray(S, message, (row + 8) * LANES);
            IntVector r3 = IntVector.fromArray(S, message, (row + 12) * LANES);
            IntVector moved;
            moved = FLIP_4.selectFrom(r1.blend(r0, ODD_4));
            r0 = r0.blend(moved, ODD_4);
            r1 = moved.blend(r1, ODD_4);
            moved = FLIP_4.selectFrom(r3.blend(r2, ODD_4));
            r2 = r2.blend(moved, ODD_4);
            r3 = moved.blend(r3, ODD_4);
            if (LANES > 8) {
                moved = FLIP_8.selectFrom(r2.blend(r0, ODD_8));
                r0 = r0.blend(moved, ODD_8);
                r2 = moved.blend(r2, ODD_8);
                moved = FLIP_8.selectFrom(r3.blend(r1, ODD_8));
                r1 = r1.blend(moved, ODD_8);
                r3 = moved.blend(r3, ODD_8);
            }
            r0.intoArray(message, row * LANES);
            r1.intoArray(message, (row + 4) * LANES);
            r2.intoArray(message, (row + 8) * LANES);
            r3.intoArray(message, (row + 12) * LANES);
        }
    }
}
