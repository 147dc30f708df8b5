package io.cyxcloud.shardstore.engine.log;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ballast file: it occupies disk space that its owner releases when the file system is full, so
 * that it can still start, delete and compact. The file holds no data, and may be removed at any
 * time. Failures are logged, never thrown. Thread-safe.
 */
public final class SpaceReserve {
    /** Name of the file in its owner's directory. */
    public static final String FILE_NAME = "space-reserve";

    private static final Logger LOG = LoggerFactory.getLogger(SpaceReserve.class);
    private static final int WRITE_BYTES = 64 << 10;

    private final Path file;
    private boolean allocated; // guarded by this
    private boolean failureLogged; // guarded by this

    /** Manages the reserve in {@code directory}, without touching the disk yet. */
    public SpaceReserve(Path directory) {
        this.file = directory.resolve(FILE_NAME);
    }

    /** Allocates {@code sizeBytes}, unless this instance has already done so. */
    public synchronized void allocate(long sizeBytes) {
        if (allocated && Files.exists(file)) {
            return;
        }
        // A file from an earlier start may be a sparse copy, so its length proves nothing.
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            if (!NativeFiles.reserve(file, 0, sizeBytes)) {
                byte[] zeros = new byte[WRITE_BYTES];
                for (long written = 0; written < sizeBytes; written += zeros.length) {
                    out.write(zeros);
                }
            }
            out.setLength(sizeBytes);
            allocated = true;
        } catch (IOException e) {
            if (!failureLogged) {
                LOG.warn("could not allocate the space reserve {}: {}", file, e.toString());
                failureLogged = true;
            }
        }
    }

    /** Returns the reserve to the file system, if it exists. It counts as free on return. */
    public synchronized void release() {
        allocated = false;
        try {
            long sizeBytes = file.toFile().length();
            if (sizeBytes > 0) {
                NativeFiles.trim(file, 0); // XFS frees a deleted file in the background.
            }
            if (Files.deleteIfExists(file)) {
                Path directory = file.resolveSibling(".");
                if (directory.toFile().getUsableSpace() < sizeBytes) {
                    NativeFiles.syncFileSystem(directory); // Btrfs frees it with the next commit.
                }
                LOG.warn("the file system is full: released the space reserve {}", file);
            }
        } catch (IOException e) {
            LOG.warn("could not release the space reserve {}: {}", file, e.toString());
        }
    }
}
