package io.cyxcloud.events.file;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Writes files and directories that survive a power cut. Every operation is durable when it
 * returns. An interrupted write leaves the previous content, or no file, under the final name.
 *
 * <p>The sequence is: write a temporary file in the same directory, sync it, rename or link it,
 * sync the directory (Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014). A crash
 * can leave a temporary {@code *.part} file, which is safe to delete. Blocking and thread-safe.
 */
public final class DurableFiles {
    /** Mode 600, set when the file is created so that a secret is never readable by other users. */
    public static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /** Mode 700. */
    public static final FileAttribute<Set<PosixFilePermission>> PRIVATE_DIRECTORY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private DurableFiles() {}

    /**
     * Creates a directory and its missing parents, and syncs each new directory entry.
     *
     * @return {@code directory}
     */
    public static Path createDirectories(Path directory, FileAttribute<?>... attributes)
            throws IOException {
        List<Path> missing = new ArrayList<>();
        for (Path path = directory.toAbsolutePath();
                path != null && Files.notExists(path);
                path = path.getParent()) {
            missing.add(path);
        }
        Files.createDirectories(directory, attributes);
        for (Path created : missing) {
            syncParent(created);
        }
        return directory;
    }

    /** Creates the missing directories above a file. */
    public static void createParents(Path file) throws IOException {
        Path parent = file.toAbsolutePath().getParent();
        if (parent != null) {
            createDirectories(parent);
        }
    }

    /** Creates or atomically replaces a file with UTF-8 text. Its directory must exist. */
    public static void replace(Path file, String text, FileAttribute<?>... attributes)
            throws IOException {
        replace(file, Stream.of(text), attributes);
    }

    /** Does the same with a text in pieces, which need not fit into memory. */
    public static void replace(Path file, Stream<String> text, FileAttribute<?>... attributes)
            throws IOException {
        Path temporary = temporarySibling(file);
        try {
            write(temporary, text.map(piece -> piece.getBytes(StandardCharsets.UTF_8)), attributes);
            move(temporary, file);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /**
     * Creates a file unless it exists. Of several concurrent callers, exactly one creates it. The
     * directory must exist, and the file system must support hard links.
     *
     * @return false if the file already existed; its content is then unchanged
     */
    public static boolean create(Path file, byte[] content, FileAttribute<?>... attributes)
            throws IOException {
        Path temporary = temporarySibling(file);
        boolean created = true;
        try {
            write(temporary, Stream.of(content), attributes);
            sync(temporary);
            Files.createLink(file, temporary); // unlike a rename, a link never replaces a file
        } catch (FileAlreadyExistsException e) {
            created = false;
        } finally {
            Files.deleteIfExists(temporary);
        }
        syncParent(file); // the loser of a race relies on the file too
        return created;
    }

    /** Syncs a finished file and renames it over {@code target}, on the same file system. */
    public static void move(Path finished, Path target) throws IOException {
        sync(finished);
        Files.move(finished, target, StandardCopyOption.ATOMIC_MOVE);
        syncParent(target);
    }

    /** Syncs the content of a file, or the entries of a directory. */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Syncs the directory entry of a file or directory. */
    public static void syncParent(Path path) throws IOException {
        Path parent = path.toAbsolutePath().getParent();
        if (parent != null) {
            sync(parent);
        }
    }

    /** Syncs a directory and all readable files and directories below it. */
    public static void syncTree(Path directory) throws IOException {
        List<Path> entries;
        try (Stream<Path> listing = Files.list(directory)) {
            // the root of a file system has a lost+found directory that only root may read
            entries = listing.filter(Files::isReadable).toList();
        }
        for (Path entry : entries) {
            if (Files.isDirectory(entry)) {
                syncTree(entry);
            } else if (Files.isRegularFile(entry)) {
                sync(entry);
            }
        }
        sync(directory);
    }

    /** Throws if a path is taken by anything but a regular file, such as a device. */
    public static void requireRegularIfPresent(Path file, LinkOption... options)
            throws FileSystemException {
        if (Files.exists(file, options) && !Files.isRegularFile(file, options)) {
            throw new FileSystemException(file.toString(), null, "it is not a regular file");
        }
    }

    /** Returns a new, hidden name for a temporary file in the same directory. */
    public static Path temporarySibling(Path file) {
        return file.resolveSibling("." + UUID.randomUUID() + ".part");
    }

    private static void write(Path file, Stream<byte[]> content, FileAttribute<?>... attributes)
            throws IOException {
        try (FileChannel channel =
                FileChannel.open(
                        file,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        attributes)) {
            var out = new BufferedOutputStream(Channels.newOutputStream(channel));
            for (Iterator<byte[]> pieces = content.iterator(); pieces.hasNext(); ) {
                out.write(pieces.next());
            }
            out.flush();
        }
    }
}
