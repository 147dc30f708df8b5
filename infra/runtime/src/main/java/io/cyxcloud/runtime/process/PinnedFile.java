package io.cyxcloud.runtime.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A file or directory that is held by a descriptor, so that another user cannot redirect a transfer
 * with a link, not even while it runs.
 *
 * <p>Paths are resolved one name at a time. A link is followed only if its owner and the owner of
 * its directory are each this user, root, or the owner of its target. So other users can lead a
 * transfer only to their own files and directories. Blocking. Threads may share it until it is
 * closed.
 */
public final class PinnedFile implements AutoCloseable {
    /** The limit of Linux. */
    private static final int LINKS_MAX = 40;

    /** Unlike /proc/self/fd, it is valid in a child process too. */
    private static final Path DESCRIPTORS = descriptors();

    private final int descriptor;

    /** Work on a pinned file or directory. */
    public interface Action<T> {
        T run(PinnedFile pinned) throws IOException;
    }

    /** Counts the links that the resolution of one path has followed. */
    private static final class Trail {
        int links;
        int linksInProc;
    }

    private static final class UntrustedLinkException extends FileSystemException {
        private static final long serialVersionUID = 1L;

        UntrustedLinkException(Path text) {
            super(
                    null,
                    null,
                    "another user controls the link %s, and it may lead to files that are not theirs. If you trust it, give the target by its own name"
                            .formatted(text));
        }
    }

    private PinnedFile(int directory, String name, int flags, int mode) throws IOException {
        descriptor = DescriptorCalls.open(directory, name, flags, mode);
    }

    private static Path descriptors() {
        try {
            return Path.of("/proc/self/fd").toRealPath();
        } catch (IOException e) {
            throw new UncheckedIOException("transfers need /proc to be mounted", e);
        }
    }

    /** Runs an action on what a path leads to. Failures of the file system name that path. */
    public static <T> T with(Path file, Action<T> action) throws IOException {
        return run(file, file, false, action);
    }

    /**
     * Does the same on the directory above a path.
     *
     * @param creates whether to create missing directories, durably
     */
    public static <T> T withParent(Path file, boolean creates, Action<T> action)
            throws IOException {
        return run(file, file.resolveSibling("."), creates, action);
    }

    /** Throws if a path, which need not exist, now has a link that would not be followed. */
    public static void requireTrustedLinks(Path file) throws FileSystemException {
        if (Stream.iterate(file, Objects::nonNull, Path::getParent)
                .noneMatch(Files::isSymbolicLink)) {
            return; // Spares most commands the time that linking the native calls takes.
        }
        try {
            walk(DescriptorCalls.AT_FDCWD, bytes(file), false, new Trail()).close();
        } catch (UntrustedLinkException e) {
            throw naming(file, e);
        } catch (IOException _) {
            // The code that uses the path knows what other failures mean.
        }
    }

    /** Deletes a file, a link or an empty directory, if it exists. */
    public static void delete(Path file) throws IOException {
        try {
            var _ = withParent(file, false, parent -> Files.deleteIfExists(parent.entry(file)));
        } catch (NoSuchFileException _) {
            // Its directory is gone too.
        }
    }

    /**
     * Pins a directory that only this user can change from now on. It is created if it is missing,
     * and gets mode 700 where the file system has modes. The caller must close it.
     *
     * @throws FileSystemException if it belongs to another user, or is not empty
     */
    public static PinnedFile claimEmptyDirectory(Path directory) throws IOException {
        try {
            PinnedFile pinned = walk(DescriptorCalls.AT_FDCWD, bytes(directory), true, new Trail());
            try {
                pinned.claim();
            } catch (IOException e) {
                pinned.close();
                throw e;
            }
            return pinned;
        } catch (FileSystemException e) {
            throw naming(directory, e);
        }
    }

    private void claim() throws IOException {
        requireEmpty();
        if (ownerOfNewFiles() != owner()) {
            throw new FileSystemException(
                    null, null, "it belongs to another user; give a new directory inside it");
        }
        try {
            Files.setPosixFilePermissions(path(), DurableFiles.PRIVATE_DIRECTORY.value());
        } catch (FileSystemException _) {
            // Only a file system without modes refuses the owner.
        }
        requireEmpty(); // Others may have written to it until now.
    }

    /**
     * Returns the user id of the files that this user creates in this directory. Some file systems
     * give all files one owner.
     */
    long ownerOfNewFiles() throws IOException {
        Path probe = DurableFiles.temporarySibling(path().resolve("owner"));
        try (PinnedFile created = createEntry(probe, 0600)) {
            return created.owner();
        } finally {
            Files.deleteIfExists(probe);
        }
    }

    private void requireEmpty() throws IOException {
        try (var entries = Files.list(path())) {
            if (entries.findAny().isPresent()) {
                throw new FileSystemException(null, null, "it is not empty");
            }
        } catch (NotDirectoryException _) {
            throw new FileSystemException(null, null, "it is not a directory");
        }
    }

