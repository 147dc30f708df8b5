package io.cyxcloud.jobs.copy;

import io.cyxcloud.events.file.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The temporary file of a download. Blocking. Closing deletes it, unless it was committed.
 *
 * @param content reaches the file through its descriptor, because whoever can write to the
 *     directory can put a link in place of {@code name}
 */
record PartialFile(Path target, Path name, FileChannel channel, Path content) implements Closeable {
    /** Creates an empty file next to an absolute path, which must be free or a regular file. */
    static PartialFile create(Path target) throws IOException {
        String mode = "rw-rw-rw-";
        if (Files.exists(target)) {
            PosixFileAttributes old = Files.readAttributes(target, PosixFileAttributes.class);
            if (!old.isRegularFile()) {
                throw new FileSystemException(target.toString(), null, "it is not a regular file");
            }
            mode = forAnyGroup(PosixFilePermissions.toString(old.permissions()));
        }
        Path name = target.resolveSibling("." + UUID.randomUUID() + ".part");
        FileChannel channel =
                FileChannel.open(
                        name,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString(mode)));
        try {
            return new PartialFile(target, name, channel, descriptor(name));
        } catch (IOException e) {
            new PartialFile(target, name, channel, name).close();
            throw e;
        }
    }

    /** Grants the group and the others only what both had. The owner must read and write. */
    private static String forAnyGroup(String mode) {
        StringBuilder both = new StringBuilder();
        for (int i = 3; i < 6; i++) {
            both.append(mode.charAt(i) == mode.charAt(i + 3) ? mode.charAt(i) : '-');
        }
        return "rw" + mode.charAt(2) + both + both;
    }

    /** Java does not reveal a channel's descriptor. The path is valid in a child process too. */
    private static Path descriptor(Path name) throws IOException {
        Path directory = Path.of("/proc/self/fd").toRealPath();
        try (Stream<Path> descriptors = Files.list(directory)) {
            for (Path descriptor : descriptors.toList().reversed()) { // the jars come first
                try {
                    if (Files.readSymbolicLink(descriptor).endsWith(name.getFileName())) {
                        return descriptor;
                    }
                } catch (NoSuchFileException _) {
                    // Another thread has closed it.
                }
            }
        }
        throw new FileSystemException(name.toString(), null, "another program has moved it");
    }

    /** Renames the file to the target, durably. */
    void commit() throws IOException {
        if (Files.isRegularFile(target) && Files.isReadable(target)) {
            keepPermissions(
                    Files.readAttributes(
                            target, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
        }
        if (Files.isSymbolicLink(name) || !Files.isSameFile(name, content)) {
            throw new FileSystemException(name.toString(), null, "another program has replaced it");
        }
        channel.close(); // Network file systems may refuse to rename an open file.
        DurableFiles.move(name, target);
    }

    /** Copies them only from a file of the same user: another must not choose who may read. */
    private void keepPermissions(PosixFileAttributes old) throws IOException {
        var view = Files.getFileAttributeView(content, PosixFileAttributeView.class);
        if (!old.isRegularFile() || !old.owner().equals(view.getOwner())) {
            return;
        }
        try {
            view.setGroup(old.group());
        } catch (FileSystemException _) {
            return; // The user is not in that group.
        }
        // Java cannot read a POSIX ACL, without which the mode may grant more.
        Process copy =
                new ProcessBuilder(
                                "cp",
                                "--attributes-only",
                                "--preserve=mode",
                                target.toString(),
                                content.toString())
                        .start();
        String error = new String(copy.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        if (copy.onExit().join().exitValue() != 0) {
            throw new FileSystemException(
                    target.toString(), null, "cannot keep its permissions: " + error.strip());
        }
        view.setPermissions(old.permissions()); // clears the set-user-ID and set-group-ID bits
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            Files.deleteIfExists(name);
        }
    }
}
