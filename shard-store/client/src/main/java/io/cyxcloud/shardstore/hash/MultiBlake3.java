package io.cyxcloud.shardstore.hash;

import static io.cyxcloud.shardstore.hash.Compression.CHUNK_BYTES;
import static io.cyxcloud.shardstore.hash.Compression.CV_WORDS;
import static io.cyxcloud.shardstore.hash.Compression.ROOT;

import io.cyxcloud.events.value.Bytes;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Supplier;

/**
 * Computes the BLAKE3 (https://github.com/BLAKE3-team/BLAKE3-specs) of several equally long inputs
 * that arrive piece by piece, such as the shards of a chunk. Holds about 1.5 KiB per input. Not
 * thread-safe.
 *
 * <p>An input is split into 1 KiB chunks, the leaves of a binary tree whose left subtrees are
 * complete. All trees have the same shape, so the nodes at one position form a <i>row</i>, with one
 * chaining value per input. A run of chunks is reduced level by level, and the SIMD lanes are
 * filled across both rows and inputs. A row without a right sibling waits in {@link #subtrees}. The
 * last chunk is held back until a later byte arrives, so no node computed so far is the root.
 */
public final class MultiBlake3 {
    /** More than the shards of any code over GF(2^8). */
    public static final int INPUTS_MAX = 512;

    /** Additional concurrent threads allocate their own scratch memory, about 80 KiB each. */
    private static final ArrayBlockingQueue<LaneHasher> VECTOR_POOL = new ArrayBlockingQueue<>(16);

    private static final ArrayBlockingQueue<LaneHasher> SCALAR_POOL = new ArrayBlockingQueue<>(16);

    private static final MemorySegment[] NO_TAILS = {};

    private final Supplier<Compression> kernels;
    private final int inputCount;
    private final int rowWords;

    /** Row h holds complete subtrees of height h. It is valid if bit h of the count is set. */
    private int[] subtrees = {};

    private long chunkCount;

    /** The bytes of each input after its first {@link #chunkCount} chunks. */
    private MemorySegment[] tails = NO_TAILS;

    private int tailBytes;

    /**
     * Creates a hasher.
     *
     * @throws IllegalArgumentException unless there are 1 to {@link #INPUTS_MAX} inputs
     */
    public MultiBlake3(int inputCount) {
        this(inputCount, () -> Jit.defersVectors() ? new ScalarKernel() : Fastest.KERNEL);
    }

    /** Creates a hasher that asks for a kernel at each update. */
    MultiBlake3(int inputCount, Supplier<Compression> kernels) {
        if (inputCount < 1 || inputCount > INPUTS_MAX) {
            throw new IllegalArgumentException(
                    "expected 1 to " + INPUTS_MAX + " inputs, but got " + inputCount);
        }
        this.kernels = kernels;
        this.inputCount = inputCount;
        this.rowWords = inputCount * CV_WORDS;
    }

    /** Hashes complete inputs, without the copy of their last chunks that updates make. */
    static List<Bytes> hash(MemorySegment[] inputs) {
        MultiBlake3 trees = new MultiBlake3(inputs.length);
        long size = trees.commonSize(inputs);
        LaneHasher lanes = trees.borrow();
        long last = trees.absorbAllButLast(lanes, inputs, 0, size);
        List<Bytes> digests = trees.finish(lanes, inputs, last, (int) (size - last));
        trees.release(lanes);
        return digests;
    }

    /**
     * Adds the next piece of every input. The pieces are not retained.
     *
     * @throws IllegalArgumentException unless there is one piece per input and all have one size
     */
    public void update(MemorySegment[] pieces) {
        long size = commonSize(pieces);
        long offset = tailBytes == 0 ? 0 : Math.min(size, CHUNK_BYTES - tailBytes);
        appendToTails(pieces, 0, (int) offset);
        if (offset < size) {
            LaneHasher lanes = borrow();
            long last = absorbAllButLast(lanes, pieces, offset, size);
            release(lanes);
            appendToTails(pieces, last, (int) (size - last));
        }
    }

    /** Returns the 32-byte digest of each input so far. Further updates are allowed. */
    public List<Bytes> digests() {
        LaneHasher lanes = borrow();
        List<Bytes> digests = finish(lanes, tails(), 0, tailBytes);
        release(lanes);
        return digests;
    }

    private long commonSize(MemorySegment[] pieces) {
        if (pieces.length != inputCount) {
            throw new IllegalArgumentException(
                    "expected " + inputCount + " pieces, but got " + pieces.length);
        }
        long size = pieces[0].byteSize();
        for (MemorySegment piece : pieces) {
            if (piece.byteSize() != size) {
                throw new IllegalArgumentException(
                        "input sizes differ: " + piece.byteSize() + " and " + size + " bytes");
            }
        }
        return size;
    }

    private MemorySegment[] tails() {
        if (tails.length == 0) {
            tails = new MemorySegment[inputCount];
            for (int input = 0; input < inputCount; input++) {
                tails[input] = MemorySegment.ofArray(new byte[CHUNK_BYTES]);
            }
        }
        return tails;
    }

