package io.cyxcloud.shardstore.hash;

import io.cyxcloud.events.value.Bytes;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Computes the unkeyed BLAKE3 of heap or direct memory. {@link MultiBlake3} describes the
 * algorithm. Instances are not thread-safe. The static methods are.
 */
public final class Blake3 {
    /** The digest length. */
    public static final int DIGEST_BYTES = 32;

    private final MultiBlake3 tree = new MultiBlake3(1);

    /** Hashes the remaining bytes without changing the buffer's position. */
    public static Bytes hash(ByteBuffer data) {
        return hash(MemorySegment.ofBuffer(data));
    }

    public static Bytes hash(byte[] data) {
        return hash(MemorySegment.ofArray(data));
    }

    public static Bytes hash(MemorySegment data) {
        return MultiBlake3.hash(new MemorySegment[] {data}).getFirst();
    }

    /**
     * Hashes equally sized inputs, such as the shards of a stripe. Small inputs are hashed in
     * parallel SIMD lanes, which is many times faster than hashing them sequentially.
     *
     * @throws IllegalArgumentException if the sizes differ, or there are more than {@link
     *     MultiBlake3#INPUTS_MAX} inputs
     */
    public static List<Bytes> hashAll(List<MemorySegment> inputs) {
        return inputs.isEmpty()
                ? List.of()
                : MultiBlake3.hash(inputs.toArray(new MemorySegment[0]));
    }

    /** Adds the remaining bytes to the hash and advances the position to the limit. */
    public void update(ByteBuffer data) {
        update(MemorySegment.ofBuffer(data));
        data.position(data.limit());
    }

    /** Adds the entire segment to the hash. */
    public void update(MemorySegment data) {
        tree.update(new MemorySegment[] {data});
    }

    /** Returns the digest of the input so far. Further updates are allowed. */
    public Bytes digest() {
        return tree.digests().getFirst();
    }
}
