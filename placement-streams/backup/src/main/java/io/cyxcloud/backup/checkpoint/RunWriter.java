package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.backup.format.RowCursor.Change;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.KeyRange;
import io.cyxcloud.events.log.StateRow;
import io.cyxcloud.events.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Writes sorted changes as the files of one run. Blocking and not thread-safe. */
final class RunWriter {
    /**
     * Sizes are before compression. A reader holds one file of each run, and an erasure reads as
     * much, so files start small. They grow with the run, which keeps the manifest short.
     */
    private static final int FILE_BYTES_MIN = 1 << 20;

    private static final int FILE_BYTES_MAX = 8 << 20;
    private static final int GROWTH_DIVISOR = 16;

    /**
     * A smaller run is not shared, but merged into the next one. A smaller table gets no file of
     * its own.
     */
    private static final int SMALL_BYTES = 128 << 10;

    private final LogBackup backup;
    private final long checkpoint;
    private final Progress progress;
    private final Predicate<KeyRange> isShortLived;
    private final List<BackupFile> files = new ArrayList<>();
    private final List<Change> buffer = new ArrayList<>();
    private long runBytes;
    private long bufferBytes;
    private long tableBytes;

    /** The index in the buffer at which the last change's table begins. */
    private int tableIndex;

    RunWriter(LogBackup backup, long checkpoint, Progress progress) {
        this(backup, checkpoint, progress, _ -> false);
    }

    /** Creates a writer that does not share the files with certain keys. */
    RunWriter(
            LogBackup backup,
            long checkpoint,
            Progress progress,
            Predicate<KeyRange> isShortLived) {
        this.isShortLived = isShortLived;
        this.backup = backup;
        this.checkpoint = checkpoint;
        this.progress = progress;
    }

    void add(Change change) throws IOException, InterruptedException {
        if (buffer.isEmpty() || buffer.getLast().key()[0] != change.key()[0]) {
            if (tableBytes >= SMALL_BYTES) {
                flush(buffer.size());
            }
            tableIndex = buffer.size();
            tableBytes = 0;
        }
        buffer.add(change);
        runBytes += change.sizeBytes();
        bufferBytes += change.sizeBytes();
        tableBytes += change.sizeBytes();
        if (tableBytes >= SMALL_BYTES) {
            flush(tableIndex);
        }
        if (bufferBytes >= Math.clamp(runBytes / GROWTH_DIVISOR, FILE_BYTES_MIN, FILE_BYTES_MAX)) {
            flush(buffer.size());
        }
    }

    List<BackupFile> finish() throws IOException, InterruptedException {
        flush(buffer.size());
        return files;
    }

    /** Stores changes as one file. */
    static BackupFile store(LogBackup backup, long checkpoint, List<Change> changes, boolean shared)
            throws IOException {
        List<KeyRange> keys = new ArrayList<>();
        try (ContainerFile<StateRow> file = new ContainerFile<>(LogBackup.ROWS)) {
            int first = 0;
            for (int index = 0; index < changes.size(); index++) {
                byte[] key = changes.get(index).key();
                file.add(
                        new StateRow(
                                Bytes.copyOf(key), LogExport.bytes(changes.get(index).value())));
                if (index + 1 == changes.size() || changes.get(index + 1).key()[0] != key[0]) {
                    keys.add(KeyRange.of(changes.get(first).key(), key));
                    first = index + 1;
                }
            }
            return backup.add(checkpoint, file.finish(), changes.size(), shared, keys);
        }
    }

    private void flush(int count) throws IOException, InterruptedException {
        if (count > 0) {
            List<Change> changes = buffer.subList(0, count);
            KeyRange keys = KeyRange.of(changes.getFirst().key(), changes.getLast().key());
            boolean shared = runBytes >= SMALL_BYTES && !isShortLived.test(keys);
            files.add(store(backup, checkpoint, changes, shared));
            bufferBytes -= changes.stream().mapToLong(Change::sizeBytes).sum();
            changes.clear();
            tableIndex = 0;
            progress.proceed();
        }
    }
}