    private void appendToTails(MemorySegment[] pieces, long offset, int bytes) {
        for (int input = 0; bytes > 0 && input < inputCount; input++) {
            MemorySegment.copy(pieces[input], offset, tails()[input], tailBytes, bytes);
        }
        tailBytes += bytes;
    }

    /**
     * Adds the tails, which must be empty or full, and every chunk from {@code start} on except the
     * last to the trees. Returns the offset of the last chunk.
     */
    private long absorbAllButLast(LaneHasher lanes, MemorySegment[] pieces, long start, long size) {
        int rowsMax = LaneHasher.NODES_MAX / inputCount;
        long offset = start;
        while (tailBytes > 0 || size - offset > CHUNK_BYTES) {
            int held = tailBytes / CHUNK_BYTES;
            int count = (int) Math.min(rowsMax - held, (size - offset - 1) / CHUNK_BYTES);
            lanes.beginChunks(CHUNK_BYTES, 0);
            for (int input = 0; input < inputCount; input++) {
                int target = input * CV_WORDS;
                if (held > 0) {
                    lanes.addChunks(tails[input], 0, 1, chunkCount, target, rowWords);
                    target += rowWords;
                }
                lanes.addChunks(pieces[input], offset, count, chunkCount + held, target, rowWords);
            }
            lanes.flush();
            reduce(lanes, held + count);
            tailBytes = 0;
            offset += (long) count * CHUNK_BYTES;
        }
        return offset;
    }

    /**
     * Merges rows of leaves into {@link #subtrees}. Parents replace their children in place, which
     * is safe because a parent's row never comes after its right child's.
     */
    private void reduce(LaneHasher lanes, int leafRows) {
        int heights = Long.SIZE - Long.numberOfLeadingZeros(chunkCount + leafRows);
        if (subtrees.length < heights * rowWords) {
            subtrees = Arrays.copyOf(subtrees, heights * rowWords);
        }
        lanes.beginParents(0);
        for (int height = 0, rows = leafRows; rows > 0; height++) {
            int waiting = (int) (chunkCount >>> height) & 1;
            int parents = (waiting + rows) / 2;
            for (int parent = 0; parent < parents; parent++) {
                int left = 2 * parent - waiting;
                int[] lefts = left < 0 ? subtrees : lanes.nodes;
                addParents(lanes, lefts, left < 0 ? height : left, left + 1, parent);
            }
            lanes.flush();
            if (2 * parents < waiting + rows) {
                int unpaired = (rows - 1) * rowWords;
                System.arraycopy(lanes.nodes, unpaired, subtrees, height * rowWords, rowWords);
            }
            rows = parents;
        }
        chunkCount += leafRows;
    }

    private void addParents(LaneHasher lanes, int[] lefts, int leftRow, int rightRow, int row) {
        for (int at = 0; at < rowWords; at += CV_WORDS) {
            lanes.addParent(
                    lefts, leftRow * rowWords + at, rightRow * rowWords + at, row * rowWords + at);
        }
    }

    /** Hashes the last chunks and joins them with the waiting subtrees, lowest first. */
    private List<Bytes> finish(LaneHasher lanes, MemorySegment[] last, long offset, int bytes) {
        lanes.beginChunks(bytes, chunkCount == 0 ? ROOT : 0);
        for (int input = 0; input < inputCount; input++) {
            lanes.addLastChunk(last[input], offset, chunkCount, input * CV_WORDS);
        }
        lanes.flush();
        for (long heights = chunkCount; heights != 0; heights &= heights - 1) {
            lanes.beginParents(Long.bitCount(heights) == 1 ? ROOT : 0);
            addParents(lanes, subtrees, Long.numberOfTrailingZeros(heights), 0, 0);
            lanes.flush();
        }
        Bytes[] digests = new Bytes[inputCount];
        byte[] digest = new byte[Blake3.DIGEST_BYTES];
        for (int input = 0; input < inputCount; input++) {
            for (int i = 0; i < digest.length; i++) {
                digest[i] = (byte) (lanes.nodes[input * CV_WORDS + (i >> 2)] >>> (8 * (i & 3)));
            }
            digests[input] = Bytes.copyOf(digest);
        }
        return List.of(digests);
    }

    private LaneHasher borrow() {
        Compression kernel = kernels.get();
        LaneHasher pooled = pool(kernel).poll();
        return pooled == null ? new LaneHasher(kernel) : pooled;
    }

    /** Not called after a failure, because the lanes may then hold nodes that were not flushed. */
    private void release(LaneHasher lanes) {
        var _ = pool(lanes.kernel).offer(lanes);
    }

    private static ArrayBlockingQueue<LaneHasher> pool(Compression kernel) {
        return kernel instanceof ScalarKernel ? SCALAR_POOL : VECTOR_POOL;
    }

    /** Loads the Vector API on first use. */
    private static final class Fastest {
        static final Compression KERNEL = Compression.fastest();
    }
}
