package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.RowCursor.Change;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.checkpoint.ImageCut;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.runtime.context.CloseableStack;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/** Writes one instance's share of a checkpoint's images, on several threads. Blocking. */
record ImageBatch(LogBackup backup, long checkpoint, ImageWriter.Mode mode, Resources resources) {
    /** What an instance writes images with. {@code readers} opens a reader of the changelogs. */
    record Resources(Supplier<LogReader> readers, Path tempDirectory, int threadCount) {}

    /** An image to write: a base, and its changelog up to an offset. */
    record Task(StoreImage base, TopicPartition changelog, long cut) {
        ImageCut id() {
            return new ImageCut(base.store(), base.partition(), cut);
        }

        /** Returns the files of the result and of the base that two checkpoints have added. */
        List<BackupFile> newFiles(StoreImage result, long checkpoint, long parent) {
            List<BackupFile> files = new ArrayList<>(LogBackup.addedBy(checkpoint, result.files()));
            files.addAll(LogBackup.addedBy(parent, base.files()));
            return files;
        }
    }

    /** An image, and those of its rows that hold the positions in the store's inputs. */
    record Written(StoreImage image, List<Change> positions) {}

    /** Receives each image on the thread that wrote it. */
    interface Sink {
        void accept(Task task, Written written, Progress progress)
                throws IOException, InterruptedException;
    }

    /**
     * Writes the images. No thread outlives the call.
     *
     * @param progress called on the calling thread
     * @param isNeeded asked between files, on any thread; a task is dropped once it is false
     */
    void write(List<Task> tasks, Progress progress, Predicate<Task> isNeeded, Sink sink)
            throws IOException, InterruptedException {
        BlockingQueue<LogReader> idle = new LinkedBlockingQueue<>();
        Workers.Work<Task, Task> work =
                (task, worker) -> {
                    Progress whileNeeded =
                            () -> {
                                worker.proceed();
                                if (!isNeeded.test(task)) {
                                    throw new CancellationException();
                                }
                            };
                    LogReader reader = idle.remove();
                    try {
                        whileNeeded.proceed();
                        sink.accept(task, write(task, reader, whileNeeded), whileNeeded);
                    } catch (CancellationException e) {
                        if (isNeeded.test(task)) {
                            throw e;
                        }
                    } finally {
                        idle.add(reader);
                    }
                    return task;
                };
        try (CloseableStack readers = new CloseableStack()) {
            while (idle.size() < Math.min(resources.threadCount, tasks.size())) {
                idle.add(readers.add(resources.readers.get()));
            }
            var _ = Workers.map(tasks, resources.threadCount, progress, work);
        }
    }

    private Written write(Task task, LogReader reader, Progress progress)
            throws IOException, InterruptedException {
        List<Change> positions = new ArrayList<>();
        Consumer<Change> observer =
                row -> {
                    if (row.key()[0] == 0) {
                        positions.add(row);
                    }
                };
        try (var writer =
                new ImageWriter(backup, task.base, resources.tempDirectory, checkpoint, progress)) {
            writer.read(reader, task.changelog, task.cut);
            return new Written(writer.write(task.cut, mode, observer), positions);
        }
    }
}
