package io.cyxcloud.events.object;

import io.cyxcloud.events.value.Bytes;

/**
 * Identifies the key that wraps a version's data keys, if the writer did not use the cluster's
 * default key.
 */
public sealed interface Encryption {
    /**
     * SSE-C: data keys are wrapped by a customer-provided key, which is never stored.
     *
     * @param salt 16 random bytes
     * @param keyCheck 16 bytes of HKDF-SHA256 over the key and the salt, used to detect a wrong key
     */
    record CustomerKeyEncryption(Bytes salt, Bytes keyCheck) implements Encryption {}

    /**
     * SSE-KMS: data keys are wrapped by a named key of the key provider.
     *
     * @param name key name
     * @param context encryption context in Base64, as sent by the client; empty for none
     * @param bucketKey whether an S3 bucket key was requested; only echoed to clients
     */
    record KmsEncryption(String name, String context, boolean bucketKey) implements Encryption {}
}
