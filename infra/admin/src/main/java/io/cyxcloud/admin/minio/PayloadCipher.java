package io.cyxcloud.admin.minio;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.admin.api.AdminException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/**
 * Encrypts the bodies of MinIO's admin protocol under the caller's secret. Thread-safe.
 *
 * <p>A message is a salt (32 bytes), a suite (1), a nonce (8), and fragments of up to 16 KiB, each
 * with a tag. A fragment's nonce ends in its number, from 1. Its associated data is a byte that
 * marks the last fragment, and the tag of an empty fragment 0.
 */
final class PayloadCipher {
    static final byte ARGON2_AES = 0;
    static final byte ARGON2_CHACHA = 1;
    static final byte PBKDF2_AES = 2;
    private static final int SALT_BYTES = 32;
    private static final int NONCE_BYTES = 8;
    private static final int HEADER_BYTES = SALT_BYTES + 1 + NONCE_BYTES;
    private static final int KEY_BYTES = 32;
    private static final int TAG_BYTES = 16;
    private static final int FRAGMENT_BYTES = 16 << 10;
    private static final int PBKDF2_ROUNDS = 8_192;
    private static final int ARGON2_KIB = 64 << 10;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The smallest heap has room for one derivation. */
    private static final Semaphore ARGON2_MEMORY = new Semaphore(1, true);

    private final byte[] salt;
    private final byte suite;
    private final byte[] key;

    private PayloadCipher(String secret, byte[] salt, byte suite) throws InterruptedException {
        this.salt = salt;
        this.suite = suite;
        this.key = suite == PBKDF2_AES ? pbkdf2(secret, salt) : argon2(secret, salt);
    }

    /** Derives a key with a new salt. Blocks. */
    static PayloadCipher create(String secret, byte suite) throws InterruptedException {
        return new PayloadCipher(secret, random(SALT_BYTES), suite);
    }

    /** Derives the key of a message. Blocks. Throws {@link AdminException} if it is malformed. */
    static PayloadCipher of(String secret, byte[] message) throws InterruptedException {
        if (message.length < HEADER_BYTES + TAG_BYTES
                || Byte.toUnsignedInt(message[SALT_BYTES]) > PBKDF2_AES) {
            throw undecryptable();
        }
        return new PayloadCipher(secret, Arrays.copyOf(message, SALT_BYTES), message[SALT_BYTES]);
    }

    byte[] encrypt(byte[] plain) {
        byte[] nonce = random(NONCE_BYTES);
        try {
            byte[] sealed = transform(Cipher.ENCRYPT_MODE, nonce, plain, 0, FRAGMENT_BYTES);
            return ByteBuffer.allocate(HEADER_BYTES + sealed.length)
                    .put(salt)
                    .put(suite)
                    .put(nonce)
                    .put(sealed)
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Throws {@link AdminException} if the message was changed, or has another key. */
    byte[] decrypt(byte[] message) {
        byte[] nonce = Arrays.copyOfRange(message, SALT_BYTES + 1, HEADER_BYTES);
        try {
            return transform(
                    Cipher.DECRYPT_MODE, nonce, message, HEADER_BYTES, FRAGMENT_BYTES + TAG_BYTES);
        } catch (GeneralSecurityException e) {
            throw undecryptable();
        }
    }

    private byte[] transform(int mode, byte[] nonce, byte[] input, int from, int stepBytes)
            throws GeneralSecurityException {
        byte[] firstTag = cipher(Cipher.ENCRYPT_MODE, nonce, 0).doFinal();
        var out = new ByteArrayOutputStream();
        for (int number = 1, at = from;
                number == 1 || at < input.length;
                number++, at += stepBytes) {
            int restBytes = input.length - at;
            Cipher cipher = cipher(mode, nonce, number);
            cipher.updateAAD(new byte[] {(byte) (restBytes <= stepBytes ? 0x80 : 0)});
            cipher.updateAAD(firstTag);
            out.writeBytes(cipher.doFinal(input, at, Math.min(restBytes, stepBytes)));
        }
        return out.toByteArray();
    }

    private Cipher cipher(int mode, byte[] nonce, int number) throws GeneralSecurityException {
        byte[] iv =
                ByteBuffer.allocate(NONCE_BYTES + Integer.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .put(nonce)
                        .putInt(number)
                        .array();
        boolean chacha = suite == ARGON2_CHACHA;
        Cipher cipher = Cipher.getInstance(chacha ? "ChaCha20-Poly1305" : "AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(key, chacha ? "ChaCha20" : "AES"),
                chacha ? new IvParameterSpec(iv) : new GCMParameterSpec(8 * TAG_BYTES, iv));
        return cipher;
    }

    private static byte[] argon2(String secret, byte[] salt) throws InterruptedException {
        ARGON2_MEMORY.acquire();
        try {
            var generator = new Argon2BytesGenerator();
            generator.init(
                    new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
                            .withSalt(salt)
                            .withIterations(1)
                            .withParallelism(4)
                            .withMemoryAsKB(ARGON2_KIB)
                            .build());
            byte[] key = new byte[KEY_BYTES];
            generator.generateBytes(secret.getBytes(UTF_8), key);
            return key;
        } finally {
            ARGON2_MEMORY.release();
        }
    }

    private static byte[] pbkdf2(String secret, byte[] salt) {
        var spec = new PBEKeySpec(secret.toCharArray(), salt, PBKDF2_ROUNDS, 8 * KEY_BYTES);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] random(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    private static AdminException undecryptable() {
        return AdminException.invalid(
                "the body must be encrypted with the secret that signs the request");
    }
}
