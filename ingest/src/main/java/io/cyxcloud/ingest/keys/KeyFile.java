package io.cyxcloud.ingest.keys;

import io.cyxcloud.events.file.GuardedFiles;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.error.IngestException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the file that holds all key-encryption keys. Only its owner may read it. The
 * first line is the newest {@code master} key ({@link KeyLine}), and an optional second line holds
 * the other keys ({@link KeySetLine}). The file may be locked with a passphrase. Every failure is
 * an {@link IngestException} of kind {@code KEY}.
 */
public final class KeyFile {
    private KeyFile() {}

    /**
     * Creates a file with one key if none exists, locked if a passphrase is given. If several
     * processes race, one wins.
     */
    static void createIfAbsent(Path file, @Nullable Passphrase passphrase) throws IOException {
        if (!Files.exists(file)) {
            SecretFile.createOnce(file, text(KeySet.of(DataKey.generate()), passphrase));
        }
    }

    /** Writes recovered keys to a new file. */
    public static void restore(Path file, KeySet keys, @Nullable Passphrase passphrase)
            throws IOException {
        if (Files.exists(file)) {
            throw KeyLine.failure(file + " already exists; specify a new file");
        }
        SecretFile.createOnce(file, text(keys, passphrase));
    }

    /** Writes a key share or another one-line secret to a new file with mode 600. */
    public static void writeSecret(Path file, String line) throws IOException {
        if (Files.exists(file)) {
            throw KeyLine.failure(file + " already exists");
        }
        SecretFile.createOnce(file, line + "\n");
    }

    /** Reads the keys from an existing file. */
    public static KeySet read(Path file, @Nullable Passphrase passphrase) throws IOException {
        if (!Files.exists(file)) {
            throw KeyLine.failure(file + " does not exist");
        }
        SecretFile.requireOwnerOnly(file);
        return parse(file, GuardedFiles.readText(file), passphrase);
    }

    /**
     * Parses the output of {@link #text}.
     *
     * @param file used only in error messages
     */
    static KeySet parse(Path file, String text, @Nullable Passphrase passphrase) {
        List<String> lines = text.lines().toList();
        if (lines.isEmpty() || lines.size() > 2) {
            throw KeyLine.damaged(file);
        }
        DataKey master = KeyLine.read(file, lines.getFirst(), passphrase);
        return lines.size() == 1
                ? KeySet.of(master)
                : KeySetLine.read(file, lines.getLast(), master);
    }

    /** Returns the file content, which is a single line if there was only ever one key version. */
    static String text(KeySet keys, @Nullable Passphrase passphrase) {
        String first = KeyLine.of(keys.newestMaster().key(), passphrase) + "\n";
        return keys.versions().size() == 1 && keys.destroyed().isEmpty()
                ? first
                : first + KeySetLine.of(keys) + "\n";
    }

    /** Updates the keys atomically. Concurrent updates are serialized. */
    public static KeySet change(
            Path file, @Nullable Passphrase passphrase, UnaryOperator<KeySet> change)
            throws IOException {
        return rewrite(file, passphrase, passphrase, change);
    }

    /**
     * Locks an unlocked key file, or changes the passphrase of a locked one. The keys do not
     * change.
     */
    public static void lock(Path file, @Nullable Passphrase current, Passphrase next)
            throws IOException {
        rewrite(file, current, next, keys -> keys);
    }

    /** Removes the passphrase. Afterwards, read access to the file is enough to obtain the keys. */
    public static void unlock(Path file, Passphrase current) throws IOException {
        rewrite(file, current, null, keys -> keys);
    }

    // A file lock excludes only other processes, and throws within one.
    private static synchronized KeySet rewrite(
            Path file,
            @Nullable Passphrase current,
            @Nullable Passphrase next,
            UnaryOperator<KeySet> change)
            throws IOException {
        if (!Files.exists(file)) {
            throw KeyLine.failure(file + " does not exist");
        }
        Path lockFile = file.resolveSibling(file.getFileName() + ".lock");
        try (FileChannel channel =
                        FileChannel.open(
                                lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            KeySet keys = change.apply(read(file, current));
            SecretFile.replace(file, text(keys, next));
            return keys;
        }
    }
}
