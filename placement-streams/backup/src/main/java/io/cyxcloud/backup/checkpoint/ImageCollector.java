package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.checkpoint.ImageBatch.Task;
import io.cyxcloud.backup.checkpoint.ImageBatch.Written;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.events.checkpoint.CheckpointEvent;
import io.cyxcloud.events.checkpoint.CheckpointEvent.ImageWritten;
import io.cyxcloud.events.checkpoint.CheckpointEvent.ImagesRequested;
import io.cyxcloud.events.checkpoint.ImageCut;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains the images of one checkpoint from each {@link ImageOwner}. Blocking; confined to the
 * leader's thread.
 *
 * <p>Any instance can write any image, so there are no claims or leases. The leader also writes the
 * images that are late, and the first result counts, as with the backup tasks of Dean and Ghemawat,
 * "MapReduce", 2004. No manifest names the loser's files, and they become obsolete by their number.
 */
final class ImageCollector {
    static final Duration WAIT_MIN = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(ImageCollector.class);

    private final ImageBatch batch;
    private final @Nullable CheckpointManifest parent;
    private final long parentNumber;
    private final Progress progress;
    private final Map<ImageCut, Task> requested = new LinkedHashMap<>();
    private final Map<ImageCut, Written> results = new ConcurrentHashMap<>();
    private final Set<BackupFile> verified = new HashSet<>();
    private long lastResultNs;

    ImageCollector(ImageBatch batch, @Nullable CheckpointManifest parent, Progress progress) {
        this.batch = batch;
        this.parent = parent;
        this.parentNumber = parent == null ? 0 : parent.number();
        this.progress = progress;
    }

    /**
     * Returns the images in the order of the tasks.
     *
     * @param isOwn selects the images that no other instance is asked for
     * @param waitMin an image is late after this time, and twice that of the latest result
     */
    List<Written> collect(
            List<Task> tasks,
            Predicate<ImageCut> isOwn,
            Supplier<ImageChannel> channels,
            Duration waitMin)
            throws IOException, InterruptedException {
        List<Task> own = new ArrayList<>();
        for (Task task : tasks) {
            ImageCut id = task.id();
            // An owner cannot find a base that was copied from the live stores.
            if (isOwn.test(id)
                    || !task.base().equals(BaseImages.in(parent, id.store(), id.partition()))) {
                own.add(task);
            } else {
                requested.put(id, task);
            }
        }
        if (requested.isEmpty()) {
            write(own, progress);
        } else {
            try (ImageChannel channel = channels.get()) {
                share(own, channel, waitMin);
            }
        }
        return tasks.stream().map(task -> Objects.requireNonNull(results.get(task.id()))).toList();
    }

    /** Returns the files that the owners have read back from the disks. */
    Set<BackupFile> verified() {
        return verified;
    }

    private void share(List<Task> own, ImageChannel channel, Duration waitMin)
            throws IOException, InterruptedException {
        channel.append(
                new ImagesRequested(
                        batch.backup().id().toString(),
                        batch.checkpoint(),
                        parentNumber,
                        batch.mode().name(),
                        List.copyOf(requested.keySet())));
        long startNs = System.nanoTime();
        write(own, progress);
        lastResultNs = System.nanoTime();
        while (!missing().isEmpty()
                && System.nanoTime() - startNs
                        < Math.max(waitMin.toNanos(), 2 * (lastResultNs - startNs))) {
            receive(channel);
        }
        LOG.info(
                "Other instances wrote {} images; {} are late",
                requested.size() - missing().size(),
                missing().size());
        write(missing(), () -> receive(channel));
    }

    private void write(List<Task> tasks, Progress meanwhile)
            throws IOException, InterruptedException {
        batch.write(
                tasks,
                meanwhile,
                this::isMissing,
                (task, written, _) -> results.putIfAbsent(task.id(), written));
    }

    private void receive(ImageChannel channel) throws IOException, InterruptedException {
        progress.proceed();
        for (CheckpointEvent event :
                missing().isEmpty() ? List.<CheckpointEvent>of() : channel.poll()) {
            if (event instanceof ImageWritten report
                    && report.log().equals(batch.backup().id().toString())
                    && report.checkpoint() == batch.checkpoint()
                    && requested.containsKey(report.cut())) {
                Task task = Objects.requireNonNull(requested.get(report.cut()));
                Written written = batch.backup().document(report.file(), Written.class);
                results.putIfAbsent(task.id(), written);
                verified.addAll(task.newFiles(written.image(), batch.checkpoint(), parentNumber));
                lastResultNs = System.nanoTime();
            }
        }
    }

    private List<Task> missing() {
        return requested.values().stream().filter(this::isMissing).toList();
    }

    private boolean isMissing(Task task) {
        return !results.containsKey(task.id());
    }
}
