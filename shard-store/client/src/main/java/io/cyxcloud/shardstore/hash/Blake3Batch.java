package io.cyxcloud.shardstore.hash;

import static io.cyxcloud.shardstore.hash.Compression.CHUNK_BYTES;
import static io.cyxcloud.shardstore.hash.Compression.CV_WORDS;

import io.cyxcloud.events.value.Bytes;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.stream.IntStream;

/**
 * Hashes equally sized inputs, such as the shards of a stripe, together so that they fill the SIMD
 * lanes. All trees have the same shape and are reduced pairwise, level by level. An unpaired node
 * moves up unchanged, which yields the tree in the specification.
 *
 * <pre>
 * cvs: | input 0: chunk 0 | chunk 1 | ... | input 1: chunk 0 | ...
 * </pre>
 *
 * <p>{@link #advance} hashes the completed prefix of every input while it is still in the cache.
 * Inputs of more than {@link #CHUNKS_MAX} chunks fill the lanes on their own and are hashed at the
 * end. Not thread-safe.
 */
public final class Blake3Batch {
    /** Limits the buffered chaining values to 32 KiB per input. */
    static final int CHUNKS_MAX = 1024;

    /** Larger chaining value arrays are not pooled. */
    private static final int POOLED_WORDS_MAX = 1 << 18;

    private static final ArrayBlockingQueue<int[]> POOL = new ArrayBlockingQueue<>(8);

    private final MemorySegment[] inputs;
    private final ChunkHasher hasher;
    private final int[] key = Compression.IV;
    private final long size;
    private final int chunks;
    private final int[] cvs;
    private int done;

    /**
     * Creates a batch.
     *
     * @throws IllegalArgumentException if the input sizes differ
     */
    public Blake3Batch(List<MemorySegment> inputs) {
        this(inputs, ChunkHasher.FASTEST);
    }

    Blake3Batch(List<MemorySegment> inputs, ChunkHasher hasher) {
        this.inputs = inputs.toArray(MemorySegment[]::new);
        this.hasher = hasher;
        this.size = inputs.isEmpty() ? 0 : inputs.getFirst().byteSize();
        for (MemorySegment input : inputs) {
            if (input.byteSize() != size) {
                throw new IllegalArgumentException(
                        "input sizes differ: " + input.byteSize() + " and " + size + " bytes");
            }
        }
        boolean batched = size <= (long) CHUNKS_MAX * CHUNK_BYTES;
        this.chunks = batched ? Math.max(1, Math.ceilDiv((int) size, CHUNK_BYTES)) : 0;
        this.cvs = borrowWords(this.inputs.length * chunks * CV_WORDS);
    }

    private static int[] borrowWords(int count) {
        int[] pooled = POOL.poll();
        return pooled != null && pooled.length >= count ? pooled : new int[count];
    }

    /** Hashes the full chunks before {@code offset}, which must be final in all inputs. */
    public void advance(long offset) {
        // Skip the last chunk, which may be short or the root.
        int upTo = (int) Math.min(chunks - 1, offset / CHUNK_BYTES);
        if (upTo > done) {
            hasher.chunks(
                    inputs,
                    (long) done * CHUNK_BYTES,
                    upTo - done,
                    key,
                    done,
                    0,
                    cvs,
                    done * CV_WORDS,
                    chunks * CV_WORDS);
            done = upTo;
        }
    }

    /** Returns the digest of each input. Call once, after all bytes are final. */
    public List<Bytes> digests() {
        List<Bytes> digests = finish();
        if (cvs.length <= POOLED_WORDS_MAX) {
            var _ = POOL.offer(cvs);
        }
        return digests;
    }

    private List<Bytes> finish() {
        if (inputs.length == 0) {
            return List.of();
        }
        if (chunks == 0) {
            return Arrays.stream(inputs).map(Blake3::hash).toList();
        }
        advance(size);
        int last = chunks - 1;
        hasher.partialChunks(
                inputs,
                (long) last * CHUNK_BYTES,
                (int) size - last * CHUNK_BYTES,
                key,
                last,
                0,
                last == 0 ? Compression.ROOT : 0,
                cvs,
                last * CV_WORDS,
                chunks * CV_WORDS);
        for (int width = chunks; width > 1; width = (width + 1) / 2) {
            reduce(width);
        }
        return IntStream.range(0, inputs.length)
                .mapToObj(i -> digest(i * chunks * CV_WORDS))
                .toList();
    }

    /** Reduces one tree level of every input in place. An unpaired node moves up unchanged. */
    private void reduce(int width) {
        int half = width / 2;
        int stride = chunks * CV_WORDS;
        int root = width == 2 ? Compression.ROOT : 0;
        hasher.parents(cvs, 0, half, inputs.length, stride, key, root);
        for (int row = 0; width % 2 == 1 && row < inputs.length; row++) {
            int at = row * stride;
            System.arraycopy(cvs, at + (width - 1) * CV_WORDS, cvs, at + half * CV_WORDS, CV_WORDS);
        }
    }

    private Bytes digest(int at) {
        ByteBuffer digest = ByteBuffer.allocate(Blake3.DIGEST_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        digest.asIntBuffer().put(cvs, at, CV_WORDS);
        return Bytes.copyOf(digest.array());
    }
}
