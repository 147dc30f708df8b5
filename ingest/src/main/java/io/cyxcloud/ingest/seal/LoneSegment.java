package io.cyxcloud.ingest.seal;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A single segment encrypted with its own data key. Its associated data identifies its purpose, so it cannot be decrypted in another context.
 * @param key the wrapped data key
 * @param sealed the ciphertext followed by a 16-byte tag
 */
public record LoneSegment(WrappedKey key, Bytes sealed) {
    /**
 * Encrypts at most one segment of bytes with a new data key.
 * @throws io.cyxcloud.ingest.IngestException {@code KEY}
 */
    public static LoneSegment seal(KeyProvider keys, byte[] associated, byte[] plain) {
        try (DataKey key = DataKey.fresh()) {
            WrappedKey wrapped = keys.wrap(key);
            ByteBuffer sealed = ByteBuffer.allocate(plain.length + SegmentCipher.TAG_BYTES);
            new SegmentCipher(key, wrapped.noncePrefix(), associated)
                    .seal(0, true, ByteBuffer.wrap(plain), sealed);
            return new LoneSegment(wrapped, Bytes.copyOf(sealed.array()));
        }
    }

    /**
 * Returns the plaintext, or null if the authentication tag does not match.
 * @throws io.cyxcloud.ingest.IngestException {@code KEY}
 */
    public byte @Nullable [] open(KeyProvider keys, byte[] associated) {
        ByteBuffer plain =
                ByteBuffer.allocate(Math.max(0, sealed.size() - SegmentCipher.TAG_BYTES));
        try (DataKey dataKey = keys.unwrap(key)) {
            boolean opened =
                    new SegmentCipher(dataKey, key.noncePrefix(), associated)
                            .open(0, true, sealed.toBuffer(), plain);
            return opened ? plain.array() : null;
        }
    }
}
