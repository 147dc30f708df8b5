package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Locks a directory for one engine, across processes and within this one. The kernel releases the
 * lock when the process dies.
 */
public final class DirectoryLock implements AutoCloseable {
    private static final String FILE_NAME = "lock";

    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Creates the directory if needed and locks it. Throws {@link StorageDirectoryException} if it
     * is already locked.
     */
    public static DirectoryLock acquire(Path directory) {
        try {
            DurableFiles.createDirectories(directory);
            FileChannel channel =
                    FileChannel.open(
                            directory.resolve(FILE_NAME),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            if (!tryLock(channel)) {
                channel.close();
                throw StorageDirectoryException.rejection(
                        "directory " + directory + " is in use by another process");
            }
            return new DirectoryLock(channel);
        } catch (IOException e) {
            throw new StorageDirectoryException(
                    "directory " + directory + " cannot be written: " + e.getMessage(), e);
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false; // This process already holds the lock.
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new StorageDirectoryException(
                    "failed to release the directory lock: " + e.getMessage(), e);
        }
    }
}
