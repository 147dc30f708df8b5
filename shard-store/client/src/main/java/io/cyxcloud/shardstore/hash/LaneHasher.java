package io.cyxcloud.shardstore.hash;

import static io.cyxcloud.shardstore.hash.Compression.BLOCK_BYTES;
import static io.cyxcloud.shardstore.hash.Compression.BLOCK_WORDS;
import static io.cyxcloud.shardstore.hash.Compression.CHUNK_BYTES;
import static io.cyxcloud.shardstore.hash.Compression.CHUNK_END;
import static io.cyxcloud.shardstore.hash.Compression.CHUNK_START;
import static io.cyxcloud.shardstore.hash.Compression.CHUNK_WORDS;
import static io.cyxcloud.shardstore.hash.Compression.CV_WORDS;
import static io.cyxcloud.shardstore.hash.Compression.PARENT;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Computes nodes of BLAKE3 trees, one per lane. The caller begins a batch of nodes of one kind,
 * adds them and flushes. A node's input is copied when it is added, and its chaining value is
 * written to {@link #nodes} when all lanes are taken or the batch is flushed. Not thread-safe.
 *
 * <p>The copy stays in the L1 cache and costs a few percent. In return, the kernel is independent
 * of the kind and alignment of the caller's memory.
 */
final class LaneHasher {
    /** The capacity of {@link #nodes}, in chaining values: 64 KiB. */
    static final int NODES_MAX = 2048;

    private static final ValueLayout.OfInt WORD =
            ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    /** Chaining values, eight words each. The caller decides their order. */
    final int[] nodes = new int[NODES_MAX * CV_WORDS];

    final Compression kernel;
    private final int laneCount;
    private final int[] stage;
    private final int[] message;
    private final int[] state;
    private final int[] initialValues;
    private final int[] targets;
    private final byte[] lastWord = new byte[Integer.BYTES];
    private int usedCount;
    private int nodeBytes;
    private int firstFlags;
    private int lastFlags;

    LaneHasher(Compression kernel) {
        this.kernel = kernel;
        this.laneCount = kernel.laneCount();
        this.stage = new int[laneCount * CHUNK_WORDS];
        this.message = new int[laneCount * BLOCK_WORDS];
        this.state = new int[laneCount * Compression.STATE_WORDS];
        this.initialValues = new int[laneCount * CV_WORDS];
        this.targets = new int[laneCount];
        for (int i = 0; i < initialValues.length; i++) {
            initialValues[i] = Compression.IV[i / laneCount];
        }
    }

    /** Begins a batch of chunks of 0 to 1,024 bytes each. {@code rootFlag} is ROOT or 0. */
    void beginChunks(int chunkBytes, int rootFlag) {
        nodeBytes = chunkBytes;
        firstFlags = CHUNK_START;
        lastFlags = CHUNK_END | rootFlag;
    }

    /** Begins a batch of parent nodes. {@code rootFlag} is ROOT or 0. */
    void beginParents(int rootFlag) {
        nodeBytes = BLOCK_BYTES;
        firstFlags = 0;
        lastFlags = PARENT | rootFlag;
    }

    /**
     * Adds consecutive full chunks of one input.
     *
     * @param counter the index of the first chunk in its input
     * @param target the index in {@link #nodes} of the first result's first word
     * @param stride the distance between results, in words
     */
    void addChunks(
            MemorySegment input, long offset, int count, long counter, int target, int stride) {
        int done = 0;
        while (done < count) {
            int taken = Math.min(count - done, laneCount - usedCount);
            long from = offset + (long) done * CHUNK_BYTES;
            copyWords(input, from, taken * CHUNK_WORDS);
            for (int end = done + taken; done < end; done++) {
                takeLane(counter + done, target + done * stride);
            }
            flushIfFull();
        }
    }

    /** Adds one chunk of the batch's length, padded with zeros to a full block. */
    void addLastChunk(MemorySegment input, long offset, long counter, int target) {
        int words = nodeBytes / Integer.BYTES;
        int restBytes = nodeBytes % Integer.BYTES;
        int row = usedCount * CHUNK_WORDS;
        copyWords(input, offset, words);
        Arrays.fill(stage, row + words, row + blockCount() * BLOCK_WORDS, 0);
        long restAt = offset + nodeBytes - restBytes;
        MemorySegment.copy(input, ValueLayout.JAVA_BYTE, restAt, lastWord, 0, restBytes);
        for (int i = 0; i < restBytes; i++) {
            stage[row + words] |= (lastWord[i] & 0xFF) << (Byte.SIZE * i);
        }
        takeLane(counter, target);
        flushIfFull();
    }

    /** Adds the parent of the chaining values at {@code lefts[left]} and {@code nodes[right]}. */
    void addParent(int[] lefts, int left, int right, int target) {
        int row = usedCount * CHUNK_WORDS;
        System.arraycopy(lefts, left, stage, row, CV_WORDS);
        System.arraycopy(nodes, right, stage, row + CV_WORDS, CV_WORDS);
        takeLane(0, target);
        flushIfFull();
    }

    /** Computes the nodes that were added. Unused lanes hash stale bytes, which are ignored. */
    void flush() {
        if (usedCount == 0) {
            return;
        }
        System.arraycopy(initialValues, 0, state, 0, initialValues.length);
        int last = blockCount() - 1;
        for (int block = 0; block <= last; block++) {
            int bytes = Math.min(BLOCK_BYTES, nodeBytes - block * BLOCK_BYTES);
            int flags = (block == 0 ? firstFlags : 0) | (block == last ? lastFlags : 0);
            kernel.compress(stage, block * BLOCK_WORDS, message, state, bytes, flags);
        }
        for (int lane = 0; lane < usedCount; lane++) {
            int target = targets[lane];
            for (int word = 0; word < CV_WORDS; word++) {
                nodes[target + word] = state[word * laneCount + lane];
            }
        }
        usedCount = 0;
    }

    private int blockCount() {
        return Math.max(1, (nodeBytes + BLOCK_BYTES - 1) / BLOCK_BYTES);
    }

    private void copyWords(MemorySegment input, long offset, int words) {
        MemorySegment.copy(input, WORD, offset, stage, usedCount * CHUNK_WORDS, words);
    }

    private void takeLane(long counter, int target) {
        state[CV_WORDS * laneCount + usedCount] = (int) counter;
        state[(CV_WORDS + 1) * laneCount + usedCount] = (int) (counter >>> Integer.SIZE);
        targets[usedCount++] = target;
    }

    private void flushIfFull() {
        if (usedCount == laneCount) {
            flush();
        }
    }
}
