package io.cyxcloud.runtime.scratch;

import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private temporary directory. Its process holds a lock on a file in it, by which later processes
 * recognize and delete what a killed one has left.
 */
record ScratchDirectory(Path path, FileChannel lock) {
    private static final Logger LOG = LoggerFactory.getLogger(ScratchDirectory.class);
    private static final String PREFIX = "cyxcloud-scratch-";
    private static final String OWN_PREFIX = PREFIX + UUID.randomUUID() + "-";
    private static final String LOCK = "lock";

    /** Returns {@code $TMPDIR}, or else a usual temporary directory, preferably on a disk. */
    static Path defaultParent() {
        String chosen = System.getenv().getOrDefault("TMPDIR", "");
        Path usual = Path.of(System.getProperty("java.io.tmpdir"));
        return !chosen.isEmpty()
                ? Path.of(chosen)
                : Stream.of(usual, Path.of("/var/tmp"))
                        .filter(one -> Files.isWritable(one) && !isInMemory(one))
                        .findFirst()
                        .orElse(usual);
    }

    private static boolean isInMemory(Path directory) {
        try {
            return Set.of("tmpfs", "ramfs").contains(Files.getFileStore(directory).type());
        } catch (IOException _) {
            return false; // A chroot has no mount table.
        }
    }

    static ScratchDirectory create(Path parent) throws IOException {
        if (isInMemory(parent)) {
            LOG.warn(
                    "temporary files in {} use memory. Set TMPDIR to a directory on a disk",
                    parent);
        }
        Path path = Files.createTempDirectory(parent, OWN_PREFIX);
        deleteAbandoned(parent, path);
        var created =
                new ScratchDirectory(
                        path,
                        FileChannel.open(
                                path.resolve(LOCK),
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.WRITE));
        try {
            var _ = created.lock.lock();
            created.lock.write(ByteBuffer.allocate(1)); // An empty file is not locked yet.
            return created;
        } catch (IOException e) {
            created.delete();
            throw e;
        }
    }

    private static void deleteAbandoned(Path parent, Path own) throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path other : all) {
                try {
                    // Closing a file would release this process's own lock on it.
                    if (!String.valueOf(other.getFileName()).startsWith(OWN_PREFIX)
                            && Files.getOwner(other, LinkOption.NOFOLLOW_LINKS)
                                    .equals(Files.getOwner(own))
                            && isAbandoned(other)) {
                        DirectoryTree.delete(other);
                    }
                } catch (IOException | UncheckedIOException _) {
                    // Another process is creating or deleting it.
                }
            }
        }
    }

    private static synchronized boolean isAbandoned(Path directory) throws IOException {
        try (var file = FileChannel.open(directory.resolve(LOCK), StandardOpenOption.WRITE)) {
            return file.size() > 0 && file.tryLock() != null;
        }
    }

    void delete() {
        try (lock) {
            DirectoryTree.delete(path);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("cannot delete {}: {}", path, e.toString());
        }
    }
}
