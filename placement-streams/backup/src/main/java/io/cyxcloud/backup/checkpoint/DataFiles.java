package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.LoggedRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Writes records of the log as data files of bounded size. Blocking. */
final class DataFiles {
    /** Before compression. A reader holds a file's records in memory. */
    private static final int FILE_BYTES = 8 << 20;

    private DataFiles() {}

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
        List<BackupFile> files = new ArrayList<>();
        for (boolean isDone = false; !isDone; ) {
            LongSummaryStatistics sizes = new LongSummaryStatistics();
            try (var file = new ContainerFile<>(LogBackup.RECORDS)) {
                LogReader.Sink sink =
                        record -> {
                            LoggedRecord logged = LogExport.logged(record);
                            file.add(logged);
                            sizes.accept(logged.size());
                            observer.accept(record);
                        };
                isDone = reader.readTo(ends, _ -> sizes.getSum() < FILE_BYTES, sink);
                if (sizes.getCount() > 0) {
                    files.add(backup.add(checkpoint, file.finish(), sizes.getCount()));
                }
            }
            progress.proceed();
        }
        return files;
    }
}
