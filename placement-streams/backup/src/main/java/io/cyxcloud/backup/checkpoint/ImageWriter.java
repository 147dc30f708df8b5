package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.StateRow;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Builds the store images of one checkpoint by merging the previous images with the committed
 * changelog records after them. Blocking and not thread-safe.
 */
final class ImageWriter {
    private static final long SORT_BYTES_MAX = 16L << 20;

    private final LogBackup backup;
    private final LogReader reader;
    private final Path tempDirectory;
    private final long checkpoint;
    private final Progress progress;

    ImageWriter(
            LogBackup backup,
            LogReader reader,
            Path tempDirectory,
            long checkpoint,
            Progress progress) {
        this.backup = backup;
        this.reader = reader;
        this.tempDirectory = tempDirectory;
        this.checkpoint = checkpoint;
        this.progress = progress;
    }

    /**
     * Writes the rows of a store's partition as of an offset of its changelog.
     *
     * @param base the rows before some earlier offset
     * @param observer receives each row
     */
    StoreImage write(
            StoreImage base, TopicPartition changelog, long cut, Consumer<StateRow> observer)
            throws IOException, InterruptedException {
        if (cut < base.changelogOffset()) {
            throw new OperatorException(
                    "%s ends at offset %d, but a checkpoint has its records up to %d: the log has lost records"
                            .formatted(changelog, cut, base.changelogOffset()));
        }
        try (SortedChanges sorted = new SortedChanges(tempDirectory, SORT_BYTES_MAX);
                DataFiles<StateRow> out = new DataFiles<>(backup, checkpoint, LogBackup.ROWS)) {
            reader.seek(Map.of(changelog, base.changelogOffset()));
            while (!reader.readTo(
                    Map.of(changelog, cut),
                    _ -> !sorted.isFull(),
                    record -> {
                        if (record.key() != null) {
                            sorted.put(record.key(), record.value());
                        }
                    })) {
                sorted.spill();
                progress.proceed();
            }
            merge(base, sorted.sorted(), out, observer);
            return new StoreImage(base.store(), base.partition(), cut, out.flush());
        }
    }

    private void merge(
            StoreImage base,
            SortedChanges.Cursor changes,
            DataFiles<StateRow> out,
            Consumer<StateRow> observer)
            throws IOException, InterruptedException {
        SortedChanges.Change change = changes.next();
        for (BackupFile file : base.files()) {
            List<StateRow> rows = new ArrayList<>();
            backup.read(file, LogBackup.ROWS, rows::add);
            for (StateRow row : rows) {
                byte[] key = row.key().toArray();
                boolean replaced = false;
                while (change != null && Arrays.compareUnsigned(change.key(), key) <= 0) {
                    replaced = Arrays.equals(change.key(), key);
                    add(change, out, observer);
                    change = changes.next();
                }
                if (!replaced) {
                    add(row, out, observer);
                }
            }
        }
        for (; change != null; change = changes.next()) {
            add(change, out, observer);
        }
    }

    private void add(
            SortedChanges.Change change, DataFiles<StateRow> out, Consumer<StateRow> observer)
            throws IOException, InterruptedException {
        byte[] value = change.value();
        if (value != null) {
            add(new StateRow(Bytes.copyOf(change.key()), Bytes.copyOf(value)), out, observer);
        }
    }

    private void add(StateRow row, DataFiles<StateRow> out, Consumer<StateRow> observer)
            throws IOException, InterruptedException {
        observer.accept(row);
        out.add(row, row.key().size() + row.value().size());
        if (out.isFull()) {
            var _ = out.flush();
            progress.proceed();
        }
    }
}
