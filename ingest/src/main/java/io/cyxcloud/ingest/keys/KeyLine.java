package io.cyxcloud.ingest.keys;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.SegmentCipher;
import io.cyxcloud.ingest.error.IngestException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.AEADBadTagException;
import org.jspecify.annotations.Nullable;

/**
 * The first line of a key file, which holds the newest {@code master} key. It is either unlocked or
 * locked with a passphrase ({@link KeyLock}; AES-256-GCM with the fields before the salt as
 * associated data):
 *
 * <pre>
 * cyx-kek-1 &lt;id&gt; &lt;64 hex digits&gt;
 * cyx-kek-2 &lt;id&gt; argon2id m=65536,t=3,p=4 &lt;salt, 32&gt; &lt;nonce 24, key 64, tag 32 hex digits&gt;
 * </pre>
 *
 * The id is a hash of the key. Every failure is an {@link IngestException} of kind {@code KEY}.
 */
final class KeyLine {
    private static final String UNLOCKED_FORMAT = "cyx-kek-1";
    private static final String LOCKED_FORMAT = "cyx-kek-2";
    private static final String ARGON = "argon2id";
    private static final int NONCE_BYTES = 12;
    private static final int ENCRYPTED_BYTES = DataKey.KEY_BYTES + SegmentCipher.TAG_BYTES;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final HexFormat HEX = HexFormat.of();

    private KeyLine() {}

    /** Formats the line, locked if a passphrase is given. */
    static String of(DataKey key, @Nullable Passphrase passphrase) {
        byte[] content = key.getEncoded();
        try {
            return passphrase == null
                    ? "%s %s %s".formatted(UNLOCKED_FORMAT, idOf(key), HEX.formatHex(content))
                    : locked(content, idOf(key), passphrase);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    private static String locked(byte[] key, String id, Passphrase passphrase) {
        byte[] salt = new byte[KeyLock.SALT_BYTES];
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(salt);
        RANDOM.nextBytes(nonce);
        KeyLock lock = KeyLock.withDefaultCost(salt);
        String header = header(id, lock);
        try {
            byte[] encrypted = lock.encrypt(key, passphrase.content(), nonce, ascii(header));
            return "%s %s %s%s"
                    .formatted(
                            header, lock.saltHex(), HEX.formatHex(nonce), HEX.formatHex(encrypted));
        } catch (GeneralSecurityException e) {
            throw new IngestException(IngestException.Kind.KEY, "the key cannot be locked", e);
        }
    }

    /**
     * Parses the line.
     *
     * @param file used only in error messages
     */
    static DataKey read(Path file, String line, @Nullable Passphrase passphrase) {
        String[] fields = line.split(" ", -1);
        boolean unlocked = fields[0].equals(UNLOCKED_FORMAT) && fields.length == 3;
        boolean locked =
                fields[0].equals(LOCKED_FORMAT) && fields.length == 6 && fields[2].equals(ARGON);
        if (!unlocked && !locked) {
            // No checksum covers the number, so a later format must have another field count.
            if (fields[0].matches("cyx-kek-([3-9]|\\d{2,9})")
                    && fields.length != 3
                    && fields.length != 6) {
                throw failure(
                        "%s has format %s, which needs a newer version of CyxCloud"
                                .formatted(file, fields[0]));
            }
            throw damaged(file);
        }
        if (locked && passphrase == null) {
            throw failure(
                    file
                            + " is locked: set ingest.keyPassphrase to the file that contains its"
                            + " passphrase");
        }
        if (!locked && passphrase != null) {
            throw failure(file + " is not locked: run `cyxcloud keys passphrase` to lock it");
        }
        return DataKey.owning(
                passphrase == null ? readUnlocked(file, fields) : unlock(file, fields, passphrase));
    }

    private static byte[] readUnlocked(Path file, String[] fields) {
        try {
            return checked(file, HEX.parseHex(fields[2]), fields[1]);
        } catch (IllegalArgumentException e) {
            throw damaged(file);
        }
    }

    private static byte[] unlock(Path file, String[] fields, Passphrase passphrase) {
        try {
            KeyLock lock = KeyLock.parse(fields[3], fields[4]);
            byte[] all = HEX.parseHex(fields[5]);
            if (all.length != NONCE_BYTES + ENCRYPTED_BYTES) {
                throw damaged(file);
            }
            byte[] key =
                    lock.decrypt(
                            Arrays.copyOfRange(all, NONCE_BYTES, all.length),
                            passphrase.content(),
                            Arrays.copyOf(all, NONCE_BYTES),
                            ascii(header(fields[1], lock)));
            return checked(file, key, fields[1]);
        } catch (AEADBadTagException e) {
            throw failure("wrong passphrase for " + file);
        } catch (GeneralSecurityException e) {
            throw new IngestException(IngestException.Kind.KEY, file + " cannot be decrypted", e);
        } catch (IllegalArgumentException e) {
            throw damaged(file);
        }
    }

    private static byte[] checked(Path file, byte[] key, String id) {
        if (key.length != DataKey.KEY_BYTES || !idOf(key).equals(id)) {
            throw damaged(file);
        }
        return key;
    }

    private static String header(String id, KeyLock lock) {
        return "%s %s %s %s".formatted(LOCKED_FORMAT, id, ARGON, lock.cost());
    }

    /** Returns the id of a key, which is a hash of the key. */
    static String idOf(DataKey key) {
        byte[] content = key.getEncoded();
        try {
            return idOf(content);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    private static String idOf(byte[] key) {
        MessageDigest sha = MessageDigests.sha256();
        sha.update(ascii("cyx-kek-id"));
        return "file-" + HEX.formatHex(sha.digest(key), 0, 8);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    static IngestException damaged(Path file) {
        return failure(file + " is not a key file");
    }

    static IngestException failure(String message) {
        return new IngestException(IngestException.Kind.KEY, message);
    }
}
