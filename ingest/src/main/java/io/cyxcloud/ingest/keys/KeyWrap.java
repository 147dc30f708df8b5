package io.cyxcloud.ingest.keys;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.SegmentCipher;
import io.cyxcloud.ingest.error.IngestException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Wraps and unwraps data keys with AES-256-GCM. The associated data is the key-encryption key's id,
 * followed by a zero byte and the context if there is one.
 *
 * <pre>
 * | 12-byte random nonce | 32-byte key | 16-byte tag |
 * </pre>
 */
final class KeyWrap {
    private static final int NONCE_BYTES = 12;
    private static final int WRAPPED_BYTES =
            NONCE_BYTES + DataKey.KEY_BYTES + SegmentCipher.TAG_BYTES;
    private static final SecureRandom RANDOM = new SecureRandom();

    private KeyWrap() {}

    /** Generates the nonce prefix for a new data key. */
    static Bytes randomNoncePrefix() {
        byte[] prefix = new byte[WrappedKey.NONCE_PREFIX_BYTES];
        RANDOM.nextBytes(prefix);
        return Bytes.copyOf(prefix);
    }

    static WrappedKey wrap(SecretKey kek, String kekId, String context, Bytes prefix, DataKey key) {
        byte[] wrapped = new byte[WRAPPED_BYTES];
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        System.arraycopy(nonce, 0, wrapped, 0, NONCE_BYTES);
        byte[] content = key.getEncoded();
        try {
            cipher(Cipher.ENCRYPT_MODE, kek, nonce, kekId, context)
                    .doFinal(content, 0, content.length, wrapped, NONCE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IngestException(IngestException.Kind.KEY, "a data key cannot be wrapped", e);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
        return new WrappedKey(kekId, Bytes.copyOf(wrapped), prefix);
    }

    /** Unwraps a data key, which the caller must close. */
    static DataKey unwrap(SecretKey kek, String context, WrappedKey wrapped) {
        byte[] all = wrapped.wrapped().toArray();
        if (all.length != WRAPPED_BYTES) {
            throw new IngestException(
                    IngestException.Kind.KEY,
                    "invalid wrapped key length: " + all.length + " bytes");
        }
        byte[] nonce = Arrays.copyOf(all, NONCE_BYTES);
        try {
            return DataKey.owning(
                    cipher(Cipher.DECRYPT_MODE, kek, nonce, wrapped.kekId(), context)
                            .doFinal(all, NONCE_BYTES, all.length - NONCE_BYTES));
        } catch (GeneralSecurityException e) {
            throw new IngestException(
                    IngestException.Kind.KEY,
                    "the wrapped key is damaged or its encryption context does not match",
                    e);
        }
    }

    private static Cipher cipher(
            int mode, SecretKey kek, byte[] nonce, String kekId, String context)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, kek, new GCMParameterSpec(SegmentCipher.TAG_BYTES * 8, nonce));
        cipher.updateAAD(
                (context.isEmpty() ? kekId : kekId + '\0' + context)
                        .getBytes(StandardCharsets.UTF_8));
        return cipher;
    }
}
