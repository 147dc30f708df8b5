package io.cyxcloud.ingest.crypto;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A single segment encrypted with its own data key. Its associated data identifies its purpose, so
 * it cannot be decrypted in another context.
 *
 * @param key the wrapped data key
 * @param ciphertext the ciphertext followed by a 16-byte tag
 */
public record EncryptedSegment(WrappedKey key, Bytes ciphertext) {
    /**
     * Encrypts at most one segment of bytes with a new data key.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code KEY}
     */
    public static EncryptedSegment encrypt(KeyProvider keys, byte[] associatedData, byte[] plain) {
        try (DataKey key = DataKey.generate()) {
            WrappedKey wrapped = keys.wrap(key);
            ByteBuffer ciphertext = ByteBuffer.allocate(plain.length + SegmentCipher.TAG_BYTES);
            new SegmentCipher(key, wrapped.noncePrefix(), associatedData)
                    .encrypt(0, true, ByteBuffer.wrap(plain), ciphertext);
            return new EncryptedSegment(wrapped, Bytes.copyOf(ciphertext.array()));
        }
    }

    /**
     * Returns the plaintext, or null if the authentication tag does not match.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code KEY}
     */
    public byte @Nullable [] decrypt(KeyProvider keys, byte[] associatedData) {
        ByteBuffer plain =
                ByteBuffer.allocate(Math.max(0, ciphertext.size() - SegmentCipher.TAG_BYTES));
        try (DataKey dataKey = keys.unwrap(key)) {
            boolean authentic =
                    new SegmentCipher(dataKey, key.noncePrefix(), associatedData)
                            .decrypt(0, true, ciphertext.toBuffer(), plain);
            return authentic ? plain.array() : null;
        }
    }
}
