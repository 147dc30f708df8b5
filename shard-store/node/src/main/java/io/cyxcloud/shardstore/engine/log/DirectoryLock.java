package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.events.file.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Locks a directory for one engine, across processes and within this one. The kernel releases the
 * lock when the process dies.
 */
public final class DirectoryLock implements AutoCloseable {
    private static final String FILE_NAME = "lock";

    private final Closeable file;

    private DirectoryLock(Closeable file) {
        this.file = file;
    }

    /**
     * Creates the directory if needed and locks it. Throws {@link StorageDirectoryException} if it
     * is already locked.
     */
    public static DirectoryLock acquire(Path directory) {
        try {
            DurableFiles.createDirectories(directory);
            return lock(directory, false, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new StorageDirectoryException(
                    "directory " + directory + " cannot be written: " + e.getMessage(), e);
        }
    }

    /** Does the same without write access. It admits the readers of other processes. */
    public static DirectoryLock acquireToRead(Path directory) {
        try {
            return lock(directory, true, StandardOpenOption.READ);
        } catch (NoSuchFileException _) {
            return new DirectoryLock(() -> {}); // An engine would have created the file.
        } catch (IOException e) {
            throw new StorageDirectoryException(
                    "directory " + directory + " cannot be read: " + e, e);
        }
    }

    private static DirectoryLock lock(Path directory, boolean isShared, OpenOption... options)
            throws IOException {
        FileChannel channel = FileChannel.open(directory.resolve(FILE_NAME), options);
        if (!tryLock(channel, isShared)) {
            channel.close();
            throw StorageDirectoryException.rejection(
                    "directory " + directory + " is in use by another process");
        }
        return new DirectoryLock(channel);
    }

    private static boolean tryLock(FileChannel channel, boolean isShared) throws IOException {
        try {
            return channel.tryLock(0, Long.MAX_VALUE, isShared) != null;
        } catch (OverlappingFileLockException e) {
            return false; // This process already holds the lock.
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw new StorageDirectoryException(
                    "failed to release the directory lock: " + e.getMessage(), e);
        }
    }
}
