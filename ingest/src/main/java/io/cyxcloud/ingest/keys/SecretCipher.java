package io.cyxcloud.ingest.keys;

import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.ingest.crypto.EncryptedSegment;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.error.IngestException;
import java.nio.charset.StandardCharsets;

/**
 * Encrypts and decrypts the secrets of access keys, each as one segment with its own data key. The
 * associated data is {@code cyx-secret} plus the access key, so a secret moved to another access
 * key cannot be decrypted. Thread-safe.
 */
public final class SecretCipher {
    private static final String ASSOCIATED_DATA_PREFIX = "cyx-secret ";

    private final KeyProvider keys;

    public SecretCipher(KeyProvider keys) {
        this.keys = keys;
    }

    /**
     * Encrypts a secret with a new data key.
     *
     * @throws IngestException {@code KEY}
     */
    public EncryptedSecret encrypt(String accessKey, String secret) {
        byte[] plain = secret.getBytes(StandardCharsets.UTF_8);
        EncryptedSegment segment = EncryptedSegment.encrypt(keys, associatedData(accessKey), plain);
        return new EncryptedSecret(segment.key(), segment.ciphertext());
    }

    /**
     * Decrypts the output of {@link #encrypt} for this access key.
     *
     * @throws IngestException {@code KEY} or {@code CORRUPT}
     */
    public String decrypt(String accessKey, EncryptedSecret secret) {
        byte[] plain =
                new EncryptedSegment(secret.key(), secret.ciphertext())
                        .decrypt(keys, associatedData(accessKey));
        if (plain == null) {
            throw new IngestException(
                    IngestException.Kind.CORRUPT,
                    "the secret of access key "
                            + accessKey
                            + " does not match its authentication tag");
        }
        return new String(plain, StandardCharsets.UTF_8);
    }

    private static byte[] associatedData(String accessKey) {
        return (ASSOCIATED_DATA_PREFIX + accessKey).getBytes(StandardCharsets.UTF_8);
    }
}
