package io.cyxcloud.events.object;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;

/**
 * A {@link StreamLabel} or {@link PackIndex} as stored in chunks, encrypted with AES-256-GCM under
 * its own data key.
 *
 * @param key the label's data key, always wrapped by the cluster's default key
 * @param ciphertext the encrypted label and a 16-byte tag; the associated data identifies the
 *     stream
 */
public record EncryptedLabel(WrappedKey key, Bytes ciphertext) {}
