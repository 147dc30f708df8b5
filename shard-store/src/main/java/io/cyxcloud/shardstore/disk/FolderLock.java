package io.cyxcloud.shardstore.disk;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Locks a directory for one engine, across processes and within this one. The kernel releases the lock when the process dies.
 */
final class FolderLock implements AutoCloseable {
    private static final String FILE_NAME = "lock";

    private final FileChannel channel;

    private FolderLock(FileChannel channel) {
        this.channel = channel;
    }

    /**
 * Creates the directory if needed and locks it. Throws {@link StorageFolderException} if it is already locked.
 */
    static FolderLock take(Path folder) {
        try {
            DurableFiles.createDirectories(folder);
            FileChannel channel =
                    FileChannel.open(
                            folder.resolve(FILE_NAME),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            if (!locked(channel)) {
                channel.close();
                throw StorageFolderException.refusal(
                        "directory " + folder + " is in use by another storage node");
            }
            return new FolderLock(channel);
        } catch (IOException e) {
            throw new StorageFolderException(
                    "directory " + folder + " cannot be written: " + e.getMessage(), e);
        }
    }

    private static boolean locked(FileChannel channel) throws IOException {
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
            throw new StorageFolderException("failed to release the directory lock: " + e.getMessage(), e);
        }
    }
}
