package io.cyxcloud.shardstore.hash;

import static io.cyxcloud.shardstore.hash.LaneTranspose.LANES;
import static io.cyxcloud.shardstore.hash.LaneTranspose.S;
import static jdk.incubator.vector.VectorOperators.ROR;
import static jdk.incubator.vector.VectorOperators.XOR;

import jdk.incubator.vector.IntVector;

/**
 * The compression function with one block per SIMD lane: each vector holds the same word of every
 * block. Thread-safe.
 *
 * <p>The vector code sees only int arrays and has no branch that depends on its input, so it is
 * compiled once, whatever is hashed later. The rounds loop over an offset table because seven
 * unrolled rounds exceed the JIT's inlining limit, and vectors that cross a call are boxed, which
 * is a hundred times slower. The message word is added first, because it does not depend on the
 * previous step.
 */
final class VectorKernel implements Compression {
    private static final int[] OFFSETS = offsets();

    @Override
    public int laneCount() {
        return LANES;
    }

    @Override
    public void compress(
            int[] stage, int at, int[] message, int[] state, int blockBytes, int flags) {
        LaneTranspose.transpose(stage, at, message);
        rounds(message, state, blockBytes, flags);
    }

    private static void rounds(int[] message, int[] state, int blockBytes, int flags) {
        IntVector v0 = IntVector.fromArray(S, state, 0);
        IntVector v1 = IntVector.fromArray(S, state, LANES);
        IntVector v2 = IntVector.fromArray(S, state, 2 * LANES);
        IntVector v3 = IntVector.fromArray(S, state, 3 * LANES);
        IntVector v4 = IntVector.fromArray(S, state, 4 * LANES);
        IntVector v5 = IntVector.fromArray(S, state, 5 * LANES);
        IntVector v6 = IntVector.fromArray(S, state, 6 * LANES);
        IntVector v7 = IntVector.fromArray(S, state, 7 * LANES);
        IntVector v8 = IntVector.broadcast(S, IV[0]);
        IntVector v9 = IntVector.broadcast(S, IV[1]);
        IntVector v10 = IntVector.broadcast(S, IV[2]);
        IntVector v11 = IntVector.broadcast(S, IV[3]);
        IntVector v12 = IntVector.fromArray(S, state, 8 * LANES);
        IntVector v13 = IntVector.fromArray(S, state, 9 * LANES);
        IntVector v14 = IntVector.broadcast(S, blockBytes);
        IntVector v15 = IntVector.broadcast(S, flags);
        for (int s = 0; s < OFFSETS.length; s += BLOCK_WORDS) {
            v0 = v0.add(IntVector.fromArray(S, message, OFFSETS[s + 0])).add(v4);
            v12 = v12.lanewise(XOR, v0).lanewise(ROR, 16);
            v8 = v8.add(v12);
            v4 = v4.lanewise(XOR, v8).lanewise(ROR, 12);
            v0 = v0.add(IntVector.fromArray(S, message, OFFSETS[s + 1])).add(v4);
            v12 = v12.lanewise(XOR, v0).lanewise(ROR, 8);
            v8 = v8.add(v12);
            v4 = v4.lanewise(XOR, v8).lanewise(ROR, 7);

            v1 = v1.add(IntVector.fromArray(S, message, OFFSETS[s + 2])).add(v5);
            v13 = v13.lanewise(XOR, v1).lanewise(ROR, 16);
            v9 = v9.add(v13);
            v5 = v5.lanewise(XOR, v9).lanewise(ROR, 12);
            v1 = v1.add(IntVector.fromArray(S, message, OFFSETS[s + 3])).add(v5);
            v13 = v13.lanewise(XOR, v1).lanewise(ROR, 8);
            v9 = v9.add(v13);
            v5 = v5.lanewise(XOR, v9).lanewise(ROR, 7);

            v2 = v2.add(IntVector.fromArray(S, message, OFFSETS[s + 4])).add(v6);
            v14 = v14.lanewise(XOR, v2).lanewise(ROR, 16);
            v10 = v10.add(v14);
            v6 = v6.lanewise(XOR, v10).lanewise(ROR, 12);
            v2 = v2.add(IntVector.fromArray(S, message, OFFSETS[s + 5])).add(v6);
            v14 = v14.lanewise(XOR, v2).lanewise(ROR, 8);
            v10 = v10.add(v14);
            v6 = v6.lanewise(XOR, v10).lanewise(ROR, 7);

            v3 = v3.add(IntVector.fromArray(S, message, OFFSETS[s + 6])).add(v7);
            v15 = v15.lanewise(XOR, v3).lanewise(ROR, 16);
            v11 = v11.add(v15);
            v7 = v7.lanewise(XOR, v11).lanewise(ROR, 12);
            v3 = v3.add(IntVector.fromArray(S, message, OFFSETS[s + 7])).add(v7);
            v15 = v15.lanewise(XOR, v3).lanewise(ROR, 8);
            v11 = v11.add(v15);
            v7 = v7.lanewise(XOR, v11).lanewise(ROR, 7);

            v0 = v0.add(IntVector.fromArray(S, message, OFFSETS[s + 8])).add(v5);
            v15 = v15.lanewise(XOR, v0).lanewise(ROR, 16);
            v10 = v10.add(v15);
            v5 = v5.lanewise(XOR, v10).lanewise(ROR, 12);
            v0 = v0.add(IntVector.fromArray(S, message, OFFSETS[s + 9])).add(v5);
            v15 = v15.lanewise(XOR, v0).lanewise(ROR, 8);
            v10 = v10.add(v15);
            v5 = v5.lanewise(XOR, v10).lanewise(ROR, 7);

            v1 = v1.add(IntVector.fromArray(S, message, OFFSETS[s + 10])).add(v6);
            v12 = v12.lanewise(XOR, v1).lanewise(ROR, 16);
            v11 = v11.add(v12);
            v6 = v6.lanewise(XOR, v11).lanewise(ROR, 12);
            v1 = v1.add(IntVector.fromArray(S, message, OFFSETS[s + 11])).add(v6);
            v12 = v12.lanewise(XOR, v1).lanewise(ROR, 8);
            v11 = v11.add(v12);
            v6 = v6.lanewise(XOR, v11).lanewise(ROR, 7);

            v2 = v2.add(IntVector.fromArray(S, message, OFFSETS[s + 12])).add(v7);
            v13 = v13.lanewise(XOR, v2).lanewise(ROR, 16);
            v8 = v8.add(v13);
            v7 = v7.lanewise(XOR, v8).lanewise(ROR, 12);
            v2 = v2.add(IntVector.fromArray(S, message, OFFSETS[s + 13])).add(v7);
            v13 = v13.lanewise(XOR, v2).lanewise(ROR, 8);
            v8 = v8.add(v13);
            v7 = v7.lanewise(XOR, v8).lanewise(ROR, 7);

            v3 = v3.add(IntVector.fromArray(S, message, OFFSETS[s + 14])).add(v4);
            v14 = v14.lanewise(XOR, v3).lanewise(ROR, 16);
            v9 = v9.add(v14);
            v4 = v4.lanewise(XOR, v9).lanewise(ROR, 12);
            v3 = v3.add(IntVector.fromArray(S, message, OFFSETS[s + 15])).add(v4);
            v14 = v14.lanewise(XOR, v3).lanewise(ROR, 8);
            v9 = v9.add(v14);
            v4 = v4.lanewise(XOR, v9).lanewise(ROR, 7);
        }
        v0.lanewise(XOR, v8).intoArray(state, 0);
        v1.lanewise(XOR, v9).intoArray(state, LANES);
        v2.lanewise(XOR, v10).intoArray(state, 2 * LANES);
        v3.lanewise(XOR, v11).intoArray(state, 3 * LANES);
        v4.lanewise(XOR, v12).intoArray(state, 4 * LANES);
        v5.lanewise(XOR, v13).intoArray(state, 5 * LANES);
        v6.lanewise(XOR, v14).intoArray(state, 6 * LANES);
        v7.lanewise(XOR, v15).intoArray(state, 7 * LANES);
    }

    private static int[] offsets() {
        int[] offsets = new int[SCHEDULE.length];
        for (int i = 0; i < offsets.length; i++) {
            offsets[i] = SCHEDULE[i] * LANES;
        }
        return offsets;
    }
}
