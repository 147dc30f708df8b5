package io.cyxcloud.runtime.process;

import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Checks and deletes directory trees. */
public final class DirectoryTree {
    private DirectoryTree() {}

    /**
     * Throws {@link OperatorException} unless RocksDB can use a directory. RocksJava 10.1.3 passes
     * paths in JNI's modified UTF-8, which differs above U+FFFF.
     */
    public static void requireUsableName(Path directory) {
        String name = directory.toAbsolutePath().toString();
        if (name.codePoints().anyMatch(Character::isSupplementaryCodePoint)) {
            throw new OperatorException(
                    name + " has a character above U+FFFF, such as an emoji; rename the directory");
        }
    }

    /**
     * Creates a role's directory for RocksDB, or throws {@link OperatorException} if it is unfit.
     */
    public static void createForState(Path directory) throws IOException {
        requireUsableName(directory);
        FileOwners.createTrusted(directory);
        try (var entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                FileOwners.requireNoTakeover(entry);
            }
        }
    }

    /**
     * Returns a path that an operator gave.
     *
     * @throws OperatorException if its first name has a colon and does not exist. A URL or {@code
     *     HOST:PATH} would otherwise be created in the working directory
     */
    public static Path requireLocal(Path path) {
        if (!path.isAbsolute()
                && path.getName(0).toString().contains(":")
                && !Files.exists(path.getName(0), LinkOption.NOFOLLOW_LINKS)) {
            throw new OperatorException(
                    "expected a local path, but got one that starts with '%1$s'. See --help for the supported locations, or write './%1$s' for a local name"
                            .formatted(path.getName(0)));
        }
        return path;
    }

    /**
     * Returns an absolute path to the same file, without {@code .} and {@code ..}. Unlike {@link
     * Path#normalize}, it follows a link that precedes {@code ..}, as the kernel does. If that link
     * is broken or untrusted, the dots remain, and the path fails where it is used.
     */
    public static Path absolute(Path path) {
        Path at = Path.of("/");
        for (Path name : path.toAbsolutePath()) {
            if (name.toString().equals("..") && Files.isSymbolicLink(at)) {
                try {
                    PinnedFile.requireTrustedLinks(at);
                    at = at.toRealPath();
                } catch (IOException _) {
                    return path.toAbsolutePath();
                }
            }
            at = at.resolve(name).normalize();
        }
        return at;
    }

    /** Deletes a directory recursively, if it exists. Lists one directory at a time. */
    public static void delete(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        deleteExisting(root);
    }

    private static void deleteExisting(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (var entries = Files.list(path)) {
                for (Path entry : entries.toList()) {
                    deleteExisting(entry);
                }
            }
        }
        Files.delete(path);
    }
}
