package io.cyxcloud.jobs.copy;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.file.FilePrograms;
import io.cyxcloud.runtime.process.PinnedFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;

/** Replaces a file through a temporary one, without granting more than it did. Blocking. */
final class PartialFile {
    private PartialFile() {}

    /**
     * Lets an action fill a new file, and renames that durably to an entry of a directory. The
     * entry must be free or lead to a regular file.
     */
    static <T> T write(PinnedFile directory, Path file, PinnedFile.Action<T> fill)
            throws IOException {
        Path target = directory.entry(file);
        Path name = DurableFiles.temporarySibling(target);
        int mode = 0666;
        if (Files.exists(target)) {
            DurableFiles.requireRegularIfPresent(target);
            mode = forAnyGroup((int) Files.getAttribute(target, "unix:mode"));
        }
        try {
            T result;
            try (PinnedFile partial = directory.createEntry(name, mode)) {
                result = fill.run(partial);
                if (Files.isRegularFile(target) && Files.isReadable(target)) {
                    try (PinnedFile old = directory.pinEntry(target)) {
                        keepPermissions(old.path(), partial.path());
                    }
                }
                if (Files.isSymbolicLink(name) || !Files.isSameFile(name, partial.path())) {
                    throw new FileSystemException(
                            name.toString(),
                            null,
                            "another program has replaced its temporary file");
                }
            } // Network file systems may refuse to rename an open file.
            DurableFiles.move(name, target);
            return result;
        } finally {
            Files.deleteIfExists(name);
        }
    }

    /** Grants the group and the others only what both had. The owner must read and write. */
    private static int forAnyGroup(int mode) {
        int both = (mode >> 3) & mode & 07;
        return 0600 | (mode & 0100) | (both << 3) | both;
    }

    /** Copies them only from a file of the same user: another must not choose who may read. */
    private static void keepPermissions(Path from, Path to) throws IOException {
        PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
        var view = Files.getFileAttributeView(to, PosixFileAttributeView.class);
        if (!old.isRegularFile() || !old.owner().equals(view.getOwner())) {
            return;
        }
        try {
            view.setGroup(old.group());
        } catch (FileSystemException _) {
            return; // The user is not in that group.
        }
        // Java cannot read a POSIX ACL, without which the mode may grant more.
        FilePrograms.run(
                "cannot keep its permissions",
                to,
                "cp",
                "--attributes-only",
                "--preserve=mode",
                from.toString());
        view.setPermissions(old.permissions()); // clears the set-user-ID and set-group-ID bits
    }
}