    private static <T> T run(Path file, Path path, boolean creates, Action<T> action)
            throws IOException {
        try (PinnedFile pinned =
                walk(DescriptorCalls.AT_FDCWD, bytes(path), creates, new Trail())) {
            return action.run(pinned);
        } catch (FileSystemException e) {
            throw naming(file, e);
        }
    }

    /** Returns a failure that names a path which the user knows, in place of a descriptor's. */
    private static FileSystemException naming(Path file, FileSystemException failure) {
        return switch (failure) {
            case AccessDeniedException _ -> new AccessDeniedException(file.toString());
            case NoSuchFileException _ -> new NoSuchFileException(file.toString());
            default ->
                    new FileSystemException(
                            file.toString(),
                            null,
                            Objects.requireNonNullElse(
                                    failure.getReason(), failure.getClass().getSimpleName()));
        };
    }

    private static PinnedFile walk(int start, String path, boolean creates, Trail trail)
            throws IOException {
        var at = new PinnedFile(start, path.startsWith("/") ? "/" : ".", DescriptorCalls.O_PATH, 0);
        for (String name : path.split("/", -1)) {
            if (!name.isEmpty() && !name.equals(".")) {
                try (PinnedFile directory = at) {
                    if (creates) {
                        directory.createIfMissing(name);
                    }
                    at = directory.follow(name, trail);
                }
            }
        }
        return at;
    }

    private void createIfMissing(String name) throws IOException {
        Path entry = path().resolve(new String(name.getBytes(ISO_8859_1), UTF_8));
        if (Files.notExists(entry, LinkOption.NOFOLLOW_LINKS)) {
            DurableFiles.createDirectories(entry);
        }
    }

    private PinnedFile follow(String name, Trail trail) throws IOException {
        PinnedFile entry = pin(name);
        Optional<String> text = DescriptorCalls.readLink(entry.descriptor);
        if (text.isEmpty()) {
            return entry;
        }
        try (entry) {
            if (++trail.links > LINKS_MAX) {
                throw new FileSystemException(name, null, "too many levels of symbolic links");
            }
            if (Files.getAttribute(path(), "unix:dev")
                    .equals(Files.getAttribute(DESCRIPTORS, "unix:dev"))) {
                trail.linksInProc++; // They lead elsewhere than their text says.
                return new PinnedFile(descriptor, name, DescriptorCalls.O_PATH, 0);
            }
            int before = trail.linksInProc;
            PinnedFile target;
            try {
                target = walk(descriptor, text.get(), false, trail);
            } catch (IOException e) {
                // The caller may go on to create the target.
                requireTrusted(entry, FileOwners.ROOT);
                throw e;
            }
            try {
                // Through /proc, another user's directory can have mounts of that user's choice.
                requireTrusted(
                        entry, trail.linksInProc == before ? target.owner() : FileOwners.ROOT);
            } catch (IOException e) {
                target.close();
                throw e;
            }
            return target;
        }
    }

    private void requireTrusted(PinnedFile link, long alsoTrusted) throws IOException {
        List<Long> trusted = List.of(FileOwners.ROOT, FileOwners.self(), alsoTrusted);
        if (!trusted.contains(link.owner()) || !trusted.contains(owner())) {
            throw new UntrustedLinkException(Files.readSymbolicLink(link.path()));
        }
    }

    private long owner() throws IOException {
        return FileOwners.read(path());
    }

    private static String bytes(Path path) {
        return new String(path.toString().getBytes(UTF_8), ISO_8859_1);
    }

    private PinnedFile pin(String name) throws IOException {
        return new PinnedFile(
                descriptor, name, DescriptorCalls.O_PATH | DescriptorCalls.O_NOFOLLOW, 0);
    }

    /** Pins the {@link #entry} itself, even if it is a link. */
    public PinnedFile pinEntry(Path file) throws IOException {
        return pin(bytes(lastName(file)));
    }

    /** Creates the {@link #entry} as an empty file. The umask applies to the mode. */
    public PinnedFile createEntry(Path file, int mode) throws IOException {
        return new PinnedFile(
                descriptor, bytes(lastName(file)), DescriptorCalls.O_WRONLY_CREAT_EXCL, mode);
    }

    /** Returns the path of this directory's entry that has the last name of {@code file}. */
    public Path entry(Path file) {
        return path().resolve(lastName(file));
    }

    private static Path lastName(Path file) {
        return Objects.requireNonNullElse(file.getFileName(), Path.of("."));
    }

    /** Returns a path that leads to this file until it is closed, whatever happens to its name. */
    public Path path() {
        return DESCRIPTORS.resolve(Integer.toString(descriptor));
    }

    /** Call it only once, because the number of the descriptor is reused. */
    @Override
    public void close() {
        DescriptorCalls.close(descriptor);
    }
}
