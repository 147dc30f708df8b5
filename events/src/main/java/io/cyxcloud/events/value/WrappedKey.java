package io.cyxcloud.events.value;

/**
 * A stream's data key, wrapped by a key-encryption key, and the nonce prefix of its segments.
 *
 * @param kekId id of the key-encryption key
 * @param wrapped the data key encrypted with AES-256-GCM: a 12-byte nonce, 32 bytes and a 16-byte
 *     tag
 * @param noncePrefix 8 random bytes; a segment's nonce is this prefix followed by a 32-bit counter.
 *     It identifies the data key, because it is the only component that rewrapping keeps
 */
public record WrappedKey(String kekId, Bytes wrapped, Bytes noncePrefix) {
    public static final int NONCE_PREFIX_BYTES = 8;

    public WrappedKey {
        if (noncePrefix.size() != NONCE_PREFIX_BYTES) {
            throw new IllegalArgumentException(
                    "nonce prefix of " + noncePrefix.size() + " bytes: expected 8");
        }
    }
}
