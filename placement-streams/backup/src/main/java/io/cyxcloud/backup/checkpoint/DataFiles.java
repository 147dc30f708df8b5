package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.LoggedRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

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

    /**
     * Copies the log from the reader's position into data files, and shows each record to an
     * observer.
     */
    static List<BackupFile> copy(
            LogReader reader,
            Map<TopicPartition, Long> ends,
            LogBackup backup,
            long checkpoint,
            LogReader.Sink observer,
            Progress progress)
            throws IOException, InterruptedException {
        try (var out = new DataFiles<>(backup, checkpoint, LogBackup.RECORDS)) {
            LogReader.Sink sink =
                    record -> {
                        LoggedRecord logged = LogExport.logged(record);
                        out.add(logged, logged.size());
                        observer.accept(record);
                    };
            while (!reader.readTo(ends, _ -> !out.isFull(), sink)) {
                var _ = out.flush();
                progress.proceed();
            }
            return out.flush();
        }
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
