package io.cyxcloud.perf.s3;

import io.cyxcloud.events.checksum.MessageDigests;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates object bodies. All share one block of random bytes, so a body is free to create. A body
 * is a unique prefix followed by the block, rotated by an offset that depends on the object and
 * repeated if necessary. Swapped objects and ranges are therefore detected. Immutable and
 * thread-safe; the block is off-heap.
 */
public final class Payload {
    /** Long enough that no two objects or runs share a prefix. */
    static final int PREFIX_BYTES = 32;

    /** Larger objects need a multipart benchmark. */
    public static final long SIZE_BYTES_MAX = 1 << 30;

    /** Odd, so that a server that swaps stripes or chunks does not return equal bytes. */
    static final int BLOCK_BYTES_MAX = (16 << 20) + 4_099;

    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private final ByteBuffer block;
    private final int sizeBytes;
    private final long seed;

    public Payload(int sizeBytes, long seed) {
        this.seed = seed;
        this.sizeBytes = sizeBytes;
        this.block = ByteBuffer.allocateDirect(Math.min(sizeBytes, BLOCK_BYTES_MAX));
        SplittableRandom random = new SplittableRandom(seed);
        while (block.remaining() >= Long.BYTES) {
            block.putLong(random.nextLong());
        }
        while (block.hasRemaining()) {
            block.put((byte) random.nextInt());
        }
        block.flip();
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /** Returns an independent view of one or more bytes of a body, starting at the offset. */
    ByteBuffer pieceAt(long objectIndex, int offset) {
        if (offset < PREFIX_BYTES) {
            byte[] prefix = new byte[Math.min(PREFIX_BYTES, sizeBytes)];
            new SplittableRandom(seed ^ (objectIndex * SPREAD)).nextBytes(prefix);
            return ByteBuffer.wrap(prefix).position(offset);
        }
        int start = Math.floorMod(((objectIndex * SPREAD) >>> 2) + offset, block.limit());
        return block.slice(start, Math.min(block.limit() - start, sizeBytes - offset));
    }

    /** Returns independent views that make up a body, in order. */
    ByteBuffer[] body(long objectIndex) {
        List<ByteBuffer> pieces = new ArrayList<>();
        for (int offset = 0; offset < sizeBytes; offset += pieces.getLast().remaining()) {
            pieces.add(pieceAt(objectIndex, offset));
        }
        return pieces.toArray(new ByteBuffer[0]);
    }

    /** Returns the SHA-256 of the entire body, in hex. */
    public String sha256(long objectIndex) {
        MessageDigest digest = MessageDigests.sha256();
        for (ByteBuffer piece : body(objectIndex)) {
            digest.update(piece);
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
