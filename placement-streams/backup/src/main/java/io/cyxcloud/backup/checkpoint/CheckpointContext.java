package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.files.ClusterFiles;
import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.events.checkpoint.ImageCut;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.placement.checkpoint.core.CheckpointSchedule;
import io.cyxcloud.placement.store.LiveRows;
import io.cyxcloud.runtime.config.LogConfig;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What an instance writes checkpoints with. It owns none of it.
 *
 * @param stableSinceMs a Unix time since which the partition count has not been growing, if any
 * @param tempDirectory holds sorted runs, which are unlinked as soon as they are opened, and the
 *     offsets of a baseline that is being written
 * @param liveRows read only if no checkpoint covers the beginning of a changelog
 * @param isOwn whether this instance folds the partition of an image; called on any thread
 * @param written receives the size in bytes of each new file of a checkpoint, on any thread
 */
public record CheckpointContext(
        LogConfig config,
        KafkaAccess kafka,
        EventLog log,
        Supplier<OptionalLong> stableSinceMs,
        ClusterFiles files,
        Path tempDirectory,
        LiveRows liveRows,
        Predicate<ImageCut> isOwn,
        LongConsumer written) {
    CheckpointSchedule schedule() {
        return CheckpointSchedule.of(
                config.checkpointEvery().toMillis(),
                config.retention().toMillis(),
                config.retentionSize().bytes());
    }

    ImageBatch.Resources imageResources() {
        return new ImageBatch.Resources(
                () -> LogExport.reader(kafka), tempDirectory, Workers.THREAD_COUNT);
    }

    ImageChannel openChannel() {
        return ImageChannel.open(kafka, log);
    }
}
