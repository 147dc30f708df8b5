package io.cyxcloud.machine.disk;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.FileOwners;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Reserves a disk for one process. The kernel releases the lock when the process dies. */
final class DiskLock implements AutoCloseable {
    static final String FILE_NAME = "lock";

    /** Closing any channel of a file releases the process's lock, so a file is opened only once. */
    private static final Set<Object> HELD = ConcurrentHashMap.newKeySet();

    private final Path file;
    private final Object fileKey;
    private final FileChannel channel;

    private DiskLock(Path file, Object fileKey, FileChannel channel) {
        this.file = file;
        this.fileKey = fileKey;
        this.channel = channel;
    }

    /**
     * Creates the directory if necessary and locks it.
     *
     * @throws OperatorException if it is in use, or if root would take over another user's disk
     */
    static DiskLock acquire(Path directory) throws IOException {
        FileOwners.createTrusted(directory);
        Path file = directory.resolve(FILE_NAME);
        FileOwners.requireNoTakeover(directory.resolve(DiskLabel.FILE_NAME));
        if (!Files.exists(file)) {
            try {
                Files.createFile(file);
            } catch (FileAlreadyExistsException _) {
                // The lock admits only one of the two processes.
            }
            DurableFiles.sync(directory);
        }
        Object fileKey = fileKey(file);
        if (!HELD.add(fileKey)) {
            throw inUse(directory);
        }
        DiskLock lock;
        try {
            lock = new DiskLock(file, fileKey, FileChannel.open(file, StandardOpenOption.WRITE));
        } catch (IOException e) {
            HELD.remove(fileKey);
            throw e;
        }
        try {
            if (lock.channel.tryLock() == null) {
                throw inUse(directory);
            }
            return lock;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** Returns whether the locked file is still at its path. Its inode cannot have been reused. */
    boolean isInPlace() {
        try {
            return fileKey(file).equals(fileKey);
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Overwrites and syncs a byte of the locked file, which needs neither a new descriptor nor,
     * after the first time, space.
     */
    void write() throws IOException {
        var _ = channel.write(ByteBuffer.allocate(1), 0);
        channel.force(false);
    }

    /** Blocks on a frozen file system and fails on a read-only one, but causes no I/O. */
    void checkWritable() throws IOException {
        Path absent = file.resolveSibling(".probe-source");
        try {
            Files.move(
                    absent, file.resolveSibling(".probe-target"), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException _) {
            // Linux takes write access to the file system before it looks for the file.
        }
    }

    @Override
    public synchronized void close() {
        if (!channel.isOpen()) {
            return;
        }
        try {
            channel.close();
        } catch (IOException _) {
            // The descriptor is released even if the device has failed.
        }
        HELD.remove(fileKey);
    }

    private static Object fileKey(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key != null ? key : file;
    }

    private static OperatorException inUse(Path directory) {
        return new OperatorException(
                directory
                        + " is in use by another process. Stop that 'cyxcloud server', or use other"
                        + " directories. No data was changed");
    }
}
