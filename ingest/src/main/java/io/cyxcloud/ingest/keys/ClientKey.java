package io.cyxcloud.ingest.keys;

import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.error.IngestException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A key that the client sends with each request and that is never stored. Each data key is wrapped
 * with its own key, derived from the client's key by HKDF-SHA256 (RFC 5869) with the nonce prefix
 * as salt. One client key can therefore wrap any number of data keys. Thread-safe.
 */
public final class ClientKey implements KeyProvider {
    public static final int KEY_BYTES = 32;

    /** Stored in place of a key-encryption key id. */
    private static final String ID = "client";

    private static final String WRAP_PURPOSE = "cyx-client wrap";
    private static final String CHECK_PURPOSE = "cyx-client check";
    private static final int SALT_BYTES = 16;
    private static final int CHECK_BYTES = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final SecretKey key;

    /**
     * Copies the key.
     *
     * @param key exactly {@link #KEY_BYTES} bytes
     */
    public ClientKey(byte[] key) {
        if (key.length != KEY_BYTES) {
            throw new IllegalArgumentException("invalid key length: " + key.length + " bytes");
        }
        this.key = new SecretKeySpec(key, "AES");
    }

    /** Returns a salted fingerprint that is stored to detect a wrong key later. */
    public Encryption.CustomerKeyEncryption fingerprint() {
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return new Encryption.CustomerKeyEncryption(
                Bytes.copyOf(salt), Bytes.copyOf(derive(salt, CHECK_PURPOSE, CHECK_BYTES)));
    }

    /** Returns whether the fingerprint was derived from this key. */
    public boolean matches(Encryption.CustomerKeyEncryption fingerprint) {
        return MessageDigest.isEqual(
                derive(fingerprint.salt().toArray(), CHECK_PURPOSE, CHECK_BYTES),
                fingerprint.keyCheck().toArray());
    }

    @Override
    public WrappedKey wrap(DataKey dataKey) {
        Bytes prefix = KeyWrap.randomNoncePrefix();
        return KeyWrap.wrap(wrappingKey(prefix), ID, "", prefix, dataKey);
    }

    /** The wrapping key depends on the nonce prefix, and a client key has no versions. */
    @Override
    public WrappedKey rewrap(WrappedKey old) {
        return old;
    }

    @Override
    public DataKey unwrap(WrappedKey wrapped) {
        if (!wrapped.kekId().equals(ID)) {
            throw new IngestException(
                    IngestException.Kind.KEY,
                    "the data key is wrapped with " + wrapped.kekId() + ", not with a client key");
        }
        return KeyWrap.unwrap(wrappingKey(wrapped.noncePrefix()), "", wrapped);
    }

    private SecretKey wrappingKey(Bytes prefix) {
        byte[] derived = derive(prefix.toArray(), WRAP_PURPOSE, DataKey.KEY_BYTES);
        try {
            return new SecretKeySpec(derived, "AES");
        } finally {
            Arrays.fill(derived, (byte) 0);
        }
    }

    private byte[] derive(byte[] salt, String purpose, int bytes) {
        try {
            return KDF.getInstance("HKDF-SHA256")
                    .deriveData(
                            HKDFParameterSpec.ofExtract()
                                    .addIKM(key)
                                    .addSalt(salt)
                                    .thenExpand(
                                            purpose.getBytes(StandardCharsets.US_ASCII), bytes));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support HKDF-SHA256", e);
        }
    }

    @Override
    public String toString() {
        return "ClientKey";
    }
}
