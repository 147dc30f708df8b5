package io.cyxcloud.events.identity;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;

/**
 * The secret of an access key as stored in the log, encrypted with AES-256-GCM under its own data
 * key.
 *
 * @param key the wrapped data key
 * @param ciphertext the encrypted secret and a 16-byte tag; the associated data identifies the
 *     access key
 */
public record EncryptedSecret(WrappedKey key, Bytes ciphertext) {
    /** Returns the secret with its data key wrapped anew, or unchanged if that is another key. */
    public EncryptedSecret rewrapped(WrappedKey dataKey) {
        return key.noncePrefix().equals(dataKey.noncePrefix())
                ? new EncryptedSecret(dataKey, ciphertext)
                : this;
    }
}
