package io.cyxcloud.runtime.process;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.sun.security.auth.module.UnixSystem;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Keeps other users from planting or redirecting the directories that this process writes to.
 * Blocking and thread-safe.
 *
 * <p>A path is trusted if no entry on it, or behind its links, is a stranger's where anyone could
 * have created it, as in {@code /tmp}. For root, no entry may be a stranger's at all, because its
 * owner could swap in a link at any time. A stranger is anyone but root, this user, the caller of
 * {@code sudo}, and the users who can replace this program.
 */
public final class FileOwners {
    public static final long ROOT = 0;

    private static final long SELF = readSelf();

    private FileOwners() {}

    /** Returns the user id of a file's owner, or -1 if it is unknown. */
    public static long of(Path file) {
        try {
            return read(file);
        } catch (IOException e) {
            return -1;
        }
    }

    static long read(Path file, LinkOption... options) throws IOException {
        return Integer.toUnsignedLong((Integer) Files.getAttribute(file, "unix:uid", options));
    }

    /** Returns the user id of this process. */
    public static long self() {
        return SELF;
    }

    private static long readSelf() {
        // UnixSystem reports 0 for a user without a passwd entry, as in many containers.
        long user = of(Path.of("/proc/self"));
        return user < 0 ? new UnixSystem().getUid() : user;
    }

    /**
     * Like {@link DurableFiles#createDirectories}, but throws {@link OperatorException} at the
     * first entry that is not trusted.
     */
    public static Path createTrusted(Path directory, FileAttribute<?>... attributes)
            throws IOException {
        Path absolute = directory.toAbsolutePath();
        Path parent = absolute.getParent();
        if (parent != null) {
            createTrusted(parent, attributes);
            if (Files.notExists(absolute, NOFOLLOW_LINKS)) {
                DurableFiles.createDirectories(absolute, attributes);
            }
            requireTrustedEntry(parent, absolute);
        }
        return Files.createDirectories(directory); // Fails on a file or a broken link.
    }

    /** Does the same for the directory of a file, and checks the file if it exists. */
    public static void createTrustedParents(Path file) throws IOException {
        createTrusted(file.resolveSibling("."));
        requireTrusted(file);
    }

    /** Throws {@link OperatorException} unless the part of a path that exists is trusted. */
    public static void requireTrusted(Path path) throws IOException {
        try {
            requireExistingTrusted(path);
        } catch (NoSuchFileException _) {
            // The entries before the missing one have passed.
        }
    }

    /** Does the same, but throws {@link NoSuchFileException} if a part is missing. */
    public static void requireExistingTrusted(Path path) throws IOException {
        Path absolute = path.toAbsolutePath();
        Path parent = absolute.getParent();
        if (parent != null) {
            requireExistingTrusted(parent);
            requireTrustedEntry(parent, absolute);
        }
    }

    private static void requireTrustedEntry(Path parent, Path entry) throws IOException {
        long owner = read(entry, NOFOLLOW_LINKS);
        if (isStranger(owner)
                && (SELF == ROOT
                        || Files.getPosixFilePermissions(parent)
                                .contains(PosixFilePermission.OTHERS_WRITE))
                && !ownsNewFiles(owner, entry)) {
            throw new OperatorException(
                    "%s belongs to %s, who could replace the files there. Use another path, or change its owner. If the data is that user's, run the command as that user, as in 'runuser -u %<s -- cyxcloud ...'"
                            .formatted(entry.normalize(), Files.getOwner(entry, NOFOLLOW_LINKS)));
        }
        // A link in /proc leads elsewhere than its text says, for example to a pipe.
        if (Files.isSymbolicLink(entry) && !parent.toRealPath().startsWith("/proc")) {
            if (!Files.notExists(entry)) {
                var _ = read(entry); // Fails on a loop.
            }
            requireExistingTrusted(parent.resolve(Files.readSymbolicLink(entry)));
        }
    }

    private static boolean isStranger(long user) {
        if (user == ROOT
                || user == SELF
                || (SELF == ROOT && Long.toString(user).equals(System.getenv("SUDO_UID")))) {
            return false;
        }
        String program = System.getProperty("java.class.path").split(":", 2)[0];
        return Stream.iterate(Path.of(program).toAbsolutePath(), Objects::nonNull, Path::getParent)
                .noneMatch(one -> of(one) == user);
    }

    /** Returns whether the file system of an entry gives this user's files to another one. */
    private static boolean ownsNewFiles(long user, Path entry) throws IOException {
        try {
            return (Files.isDirectory(entry, NOFOLLOW_LINKS)
                            ? PinnedFile.with(entry, PinnedFile::ownerOfNewFiles)
                            : PinnedFile.withParent(entry, false, PinnedFile::ownerOfNewFiles))
                    == user;
        } catch (AccessDeniedException | NoSuchFileException _) {
            return false;
        }
    }

    /**
     * Throws {@link OperatorException} if a path is not trusted, or if root is about to change
     * another user's data, because that user could not open the new files.
     *
     * @param entry a file or directory that the data's owner has created; it may be missing
     */
    public static void requireNoTakeover(Path entry) throws IOException {
        requireTrusted(entry);
        long owner = of(entry);
        if (SELF == ROOT && owner > ROOT && !ownsNewFiles(owner, entry)) {
            throw new OperatorException(
                    "%s belongs to %s, who could not use the files that root would write, so run the command as that user, as in 'runuser -u %<s -- cyxcloud ...'. No data was changed"
                            .formatted(entry, Files.getOwner(entry)));
        }
    }
}
