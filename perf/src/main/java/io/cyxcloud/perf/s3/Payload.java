package io.cyxcloud.perf.s3;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * Generates object bodies. All share one buffer of random bytes, so a body is free to create. A
 * unique prefix makes each object distinct and exposes swapped ones. Immutable and thread-safe; the
 * buffer is off-heap.
 */
public final class Payload {
    /** Long enough that no two objects or runs share a prefix. */
    static final int PREFIX_BYTES = 32;

    /** Bodies are held in one buffer. Larger objects need a multipart benchmark. */
    public static final long SIZE_BYTES_MAX = 512 << 20;

    private final ByteBuffer shared;
    private final long seed;

    public Payload(int sizeBytes, long seed) {
        this.seed = seed;
        this.shared = ByteBuffer.allocateDirect(sizeBytes);
        SplittableRandom random = new SplittableRandom(seed);
        while (shared.remaining() >= Long.BYTES) {
            shared.putLong(random.nextLong());
        }
        while (shared.hasRemaining()) {
            shared.put((byte) random.nextInt());
        }
        shared.flip();
    }

    public int sizeBytes() {
        return shared.limit();
    }

    /**
     * Returns an object's unique prefix: {@link #PREFIX_BYTES} bytes, or fewer for a smaller
     * object.
     */
    public ByteBuffer prefixOf(long objectIndex) {
        SplittableRandom random = new SplittableRandom(seed ^ (objectIndex * 0x9E3779B97F4A7C15L));
        byte[] prefix = new byte[PREFIX_BYTES];
        random.nextBytes(prefix);
        return ByteBuffer.wrap(prefix, 0, Math.min(PREFIX_BYTES, sizeBytes()));
    }

    /** Returns an independent view of the bytes after the prefix. */
    public ByteBuffer rest() {
        return shared.duplicate().position(Math.min(PREFIX_BYTES, sizeBytes()));
    }

    /** Returns the CRC32C of the entire body. */
    public int crc32c(long objectIndex) {
        CRC32C crc = new CRC32C();
        crc.update(prefixOf(objectIndex));
        crc.update(rest());
        return (int) crc.getValue();
    }

    /** Returns the SHA-256 of the entire body, in hex. */
    public String sha256(long objectIndex) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(prefixOf(objectIndex));
            digest.update(rest());
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is unavailable", e);
        }
    }
}
