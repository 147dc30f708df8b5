package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogChanges;
import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.backup.format.ManifestChain;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the steps of the cluster's backup. Blocking; confined to the leader's thread. */
final class StepWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StepWriter.class);

    private final KafkaAccess kafka;
    private final LogBackup backup;
    private final TruncatedTopics topics;
    private final LogReader reader;
    private final LogChanges changes;
    private final long reportedMs;
    private @Nullable LogExport export;
    private @Nullable Map<TopicPartition, Long> scanned;
    private boolean unsaved;
    private long changedMs;
    private long recoveryPointMs;
    private long firstStepMs;

    /** The last step at which a recovery would stop, unless it starts from a checkpoint there. */
    private long brokenAt;

    StepWriter(
            KafkaAccess kafka, LogBackup backup, TruncatedTopics topics, CheckpointStatus before) {
        this.kafka = kafka;
        this.backup = backup;
        this.topics = topics;
        this.reader = LogExport.reader(kafka);
        this.changes = new LogChanges(reader);
        this.changedMs = Math.min(before.changedMs(), System.currentTimeMillis());
        this.reportedMs = before.atMs();
        this.recoveryPointMs = before.recoveryPointMs();
    }

    /** Writes a step if a client has changed something since the last one. */
    void saveChanges() throws IOException, InterruptedException {
        open();
        long startMs = System.currentTimeMillis();
        List<TopicPartition> partitions = new ArrayList<>(topics.exported());
        partitions.addAll(topics.changelogOf(AggregateKind.OBJECTS));
        Map<TopicPartition, Long> ends = topics.offsets().committed(partitions);
        if (changes.between(Objects.requireNonNull(scanned), ends)) {
            unsaved = true;
            changedMs = System.currentTimeMillis();
        }
        scanned = ends;
        if (unsaved) {
            var _ = write();
        }
        recoveryPointMs = startMs;
    }

    /**
     * Finds the last step, unless it is known. From then on {@link #write} fails if another leader
     * writes a step first.
     */
    void open() throws IOException, InterruptedException {
        if (export != null) {
            return;
        }
        ManifestChain chain = backup.steps();
        List<Long> numbers = chain.numbers();
        Optional<StepManifest> last =
                numbers.isEmpty() ? Optional.empty() : find(chain, numbers.getLast());
        if (scanned == null) {
            resume(chain, numbers, last);
        }
        BackupStore store = backup.files().under("steps/");
        export = new LogExport(kafka, store, last.isPresent(), this::onStep);
        try {
            if (!export.logId().equals(backup.id().toString())) {
                throw new OperatorException("the log has started a new generation");
            }
            if (last.isEmpty()) {
                export.startAtBeginning();
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            closeExport();
            throw e;
        }
    }

    /** Writes a consistent step, even an empty one. Call {@link #open} first. */
    StepManifest write() throws IOException, InterruptedException {
        LogExport open = Objects.requireNonNull(export, "not open");
        try {
            StepManifest step;
            try {
                step = open.runAlways();
            } catch (LogExport.GapException e) {
                if (!backup.steps().numbers().contains(lastNumber())
                        || backup.steps().numbers().getLast() > lastNumber()) {
                    throw e; // Another leader has moved on.
                }
                LOG.warn("Starting a new chain of steps: {}", e.getMessage());
                open.startAtBeginning();
                step = open.runAlways();
            }
            unsaved = false;
            return step;
        } catch (IOException | InterruptedException | RuntimeException e) {
            closeExport();
            throw e;
        }
    }

    /** Returns the number of the last known step; 0 if none is known. */
    long lastNumber() {
        return export == null ? 0 : export.last().map(StepManifest::number).orElse(0L);
    }

    /** Returns whether the steps continue a checkpoint, or the origin of the log for number 0. */
    boolean continues(long checkpoint) {
        return brokenAt <= checkpoint;
    }

    long changedMs() {
        return changedMs;
    }

    long recoveryPointMs() {
        return recoveryPointMs;
    }

    /** Returns the time of the first step after the newest checkpoint; 0 if there is none. */
    long firstStepMs() {
        return firstStepMs;
    }

    @Override
    public void close() {
        try (reader) {
            closeExport();
        }
    }

    /** Takes over from the previous leader, and checks the steps after the newest checkpoint. */
    private void resume(ManifestChain chain, List<Long> numbers, Optional<StepManifest> last)
            throws IOException {
        Map<TopicPartition, Long> positions = new HashMap<>();
        long base = 0;
        for (String name : backup.checkpoints().stream().limit(1).toList()) {
            try {
                CheckpointManifest newest = backup.checkpoint(name);
                base = newest.step();
                positions.putAll(VerifiedCheckpoints.changelogOffsets(newest));
            } catch (OperatorException e) {
                LOG.debug("The verification of checkpoints will report this", e);
            }
        }
        for (long number = numbers.isEmpty() ? 0 : numbers.getLast(); number > base; number--) {
            Optional<StepManifest> step = find(chain, number);
            if (step.isEmpty() || startsWithoutBase(step.get())) {
                brokenAt = number;
                break;
            }
            firstStepMs = step.get().createdMs();
        }
        last.ifPresent(step -> positions.putAll(Offsets.byPartition(step.endOffsets())));
        unsaved = last.isEmpty() || !last.get().consistent();
        // The previous leader may have stopped before it reported the changes in its last step.
        if (unsaved || last.orElseThrow().createdMs() >= reportedMs) {
            changedMs = System.currentTimeMillis();
        }
        scanned = positions;
    }

    private void onStep(StepManifest step) {
        if (startsWithoutBase(step)) {
            brokenAt = step.number();
        }
        if (firstStepMs == 0) {
            firstStepMs = step.createdMs();
        }
    }

    private static boolean startsWithoutBase(StepManifest step) {
        return step.previousDigest().isEmpty() && !(step.number() == 1 && step.isOrigin());
    }

    private static Optional<StepManifest> find(ManifestChain chain, long number)
            throws IOException {
        try {
            return Optional.of(chain.read(number).manifest());
        } catch (OperatorException e) {
            LOG.warn("A new checkpoint will replace a damaged step: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private void closeExport() {
        LogExport open = export;
        export = null;
        if (open != null) {
            open.close();
        }
    }
}
