package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.checkpoint.ImageBatch.Task;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.checkpoint.CheckpointEvent;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.checkpoint.CheckpointEvent.ImageWritten;
import io.cyxcloud.events.checkpoint.CheckpointEvent.ImagesRequested;
import io.cyxcloud.events.checkpoint.ImageCut;
import io.cyxcloud.placement.checkpoint.core.CheckpointStage;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.server.PlacementService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Writes and verifies the images of this instance's partitions for the {@link ImageCollector}. It
 * only adds files, and repeats nothing that fails. Blocking and confined to one thread.
 */
final class ImageOwner implements AutoCloseable {
    private final ImageChannel channel;
    private final Function<LogId, LogBackup> backups;
    private final BackupStore onDisks;
    private final ImageBatch.Resources resources;
    private final Predicate<ImageCut> isOwn;
    private volatile @Nullable ImagesRequested open;
    private @Nullable ImagesRequested served;

    /** Takes ownership of the channel. */
    ImageOwner(
            ImageChannel channel,
            Function<LogId, LogBackup> backups,
            BackupStore onDisks,
            ImageBatch.Resources resources,
            Predicate<ImageCut> isOwn) {
        this.channel = channel;
        this.backups = backups;
        this.onDisks = onDisks;
        this.resources = resources;
        this.isOwn = isOwn;
    }

    /** Waits up to half a second for a request, and serves it. */
    void poll() throws IOException, InterruptedException {
        receive();
        ImagesRequested request = open;
        if (request != null && !request.equals(served)) {
            served = request;
            List<ImageCut> own = request.cuts().stream().filter(isOwn).toList();
            if (!own.isEmpty()) {
                serve(request, own);
            }
        }
    }

    @Override
    public void close() {
        channel.close();
    }

    private void receive() throws InterruptedException {
        for (CheckpointEvent event : channel.poll()) {
            if (event instanceof ImagesRequested request) {
                open = request;
            } else if (event instanceof CheckpointStatus status
                    && !status.activity().equals(CheckpointStage.FILES.activity())) {
                open = null;
            }
        }
    }

    private void serve(ImagesRequested request, List<ImageCut> own)
            throws IOException, InterruptedException {
        LogBackup backup = backups.apply(LogId.parse(request.log()).orElseThrow());
        LogBackup readBack = new LogBackup(onDisks, backup.id());
        long number = request.checkpoint();
        ImageBatch.Sink report =
                (task, written, progress) -> {
                    for (BackupFile file :
                            task.newFiles(written.image(), number, request.parent())) {
                        readBack.verify(file);
                        progress.proceed();
                    }
                    String file = backup.addDocument(number, written);
                    channel.append(new ImageWritten(request.log(), number, task.id(), file));
                };
        new ImageBatch(backup, number, ImageWriter.Mode.valueOf(request.mode()), resources)
                .write(
                        tasks(backup, request.parent(), own),
                        this::receive,
                        task -> request.equals(open) && isOwn.test(task.id()),
                        report);
    }

    /** A request from before a purge fails here, or on the truncated changelog. */
    private static List<Task> tasks(LogBackup backup, long parentNumber, List<ImageCut> cuts)
            throws IOException {
        CheckpointManifest parent = parentNumber == 0 ? null : backup.checkpoint(parentNumber);
        List<Task> tasks = new ArrayList<>();
        for (ImageCut cut : cuts) {
            String changelog =
                    DerivedTopics.changelog(PlacementService.applicationId(), cut.store());
            tasks.add(
                    new Task(
                            BaseImages.in(parent, cut.store(), cut.partition()),
                            new TopicPartition(changelog, cut.partition()),
                            cut.offset()));
        }
        return tasks;
    }
}
