package io.cyxcloud.shardstore.hash;

/**
 * The BLAKE3 compression function for several independent blocks, one per lane, and the algorithm's
 * constants. Implementations differ only in speed. Thread-safe.
 */
interface Compression {
    int CHUNK_BYTES = 1024;
    int CHUNK_WORDS = 256;
    int BLOCK_BYTES = 64;
    int BLOCK_WORDS = 16;

    /** Number of words in a chaining value. */
    int CV_WORDS = 8;

    /** Number of words per lane in the state: the chaining value and a 64-bit counter. */
    int STATE_WORDS = CV_WORDS + 2;

    int CHUNK_START = 1;
    int CHUNK_END = 1 << 1;
    int PARENT = 1 << 2;
    int ROOT = 1 << 3;

    @SuppressWarnings("MutablePublicArray") // the interface is private to this package
    int[] IV = {
        0x6A09E667, 0xBB67AE85, 0x3C6EF372, 0xA54FF53A,
        0x510E527F, 0x9B05688C, 0x1F83D9AB, 0x5BE0CD19
    };

    /** The sixteen message word indexes of each of the seven rounds, concatenated. */
    @SuppressWarnings("MutablePublicArray")
    int[] SCHEDULE = schedule();

    /** Returns the fastest implementation. Vector classes load only if their module is present. */
    static Compression fastest() {
        return Jit.compilesVectors() && LaneTranspose.LANES >= LaneTranspose.LANES_MIN
                ? new VectorKernel()
                : new ScalarKernel();
    }

    int laneCount();

    /**
     * Compresses one block per lane into that lane's chaining value.
     *
     * @param stage holds the block of lane i at index {@code i * CHUNK_WORDS + at}
     * @param message scratch space of {@link #BLOCK_WORDS} words per lane
     * @param state holds word w of lane i at index {@code w * laneCount() + i}
     */
    void compress(int[] stage, int at, int[] message, int[] state, int blockBytes, int flags);

    private static int[] schedule() {
        int rounds = 7;
        int[] permutation = {2, 6, 3, 10, 7, 0, 4, 13, 1, 11, 12, 5, 9, 14, 15, 8};
        int[] schedule = new int[rounds * BLOCK_WORDS];
        for (int word = 0; word < BLOCK_WORDS; word++) {
            int index = word;
            for (int round = 0; round < rounds; round++) {
                schedule[round * BLOCK_WORDS + word] = index;
                index = permutation[index];
            }
        }
        return schedule;
    }
}
