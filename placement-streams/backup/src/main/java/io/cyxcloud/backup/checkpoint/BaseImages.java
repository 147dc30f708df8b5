package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.RowCursor;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.store.LiveRows;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The images into which a new checkpoint merges the changelogs. They are those of the previous
 * checkpoint. If that is lost and a changelog is truncated, they are copies of the live stores.
 * Blocking; confined to the leader's thread.
 */
final class BaseImages {
    private static final Logger LOG = LoggerFactory.getLogger(BaseImages.class);

    private final LiveRows liveRows;
    private final LogBackup backup;
    private final TruncatedTopics topics;
    private final StepWriter steps;
    private final Progress progress;

    /** The step number that names the files of the copies; 0 if there are none. */
    private long copyNumber;

    BaseImages(
            LiveRows liveRows,
            LogBackup backup,
            TruncatedTopics topics,
            StepWriter steps,
            Progress progress) {
        this.liveRows = liveRows;
        this.backup = backup;
        this.topics = topics;
        this.steps = steps;
        this.progress = progress;
    }

    /**
     * Returns the image of each changelog partition. Call it before the {@link Cuts} are taken,
     * which must include every row of a copy.
     *
     * @param previous the newest verified checkpoint; null if there is none
     * @throws OperatorException if a copy is needed of a store that this instance does not have
     */
    Map<TopicPartition, StoreImage> find(@Nullable CheckpointManifest previous)
            throws IOException, InterruptedException {
        deleteCopies();
        Map<TopicPartition, Long> beginnings = topics.offsets().startOffsets(topics.changelogs());
        Map<TopicPartition, StoreImage> images = new HashMap<>();
        for (AggregateKind kind : TruncatedTopics.stores()) {
            for (TopicPartition changelog : topics.changelogOf(kind)) {
                int partition = changelog.partition();
                long beginning = beginnings.getOrDefault(changelog, 0L);
                StoreImage image = in(previous, kind.store(), partition);
                images.put(
                        changelog,
                        image.changelogOffset() < beginning
                                ? copy(kind.store(), changelog, beginning)
                                : image);
            }
        }
        return images;
    }

    /** Returns a partition's image in a checkpoint, or else an empty one. */
    static StoreImage in(@Nullable CheckpointManifest checkpoint, String store, int partition) {
        return Optional.ofNullable(checkpoint)
                .flatMap(manifest -> manifest.image(store, partition))
                .orElse(new StoreImage(store, partition, 0, List.of()));
    }

    /**
     * Deletes the copies. Those that a crash leaves become obsolete like any unfinished checkpoint.
     */
    void deleteCopies() throws IOException {
        if (copyNumber > 0) {
            backup.deleteData(copyNumber);
            copyNumber = 0;
        }
    }

    boolean hasCopies() {
        return copyNumber > 0;
    }

    private StoreImage copy(String store, TopicPartition changelog, long beginning)
            throws IOException, InterruptedException {
        if (copyNumber == 0) {
            LOG.warn("No readable checkpoint covers {}; starting from the live stores", changelog);
            steps.open();
            copyNumber = steps.write().number();
        }
        RunWriter out = new RunWriter(backup, copyNumber, progress);
        LiveRows.Sink sink = (key, value) -> out.add(new RowCursor.Change(key, value));
        long from = liveRows.scan(store, changelog.partition(), sink).orElse(-1);
        if (from < beginning) {
            throw new OperatorException(
                    "no readable checkpoint has the truncated records of %s, and the leading instance has no current store of it. Bring back all disks, and keep the metadata instances' state directories"
                            .formatted(changelog));
        }
        return new StoreImage(store, changelog.partition(), from, out.finish());
    }
}
