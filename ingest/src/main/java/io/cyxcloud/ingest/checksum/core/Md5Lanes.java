package io.cyxcloud.ingest.checksum.core;

import java.nio.ByteOrder;
import java.util.Comparator;
import java.util.List;

/** Hashes blocks of several messages at once, one message per SIMD lane. Thread-safe. */
public final class Md5Lanes {
    /**
     * Fewer messages are hashed as fast one by one: sixteen lanes cost as much as three messages,
     * and eight lanes as much as two.
     */
    public static final int MESSAGES_MIN = 4;

    private static final boolean VECTORS =
            ModuleLayer.boot().findModule("jdk.incubator.vector").isPresent()
                    && ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;

    /**
     * The most messages that {@link #update} accepts: 16 with AVX-512, 8 with AVX2, 1 without the
     * Vector API.
     */
    public static final int MESSAGES_MAX = VECTORS ? lanes() : 1;

    /** A sequence of complete 64-byte blocks of one message. */
    public static final class Run {
        private final Md5State state;
        private final byte[] in;
        private final int from;
        private final int blocks;

        /** Creates a run that starts at index {@code from}. The array is not copied. */
        public Run(Md5State state, byte[] in, int from, int blocks) {
            this.state = state;
            this.in = in;
            this.from = from;
            this.blocks = blocks;
        }
    }

    private Md5Lanes() {}

    private static int lanes() {
        return Md5LaneCompression.LANES;
    }

    /**
     * Hashes runs of different messages into their states. Uses vectors while at least {@link
     * #MESSAGES_MIN} runs have blocks remaining.
     *
     * @param runs at most {@link #MESSAGES_MAX} runs
     */
    public static void update(List<Run> runs) {
        if (runs.size() > MESSAGES_MAX) {
            throw new IllegalArgumentException(
                    runs.size() + " messages exceed the " + MESSAGES_MAX + " lanes");
        }
        int done = 0;
        List<Run> remaining = runs;
        if (VECTORS && runs.size() >= MESSAGES_MIN) {
            Md5LaneCompression lanes = new Md5LaneCompression();
            remaining = runs.stream().sorted(Comparator.comparingInt(run -> run.blocks)).toList();
            while (remaining.size() >= MESSAGES_MIN) {
                int shortest = remaining.getFirst().blocks;
                compressTogether(lanes, remaining, done, shortest - done);
                done = shortest;
                remaining = remaining.subList(1, remaining.size());
            }
        }
        for (Run run : remaining) {
            int skipped = done * Md5State.BLOCK_SIZE_BYTES;
            run.state.update(run.in, run.from + skipped, run.blocks - done);
        }
    }

    private static void compressTogether(
            Md5LaneCompression lanes, List<Run> runs, int done, int blocks) {
        if (blocks == 0) {
            return;
        }
        int count = runs.size();
        int[][] states = new int[count][];
        byte[][] in = new byte[count][];
        int[] from = new int[count];
        for (int i = 0; i < count; i++) {
            Run run = runs.get(i);
            states[i] = run.state.words;
            in[i] = run.in;
            from[i] = run.from + done * Md5State.BLOCK_SIZE_BYTES;
        }
        lanes.compress(states, in, from, count, blocks);
        runs.forEach(run -> run.state.addBlockCount(blocks));
    }
}
