package io.cyxcloud.ingest.seal;

import io.cyxcloud.events.identity.SealedSecret;
import io.cyxcloud.ingest.IngestException;
import java.nio.charset.StandardCharsets;

/**
 * Encrypts and decrypts the secrets of access keys, each as one segment with its own data key. The associated data is {@code cyx-secret} plus the access key, so a secret moved to another access key cannot be decrypted. Thread-safe.
 */
public final class SecretSealer {
    private static final String ASSOCIATED = "cyx-secret ";

    private final KeyProvider keys;

    public SecretSealer(KeyProvider keys) {
        this.keys = keys;
    }

    /**
 * Encrypts a secret with a new data key.
 * @throws IngestException {@code KEY}
 */
    public SealedSecret seal(String accessKey, String secret) {
        byte[] plain = secret.getBytes(StandardCharsets.UTF_8);
        LoneSegment sealed = LoneSegment.seal(keys, associated(accessKey), plain);
        return new SealedSecret(sealed.key(), sealed.sealed());
    }

    /**
 * Decrypts the output of {@link #seal} for this access key.
 * @throws IngestException {@code KEY} or {@code CORRUPT}
 */
    public String open(String accessKey, SealedSecret secret) {
        byte[] plain =
                new LoneSegment(secret.key(), secret.sealed()).open(keys, associated(accessKey));
        if (plain == null) {
            throw new IngestException(
                    IngestException.Kind.CORRUPT,
                    "the secret of access key " + accessKey + " does not match its authentication tag");
        }
        return new String(plain, StandardCharsets.UTF_8);
    }

    private static byte[] associated(String accessKey) {
        return (ASSOCIATED + accessKey).getBytes(StandardCharsets.UTF_8);
    }
}
