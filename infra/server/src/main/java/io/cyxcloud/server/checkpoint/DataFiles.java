package io.cyxcloud.server.checkpoint;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.server.backup.LogBackup;
import io.cyxcloud.server.backup.core.BackupFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Writes a sequence of rows or records as data files of bounded size. Not thread-safe. */
final class DataFiles<T extends Record> implements AutoCloseable {
    /** Before compression. A reader holds a file's entries in memory. */
    private static final int FILE_BYTES = 8 << 20;

    private final LogBackup backup;
    private final long checkpoint;
    private final AvroCodec<T> codec;
    private final List<BackupFile> written = new ArrayList<>();
    private ContainerFile<T> open;
    private long sizeBytes;
    private long entryCount;

    DataFiles(LogBackup backup, long checkpoint, AvroCodec<T> codec) {
        this.backup = backup;
        this.checkpoint = checkpoint;
        this.codec = codec;
        this.open = new ContainerFile<>(codec);
    }

    void add(T entry, int entryBytes) {
        open.add(entry);
        sizeBytes += entryBytes;
        entryCount++;
    }

    /** Returns whether {@link #flush} should be called. */
    boolean isFull() {
        return sizeBytes >= FILE_BYTES;
    }

    /** Stores the open file unless it is empty, and returns all files so far. */
    List<BackupFile> flush() throws IOException {
        if (entryCount > 0) {
            written.add(backup.add(checkpoint, open.finish(), entryCount));
            open = new ContainerFile<>(codec);
            sizeBytes = 0;
            entryCount = 0;
        }
        return written;
    }

    @Override
    public void close() {
        open.close();
    }
}
