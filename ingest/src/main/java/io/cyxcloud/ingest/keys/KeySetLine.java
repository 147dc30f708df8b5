package io.cyxcloud.ingest.keys;

import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.SegmentCipher;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;

/**
 * The second line of a key file. It holds all other keys, encrypted together with the key from the
 * first line (AES-256-GCM, with the format name and that key's id as associated data).
 *
 * <pre>
 * cyx-keys-1 &lt;nonce 24, text, tag 32 hex digits&gt;
 * </pre>
 *
 * The plaintext has one line per version, oldest first, one per disabled key and one per destroyed
 * version:
 *
 * <pre>
 * key &lt;name&gt; &lt;activation time, Unix ms&gt; &lt;64 hex digits; "-" for the first line's key&gt;
 * disabled &lt;name&gt;
 * destroyed &lt;id&gt;
 * </pre>
 */
final class KeySetLine {
    private static final String FORMAT = "cyx-keys-1";
    private static final String FIRST_LINE_KEY = "-";
    private static final int NONCE_BYTES = 12;
    private static final HexFormat HEX = HexFormat.of();
    private static final SecureRandom RANDOM = new SecureRandom();

    private KeySetLine() {}

    static String of(KeySet keys) {
        KeySet.Version master = keys.newestMaster();
        StringBuilder text = new StringBuilder();
        for (KeySet.Version version : keys.versions()) {
            text.append("key %s %d ".formatted(version.name(), version.fromMs()))
                    .append(version.id().equals(master.id()) ? FIRST_LINE_KEY : hex(version.key()))
                    .append('\n');
        }
        keys.disabled().forEach(name -> text.append("disabled ").append(name).append('\n'));
        keys.destroyed().forEach(id -> text.append("destroyed ").append(id).append('\n'));
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            byte[] encrypted =
                    cipher(Cipher.ENCRYPT_MODE, master.key(), nonce)
                            .doFinal(text.toString().getBytes(StandardCharsets.US_ASCII));
            return FORMAT + " " + HEX.formatHex(nonce) + HEX.formatHex(encrypted);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encrypt the keys", e);
        }
    }

    /**
     * Parses the line.
     *
     * @param file used only in error messages
     * @param master the key from the first line
     */
    static KeySet read(Path file, String line, DataKey master) {
        try {
            String[] fields = line.split(" ", -1);
            byte[] all = HEX.parseHex(fields[fields.length - 1]);
            if (fields.length != 2 || !fields[0].equals(FORMAT) || all.length < NONCE_BYTES) {
                throw KeyLine.damaged(file);
            }
            byte[] text =
                    cipher(Cipher.DECRYPT_MODE, master, Arrays.copyOf(all, NONCE_BYTES))
                            .doFinal(all, NONCE_BYTES, all.length - NONCE_BYTES);
            return parse(new String(text, StandardCharsets.US_ASCII), master);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw KeyLine.damaged(file);
        }
    }

    private static KeySet parse(String text, DataKey master) {
        List<KeySet.Version> versions = new ArrayList<>();
        Set<String> disabled = new HashSet<>();
        Set<String> destroyed = new HashSet<>();
        text.lines()
                .forEach(line -> {
                    String[] fields = line.split(" ", -1);
                    if (fields.length == 4 && fields[0].equals("key")) {
                        DataKey key =
                                fields[3].equals(FIRST_LINE_KEY)
                                        ? master
                                        : DataKey.owning(HEX.parseHex(fields[3]));
                        versions.add(KeySet.version(fields[1], Long.parseLong(fields[2]), key));
                    } else if (fields.length == 2 && fields[0].equals("disabled")) {
                        disabled.add(fields[1]);
                    } else if (fields.length == 2 && fields[0].equals("destroyed")) {
                        destroyed.add(fields[1]);
                    } else {
                        throw new IllegalArgumentException(
                                "unexpected line with " + fields.length + " fields");
                    }
                });
        return new KeySet(versions, disabled, destroyed);
    }

    private static String hex(DataKey key) {
        byte[] content = key.getEncoded();
        try {
            return HEX.formatHex(content);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    private static Cipher cipher(int mode, DataKey master, byte[] nonce)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, master, new GCMParameterSpec(SegmentCipher.TAG_BYTES * 8, nonce));
        cipher.updateAAD((FORMAT + " " + KeyLine.idOf(master)).getBytes(StandardCharsets.US_ASCII));
        return cipher;
    }
}
