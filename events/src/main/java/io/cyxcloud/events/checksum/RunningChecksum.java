package io.cyxcloud.events.checksum;

import com.dynatrace.hash4j.hashing.HashSink;
import com.dynatrace.hash4j.hashing.HashStream128;
import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * A running S3 checksum. Numeric results are big-endian, and the xxHash variants use seed 0. Not
 * thread-safe.
 */
public final class RunningChecksum {
    /** xxHash reads arrays, so a buffer is copied in pieces that stay in the L1 cache. */
    private static final int COPY_BYTES = 8 << 10;

    private final Consumer<ByteBuffer> update;
    private final Supplier<byte[]> value;

    private RunningChecksum(Consumer<ByteBuffer> update, Supplier<byte[]> value) {
        this.update = update;
        this.value = value;
    }

    /**
     * Starts a checksum by its S3 name. CRC64NVME has a kernel of its own; see {@link #of64Bits}.
     *
     * @throws IllegalArgumentException for CRC64NVME or an unknown name
     */
    public static RunningChecksum start(String algorithm) {
        return switch (algorithm) {
            case "CRC32" -> ofCrc(new CRC32());
            case "CRC32C" -> ofCrc(new CRC32C());
            case "MD5" -> ofDigest("MD5");
            case "SHA1" -> ofDigest("SHA-1");
            case "SHA256" -> ofDigest("SHA-256");
            case "SHA512" -> ofDigest("SHA-512");
            case "XXHASH64" -> ofXxHash(Hashing.xxh64().hashStream());
            case "XXHASH3" -> ofXxHash(Hashing.xxh3_64().hashStream());
            case "XXHASH128" -> ofXxHash128(Hashing.xxh3_128().hashStream());
            default -> throw new IllegalArgumentException("unknown algorithm " + algorithm);
        };
    }

    /** Wraps a computation whose result is a 64-bit number. */
    public static RunningChecksum of64Bits(Consumer<ByteBuffer> update, LongSupplier value) {
        return new RunningChecksum(
                update, () -> ByteBuffer.allocate(Long.BYTES).putLong(value.getAsLong()).array());
    }

    /** Adds the buffer's remaining bytes without changing its position. */
    public void update(ByteBuffer data) {
        update.accept(data.duplicate());
    }

    /** Returns the checksum in Base64. May be called only once. */
    public String base64() {
        return Base64.getEncoder().encodeToString(value.get());
    }

    private static RunningChecksum ofCrc(Checksum crc) {
        return new RunningChecksum(
                crc::update,
                () -> ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
    }

    private static RunningChecksum ofDigest(String name) {
        MessageDigest digest = MessageDigests.of(name);
        return new RunningChecksum(digest::update, digest::digest);
    }

    private static RunningChecksum ofXxHash(HashStream64 stream) {
        return of64Bits(into(stream), stream::getAsLong);
    }

    private static RunningChecksum ofXxHash128(HashStream128 stream) {
        return new RunningChecksum(
                into(stream),
                () -> {
                    HashValue128 hash = stream.get();
                    return ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(hash.getMostSignificantBits())
                            .putLong(hash.getLeastSignificantBits())
                            .array();
                });
    }

    private static Consumer<ByteBuffer> into(HashSink sink) {
        byte[] piece = new byte[COPY_BYTES];
        return data -> {
            while (data.hasRemaining()) {
                int count = Math.min(data.remaining(), piece.length);
                data.get(piece, 0, count);
                sink.putBytes(piece, 0, count);
            }
        };
    }
}
