package io.cyxcloud.shardstore.hash;

/** The compression function for a single lane, in plain Java. Thread-safe. */
final class ScalarKernel implements Compression {
    @Override
    public int laneCount() {
        return 1;
    }

    @Override
    public void compress(
            int[] stage, int at, int[] message, int[] state, int blockBytes, int flags) {
        int v0 = state[0];
        int v1 = state[1];
        int v2 = state[2];
        int v3 = state[3];
        int v4 = state[4];
        int v5 = state[5];
        int v6 = state[6];
        int v7 = state[7];
        int v8 = IV[0];
        int v9 = IV[1];
        int v10 = IV[2];
        int v11 = IV[3];
        int v12 = state[8];
        int v13 = state[9];
        int v14 = blockBytes;
        int v15 = flags;
        for (int s = 0; s < SCHEDULE.length; s += BLOCK_WORDS) {
            v0 += v4 + stage[at + SCHEDULE[s + 0]];
            v1 += v5 + stage[at + SCHEDULE[s + 2]];
            v2 += v6 + stage[at + SCHEDULE[s + 4]];
            v3 += v7 + stage[at + SCHEDULE[s + 6]];
            v12 = Integer.rotateRight(v12 ^ v0, 16);
            v13 = Integer.rotateRight(v13 ^ v1, 16);
            v14 = Integer.rotateRight(v14 ^ v2, 16);
            v15 = Integer.rotateRight(v15 ^ v3, 16);
            v8 += v12;
            v9 += v13;
            v10 += v14;
            v11 += v15;
            v4 = Integer.rotateRight(v4 ^ v8, 12);
            v5 = Integer.rotateRight(v5 ^ v9, 12);
            v6 = Integer.rotateRight(v6 ^ v10, 12);
            v7 = Integer.rotateRight(v7 ^ v11, 12);
            v0 += v4 + stage[at + SCHEDULE[s + 1]];
            v1 += v5 + stage[at + SCHEDULE[s + 3]];
            v2 += v6 + stage[at + SCHEDULE[s + 5]];
            v3 += v7 + stage[at + SCHEDULE[s + 7]];
            v12 = Integer.rotateRight(v12 ^ v0, 8);
            v13 = Integer.rotateRight(v13 ^ v1, 8);
            v14 = Integer.rotateRight(v14 ^ v2, 8);
            v15 = Integer.rotateRight(v15 ^ v3, 8);
            v8 += v12;
            v9 += v13;
            v10 += v14;
            v11 += v15;
            v4 = Integer.rotateRight(v4 ^ v8, 7);
            v5 = Integer.rotateRight(v5 ^ v9, 7);
            v6 = Integer.rotateRight(v6 ^ v10, 7);
            v7 = Integer.rotateRight(v7 ^ v11, 7);

            v0 += v5 + stage[at + SCHEDULE[s + 8]];
            v1 += v6 + stage[at + SCHEDULE[s + 10]];
            v2 += v7 + stage[at + SCHEDULE[s + 12]];
            v3 += v4 + stage[at + SCHEDULE[s + 14]];
            v15 = Integer.rotateRight(v15 ^ v0, 16);
            v12 = Integer.rotateRight(v12 ^ v1, 16);
            v13 = Integer.rotateRight(v13 ^ v2, 16);
            v14 = Integer.rotateRight(v14 ^ v3, 16);
            v10 += v15;
            v11 += v12;
            v8 += v13;
            v9 += v14;
            v5 = Integer.rotateRight(v5 ^ v10, 12);
            v6 = Integer.rotateRight(v6 ^ v11, 12);
            v7 = Integer.rotateRight(v7 ^ v8, 12);
            v4 = Integer.rotateRight(v4 ^ v9, 12);
            v0 += v5 + stage[at + SCHEDULE[s + 9]];
            v1 += v6 + stage[at + SCHEDULE[s + 11]];
            v2 += v7 + stage[at + SCHEDULE[s + 13]];
            v3 += v4 + stage[at + SCHEDULE[s + 15]];
            v15 = Integer.rotateRight(v15 ^ v0, 8);
            v12 = Integer.rotateRight(v12 ^ v1, 8);
            v13 = Integer.rotateRight(v13 ^ v2, 8);
            v14 = Integer.rotateRight(v14 ^ v3, 8);
            v10 += v15;
            v11 += v12;
            v8 += v13;
            v9 += v14;
            v5 = Integer.rotateRight(v5 ^ v10, 7);
            v6 = Integer.rotateRight(v6 ^ v11, 7);
            v7 = Integer.rotateRight(v7 ^ v8, 7);
            v4 = Integer.rotateRight(v4 ^ v9, 7);
        }
        state[0] = v0 ^ v8;
        state[1] = v1 ^ v9;
        state[2] = v2 ^ v10;
        state[3] = v3 ^ v11;
        state[4] = v4 ^ v12;
        state[5] = v5 ^ v13;
        state[6] = v6 ^ v14;
        state[7] = v7 ^ v15;
    }
}
