package io.cyxcloud.backup.restore;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.ManifestChain;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.log.LoggedRecord;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The intact files from which one log can be rebuilt: a checkpoint, unless the steps begin at the
 * origin of the log, and the steps that follow it. Immutable; its methods block.
 *
 * @param steps in order; the last one is consistent
 * @param warnings damage that loses nothing, because other files replace the damaged ones
 * @param loss why changes after {@link #recoveryPointMs} are in the backup but cannot be restored;
 *     null if there are none
 */
public record RestorePlan(
        LogBackup backup,
        @Nullable CheckpointManifest checkpoint,
        List<StepManifest> steps,
        List<String> warnings,
        @Nullable String loss) {
    public RestorePlan {
        steps = List.copyOf(steps);
        warnings = List.copyOf(warnings);
        if (checkpoint == null && steps.isEmpty()) {
            throw new IllegalArgumentException("a plan needs a checkpoint or a step");
        }
    }

    /** Returns the time before which every acknowledged change is restored, Unix ms. */
    public long recoveryPointMs() {
        return steps.isEmpty()
                ? Objects.requireNonNull(checkpoint).createdMs()
                : steps.getLast().createdMs();
    }

    /** Returns the first restored offset of each partition that does not start at 0. */
    public Map<TopicPartition, Long> startOffsets() {
        return checkpoint == null ? Map.of() : Offsets.byPartition(checkpoint.startOffsets());
    }

    /** Returns the end offsets by the base name of each topic. */
    public Map<String, List<Long>> endOffsets() {
        return steps.isEmpty()
                ? Objects.requireNonNull(checkpoint).endOffsets()
                : steps.getLast().endOffsets();
    }

    public List<StoreImage> stores() {
        return checkpoint == null ? List.of() : checkpoint.stores();
    }

    public long recordCount() {
        return checkpointRecords().stream().mapToLong(BackupFile::entryCount).sum()
                + steps.stream().mapToLong(StepManifest::recordCount).sum();
    }

    public long rowCount() {
        return stores().stream()
                .flatMap(image -> image.files().stream())
                .mapToLong(BackupFile::entryCount)
                .sum();
    }

    /**
     * Passes all records to the sink, in offset order within each partition.
     *
     * @throws OperatorException if a file was damaged or deleted after the plan was made
     */
    public void readRecords(Consumer<LoggedRecord> sink) throws IOException {
        for (BackupFile file : checkpointRecords()) {
            backup.read(file, LogBackup.RECORDS, sink);
        }
        ManifestChain chain = backup.steps();
        for (StepManifest step : steps) {
            if (step.recordCount() > 0) {
                chain.readRecords(step, sink);
            }
        }
    }

    RestorePlan withLoss(String reason) {
        return new RestorePlan(backup, checkpoint, steps, warnings, reason);
    }

    private List<BackupFile> checkpointRecords() {
        return checkpoint == null ? List.of() : checkpoint.records();
    }
}
