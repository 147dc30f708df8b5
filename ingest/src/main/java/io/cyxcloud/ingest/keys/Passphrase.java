package io.cyxcloud.ingest.keys;

import io.cyxcloud.ingest.error.IngestException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The secret that unlocks a key file. It is read from a file that only its owner may read, without
 * the line terminator, or is decrypted by Vault ({@link TransitLock}). {@link #close} overwrites
 * the bytes. Not thread-safe.
 */
public final class Passphrase implements AutoCloseable {
    /** Argon2id slows down guessing but cannot protect a short passphrase. */
    public static final int BYTES_MIN = 12;

    public static final int BYTES_MAX = 1024;

    private final byte[] content;

    private Passphrase(byte[] content) {
        this.content = content;
    }

    /**
     * Reads a passphrase.
     *
     * @throws IngestException {@code KEY} if other users can read the file, or the length is not in
     *     {@link #BYTES_MIN}..{@link #BYTES_MAX}
     */
    public static Passphrase read(Path file) throws IOException {
        SecretFile.requireOwnerOnly(file);
        if (Files.size(file) > BYTES_MAX + 2) {
            throw wrongLength(file);
        }
        byte[] all = Files.readAllBytes(file);
        int length = all.length;
        while (length > 0 && (all[length - 1] == '\n' || all[length - 1] == '\r')) {
            length--;
        }
        byte[] content = Arrays.copyOf(all, length);
        Arrays.fill(all, (byte) 0);
        if (TransitLock.isTransitLock(content)) {
            return new Passphrase(TransitLock.parse(file, content).decrypt());
        }
        if (length < BYTES_MIN || length > BYTES_MAX) {
            throw wrongLength(file);
        }
        return new Passphrase(content);
    }

    private static IngestException wrongLength(Path file) {
        return new IngestException(
                IngestException.Kind.KEY,
                "%s: expected a passphrase of %d to %d bytes"
                        .formatted(file, BYTES_MIN, BYTES_MAX));
    }

    /** Returns the internal array, not a copy. */
    byte[] content() {
        return content;
    }

    @Override
    public void close() {
        Arrays.fill(content, (byte) 0);
    }

    @Override
    public String toString() {
        return "Passphrase";
    }
}
