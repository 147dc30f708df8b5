package io.cyxcloud.ingest.pack;

import static io.cyxcloud.ingest.core.ChunkPlan.SEGMENT_BYTES;
import static io.cyxcloud.ingest.crypto.SegmentCipher.TAG_BYTES;

import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.core.ChunkGeometry;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.SegmentCipher;
import io.cyxcloud.ingest.read.ChunkPieces;
import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Encrypts or decrypts one small body in segments of 64 KiB. The associated data names no location,
 * so the ciphertext moves from the log into a pack, and between packs, without its key. The body's
 * own data key ties the ciphertext to its version. Not thread-safe.
 */
public final class EntryCipher {

    private final SegmentCipher cipher;
    private final int lengthBytes;

    /** Segments are processed in place in an array, on which the JDK's AES-GCM is fastest. */
    private final byte[] segment;

    EntryCipher(DataKey key, WrappedKey wrapped, int lengthBytes) {
        this.cipher = new SegmentCipher(key, wrapped.noncePrefix(), associatedData());
        this.lengthBytes = lengthBytes;
        this.segment = new byte[Math.min(lengthBytes, SEGMENT_BYTES) + TAG_BYTES];
    }

    /** Returns the associated data of inline and packed bodies. */
    public static byte[] associatedData() {
        return "cyx-inline".getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the ciphertext length of a body that is not empty. */
    static int encryptedBytes(int lengthBytes) {
        return lengthBytes + Math.ceilDiv(lengthBytes, SEGMENT_BYTES) * TAG_BYTES;
    }

    /** Returns the ciphertext length of the segments that hold a plaintext range. */
    int encryptedBytes(int from, int to) {
        return new ChunkGeometry(lengthBytes).encryptedTo(to) - ChunkGeometry.encryptedFrom(from);
    }

    /**
     * Reads the body to its end and appends the ciphertext.
     *
     * @throws IOException an {@code EOFException} if the body is too short, a {@code
     *     ProtocolException} if it is too long
     */
    void encrypt(BodySource body, ByteBuf out) throws IOException {
        for (int start = 0; start < lengthBytes; start += SEGMENT_BYTES) {
            int size = Math.min(SEGMENT_BYTES, lengthBytes - start);
            ByteBuffer plain = ByteBuffer.wrap(segment, 0, size);
            while (plain.hasRemaining()) {
                if (body.read(plain) < 0) {
                    throw new EOFException(
                            "the body ended after %d of %d bytes"
                                    .formatted(start + plain.position(), lengthBytes));
                }
            }
            boolean last = start + size == lengthBytes;
            cipher.encrypt(start / SEGMENT_BYTES, last, plain.flip(), ByteBuffer.wrap(segment));
            out.writeBytes(segment, 0, size + TAG_BYTES);
        }
        if (body.read(ByteBuffer.wrap(segment)) >= 0) {
            throw new ProtocolException(
                    "the body is longer than its declared " + lengthBytes + " bytes");
        }
    }

    /**
     * Appends plaintext bytes {@code from} to {@code to} (exclusive).
     *
     * @param pieces the segments that hold the range
     * @return false if a tag does not match; the output must not be used then
     */
    boolean decrypt(ChunkPieces pieces, int from, int to, ByteBuf out) {
        int at = 0;
        for (int start = from - from % SEGMENT_BYTES; start < to; start += SEGMENT_BYTES) {
            int size = Math.min(SEGMENT_BYTES, lengthBytes - start);
            pieces.copy(at, segment, size + TAG_BYTES);
            at += size + TAG_BYTES;
            if (!cipher.decrypt(
                    start / SEGMENT_BYTES,
                    start + size == lengthBytes,
                    ByteBuffer.wrap(segment, 0, size + TAG_BYTES),
                    ByteBuffer.wrap(segment))) {
                return false;
            }
            int skipped = Math.max(from - start, 0);
            out.writeBytes(segment, skipped, Math.min(to - start, size) - skipped);
        }
        return true;
    }
}
