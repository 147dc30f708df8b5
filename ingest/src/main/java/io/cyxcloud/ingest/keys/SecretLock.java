package io.cyxcloud.ingest.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.events.checksum.MessageDigests;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;

/**
 * Encrypts texts under a cluster secret, as a passphrase locks a key file ({@link KeyLock}). The
 * salt is the cluster's id, so the key is derived once and fits no other cluster. Thread-safe.
 */
public final class SecretLock {
    /** Part of the format. Below a passphrase's cost, because the secret is long. */
    private static final String COST = "m=19456,t=2,p=1";

    private static final int NONCE_BYTES = 12;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final SecretKey key;

    /** Derives the key, which takes about 0.1 s. */
    public SecretLock(String secret, UUID cluster) {
        try {
            key =
                    KeyLock.parse(COST, cluster.toString().replace("-", ""))
                            .derive(secret.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a public name for the secret, which is the same on all machines of the cluster. */
    public String id() {
        return HexFormat.of().formatHex(MessageDigests.sha256().digest(key.getEncoded()), 0, 8);
    }

    /** Returns a key for another purpose, in hex. It reveals nothing about this one. */
    public String derive(String purpose) {
        return hmac(HexFormat.of().formatHex(key.getEncoded()), purpose);
    }

    /** Returns the HMAC-SHA-256 of a text. The key and the result are in hex. */
    public static String hmac(String key, String text) {
        HexFormat hex = HexFormat.of();
        return hex.formatHex(MessageDigests.hmacSha256(hex.parseHex(key), text.getBytes(UTF_8)));
    }

    /** Returns a random nonce, the ciphertext and its tag, in Base64. */
    public String encrypt(String text, String associated) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            byte[] encrypted =
                    KeyLock.crypt(
                            Cipher.ENCRYPT_MODE,
                            text.getBytes(UTF_8),
                            key,
                            nonce,
                            associated.getBytes(UTF_8));
            return Base64.getEncoder().encodeToString(nonce)
                    + Base64.getEncoder().encodeToString(encrypted);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the text; empty if the secret is another one, or an argument was altered. */
    public Optional<String> decrypt(String encrypted, String associated) {
        try {
            byte[] all = Base64.getDecoder().decode(encrypted);
            byte[] text =
                    KeyLock.crypt(
                            Cipher.DECRYPT_MODE,
                            Arrays.copyOfRange(all, NONCE_BYTES, all.length),
                            key,
                            Arrays.copyOf(all, NONCE_BYTES),
                            associated.getBytes(UTF_8));
            return Optional.of(new String(text, UTF_8));
        } catch (AEADBadTagException | IllegalArgumentException _) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
