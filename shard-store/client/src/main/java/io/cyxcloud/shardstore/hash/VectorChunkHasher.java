package io.cyxcloud.shardstore.hash;

import static io.cyxcloud.shardstore.hash.Compression.BLOCK_BYTES;
import static io.cyxcloud.shardstore.hash.Compression.CHUNK_BYTES;
import static io.cyxcloud.shardstore.hash.Compression.CV_WORDS;
import static io.cyxcloud.shardstore.hash.LaneScratch.LANES;

import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;

/**
 * Hashes one chunk or parent node per SIMD lane. Off-heap input is read in place, and heap input is
 * copied to scratch memory. Requires a little-endian machine. Thread-safe.
 */
final class VectorChunkHasher implements ChunkHasher {
    /** Scalar code is faster for a single lane. */
    private static final int LANES_USED_MIN = 2;

    private final ScalarChunkHasher scalar = new ScalarChunkHasher();

    /** Fills lanes across input boundaries, so only the last batch can be partial. */
    @Override
    public void chunks(
            MemorySegment[] inputs,
            long offset,
            int count,
            int[] key,
            long firstCounter,
            int modeFlags,
            int[] out,
            int at,
            int stride) {
        if (inputs.length * count < LANES_USED_MIN) {
            scalar.chunks(inputs, offset, count, key, firstCounter, modeFlags, out, at, stride);
            return;
        }
        LaneScratch scratch = LaneScratch.borrow();
        int[] targets = new int[LANES];
        int lane = 0;
        try {
            for (int i = 0; i < inputs.length; i++) {
                MemorySegment chunks = inputs[i].asSlice(offset, (long) count * CHUNK_BYTES);
                requireAccess(chunks);
                for (int chunk = 0; chunk < count; chunk++) {
                    long from = (long) chunk * CHUNK_BYTES;
                    if (chunks.isNative()) {
                        scratch.setSource(lane, chunks.address() + from);
                    } else {
                        long to = (long) lane * CHUNK_BYTES;
                        MemorySegment.copy(chunks, from, scratch.stage(), to, CHUNK_BYTES);
                        scratch.setSource(lane, scratch.stage().address() + to);
                    }
                    scratch.setCounter(lane, firstCounter + chunk);
                    targets[lane++] = at + i * stride + chunk * CV_WORDS;
                    if (lane == LANES) {
                        hashFullChunks(scratch, lane, key, modeFlags, out, targets);
                        lane = 0;
                    }
                }
            }
            if (lane > 0) {
                hashFullChunks(scratch, lane, key, modeFlags, out, targets);
            }
        } finally {
            scratch.release();
            Reference.reachabilityFence(inputs);
        }
    }

    private static void hashFullChunks(
            LaneScratch scratch, int used, int[] key, int modeFlags, int[] out, int[] targets) {
        scratch.repeatFirstSource(used);
        scratch.setKey(key);
        compress(scratch, CHUNK_BYTES, modeFlags, 0);
        scratch.copyChainingValues(used, out, targets);
    }

    @Override
    public void partialChunks(
            MemorySegment[] inputs,
            long offset,
            int bytes,
            int[] key,
            long counter,
            int modeFlags,
            int endFlags,
            int[] out,
            int at,
            int stride) {
        LaneScratch scratch = LaneScratch.borrow();
        int[] targets = new int[LANES];
        try {
            for (int first = 0; first < inputs.length; first += LANES) {
                int used = Math.min(LANES, inputs.length - first);
                for (int lane = 0; lane < LANES; lane++) {
                    MemorySegment input = inputs[first + Math.min(lane, used - 1)];
                    scratch.setSource(lane, source(scratch, lane, input, offset, bytes));
                    targets[lane] = at + (first + lane) * stride;
                }
                scratch.setKey(key);
                scratch.setCounters(counter);
                compress(scratch, bytes, modeFlags, endFlags);
                scratch.copyChainingValues(used, out, targets);
            }
        } finally {
            scratch.release();
            Reference.reachabilityFence(inputs);
        }
    }

    /**
     * Returns a lane's source address. Off-heap input that ends on a block boundary is read in
     * place; other input is staged.
     */
    private static long source(
            LaneScratch scratch, int lane, MemorySegment input, long offset, int bytes) {
        if (input.isNative() && bytes > 0 && bytes % BLOCK_BYTES == 0) {
            requireAccess(input);
            return input.asSlice(offset, bytes).address();
        }
        MemorySegment piece = scratch.stage().asSlice((long) lane * CHUNK_BYTES, CHUNK_BYTES);
        MemorySegment.copy(input, offset, piece, 0, bytes);
        piece.asSlice(bytes).fill((byte) 0);
        return piece.address();
    }

    /** Compresses up to one chunk in every lane. */
    private static void compress(LaneScratch scratch, int bytes, int modeFlags, int endFlags) {
        int flags = modeFlags | Compression.CHUNK_START;
        int from = 0;
        for (; bytes - from > BLOCK_BYTES; from += BLOCK_BYTES) {
            compressBlock(scratch, from, BLOCK_BYTES, flags);
            flags = modeFlags;
        }
        compressBlock(scratch, from, bytes - from, flags | Compression.CHUNK_END | endFlags);
    }

    private static void compressBlock(LaneScratch scratch, int from, int blockBytes, int flags) {
        LaneTranspose.read(scratch.sources(), from, scratch.message());
        LaneCompression.compress(
                scratch.message(), scratch.cv(), scratch.counters(), blockBytes, flags);
    }

    /**
     * Fills lanes across rows. Updating in place is safe because every write precedes the unread
     * input.
     */
    @Override
    public void parents(
            int[] cvs, int at, int count, int rows, int stride, int[] key, int modeFlags) {
        if (rows * count < LANES_USED_MIN) {
            scalar.parents(cvs, at, count, rows, stride, key, modeFlags);
            return;
        }
        LaneScratch scratch = LaneScratch.borrow();
        int[] targets = new int[LANES];
        int lane = 0;
        try {
            scratch.setCounters(0);
            scratch.setSources(scratch.stage().address(), BLOCK_BYTES);
            for (int row = 0; row < rows; row++) {
                for (int node = 0; node < count; node++) {
                    int to = at + row * stride + node * CV_WORDS;
                    int from = to + node * CV_WORDS;
                    scratch.stageBlock(lane, cvs, from);
                    targets[lane++] = to;
                    if (lane == LANES) {
                        hashParentNodes(scratch, lane, key, modeFlags, cvs, targets);
                        lane = 0;
                    }
                }
            }
            if (lane > 0) {
                hashParentNodes(scratch, lane, key, modeFlags, cvs, targets);
            }
        } finally {
            scratch.release();
        }
    }

    private static void hashParentNodes(
            LaneScratch scratch, int used, int[] key, int modeFlags, int[] cvs, int[] targets) {
        scratch.setKey(key);
        compressBlock(scratch, 0, BLOCK_BYTES, modeFlags | Compression.PARENT);
        scratch.copyChainingValues(used, cvs, targets);
    }

    private static void requireAccess(MemorySegment segment) {
        if (!segment.scope().isAlive() || !segment.isAccessibleBy(Thread.currentThread())) {
            throw new IllegalStateException(
                    "memory segment is closed or confined to another thread");
        }
    }
}
