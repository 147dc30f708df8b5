package io.cyxcloud.shardstore.disk;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Holds a folder for one engine, across processes and within one. The kernel drops it on death. */
final class FolderLock implements AutoCloseable {
    private static final String FILE_NAME = "lock";

    private final FileChannel channel;

    private FolderLock(FileChannel channel) {
        this.channel = channel;
    }

    /** Makes the folder when needed; throws {@link StorageFolderException} when it is taken. */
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
                        "folder " + folder + " is in use by another storage node");
            }
            return new FolderLock(channel);
        } catch (IOException e) {
            throw new StorageFolderException(
                    "folder " + folder + " cannot be written: " + e.getMessage(), e);
        }
    }

    private static boolean locked(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false; // held by this process
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new StorageFolderException("lock not released: " + e.getMessage(), e);
        }
    }
}
