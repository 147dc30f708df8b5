package io.cyxcloud.backup.restore;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.Checkpoints;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.ManifestChain;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the log and the files to restore, and verifies each of them, so that damage is found
 * before the brokers are changed. Only reads. Blocking.
 *
 * <p>An {@link IOException} means that a file cannot be read now, and is never treated as damage.
 */
public final class RestorePlanner {
    private RestorePlanner() {}

    /**
     * Plans the restore of the latest log in a backup or an export.
     *
     * @param wanted the log to restore; null to choose the one that replaced all others
     * @throws OperatorException if no log can be restored, or several are candidates
     */
    public static RestorePlan choose(
            BackupStore root, @Nullable LogId wanted, Consumer<String> progress)
            throws IOException {
        List<LogId> logs = LogBackup.logs(root);
        if (logs.isEmpty()) {
            throw new OperatorException("there is no log in " + root);
        }
        if (wanted != null) {
            if (!logs.contains(wanted)) {
                throw new OperatorException(
                        "%s has no log %s, only %s".formatted(root, wanted, logs));
            }
            return plan(new LogBackup(root, wanted), progress);
        }
        List<String> failures = new ArrayList<>();
        for (LogId id : logs.reversed()) {
            RestorePlan plan;
            try {
                plan = plan(new LogBackup(root, id), progress);
            } catch (OperatorException e) {
                failures.add(String.valueOf(e.getMessage()));
                continue;
            }
            requireNoRival(root, logs, plan);
            return failures.isEmpty() ? plan : plan.withLoss(String.join("; ", failures));
        }
        throw new OperatorException(String.join("; ", failures));
    }

    /**
     * Plans the restore of one log, from its newest intact checkpoint.
     *
     * @throws OperatorException if it has neither an intact checkpoint nor steps from its origin
     */
    public static RestorePlan plan(LogBackup backup, Consumer<String> progress) throws IOException {
        List<String> warnings = new ArrayList<>();
        CheckpointManifest intact =
                Checkpoints.of(backup)
                        .load(
                                (_, checkpoint) -> verified(backup, checkpoint, progress),
                                warnings::add)
                        .orElse(null);
        progress.accept("verifying the steps of log " + backup.id());
        return withSteps(backup, intact, warnings);
    }

    /** Returns the power of two by which a log in a backup has outgrown a partition count. */
    static int growthFactor(BackupStore root, int objectPartitions, Consumer<String> progress)
            throws IOException {
        int factor = 1;
        for (LogId id : LogBackup.logs(root)) {
            try {
                int count =
                        new LogBackup(root, id)
                                .steps()
                                .last()
                                .map(step -> step.manifest().endOffsets())
                                .map(ends -> ends.get(Topics.OBJECT_COMMANDS.baseName()))
                                .map(List::size)
                                .orElse(0);
                factor = Math.max(factor, Integer.highestOneBit(count / objectPartitions));
            } catch (IOException | OperatorException e) {
                progress.accept(
                        "cannot tell whether log %s has grown: %s".formatted(id, e.getMessage()));
            }
        }
        return factor;
    }

    private static CheckpointManifest verified(
            LogBackup backup, CheckpointManifest checkpoint, Consumer<String> progress)
            throws IOException {
        progress.accept(
                "verifying checkpoint %d of log %s".formatted(checkpoint.number(), backup.id()));
        for (BackupFile file : checkpoint.files()) {
            var _ = backup.content(file);
        }
        return checkpoint;
    }

    private static RestorePlan withSteps(
            LogBackup backup, @Nullable CheckpointManifest checkpoint, List<String> warnings)
            throws IOException {
        ManifestChain chain = backup.steps();
        List<Long> numbers = chain.numbers();
        long lastNumber = numbers.isEmpty() ? 0 : numbers.getLast();
        Map<String, List<Long>> offsets = checkpoint == null ? Map.of() : checkpoint.endOffsets();
        List<StepManifest> steps = new ArrayList<>();
        String digest = "";
        String loss = null;
        try {
            for (long n = checkpoint == null ? 1 : checkpoint.step() + 1; n <= lastNumber; n++) {
                ManifestChain.Link link = chain.read(n);
                StepManifest step = link.manifest();
                requireContinues(backup, step, offsets, digest);
                LongAdder count = new LongAdder();
                chain.readRecords(step, _ -> count.increment());
                if (count.sum() != step.recordCount()) {
                    throw new OperatorException(step.file() + " has a wrong number of records");
                }
                steps.add(step);
                offsets = step.endOffsets();
                digest = link.digest();
            }
        } catch (OperatorException e) {
            loss = e.getMessage();
        }
        while (!steps.isEmpty() && !steps.getLast().consistent()) {
            steps.removeLast();
        }
        if (checkpoint == null && steps.isEmpty()) {
            warnings.add(Objects.requireNonNullElse(loss, "it has no complete step"));
            throw new OperatorException(
                    "log %s cannot be restored: %s"
                            .formatted(backup.id(), String.join("; ", warnings)));
        }
        long covered = Math.max(lastNumber, checkpoint == null ? 0 : checkpoint.number());
        if (loss == null && backup.lastCheckpointNumber() > covered) {
            loss = "the steps before the newest checkpoint are missing";
        }
        return new RestorePlan(backup, checkpoint, steps, warnings, loss);
    }

    private static void requireContinues(
            LogBackup backup, StepManifest step, Map<String, List<Long>> offsets, String digest) {
        Map<TopicPartition, Long> ends = Offsets.byPartition(offsets);
        boolean contiguous =
                Offsets.byPartition(step.startOffsets()).entrySet().stream()
                        .allMatch(start ->
                                start.getValue().equals(ends.getOrDefault(start.getKey(), 0L)));
        boolean linked =
                digest.isEmpty()
                        || step.previousDigest().isEmpty()
                        || step.previousDigest().equals(digest);
        if (!contiguous || !linked) {
            throw new OperatorException(
                    "step %d in %s does not continue an intact checkpoint or step"
                            .formatted(step.number(), backup.files()));
        }
    }

    /** A log replaces another only if it has a higher generation and has been written later. */
    private static void requireNoRival(BackupStore root, List<LogId> logs, RestorePlan plan)
            throws IOException {
        LogId chosen = plan.backup().id();
        List<String> rivals = new ArrayList<>();
        for (LogId other : logs) {
            if (other.equals(chosen) || other.generation() > chosen.generation()) {
                continue;
            }
            long lastMs = lastStepMs(new LogBackup(root, other));
            // Generations on the same brokers follow each other, whatever the clocks say.
            if (!other.cluster().equals(chosen.cluster())
                    && (other.generation() == chosen.generation()
                            || lastMs > plan.recoveryPointMs())) {
                rivals.add(describe(other, lastMs));
            }
        }
        if (!rivals.isEmpty()) {
            rivals.addFirst(describe(chosen, plan.recoveryPointMs()));
            throw new OperatorException(
                    "%s has several logs: %s. Choose one with --log"
                            .formatted(root, String.join(", ", rivals)));
        }
    }

    private static long lastStepMs(LogBackup backup) throws IOException {
        try {
            return backup.steps().last().map(link -> link.manifest().createdMs()).orElse(0L);
        } catch (OperatorException e) {
            return 0;
        }
    }

    private static String describe(LogId id, long lastMs) {
        return lastMs == 0
                ? id.toString()
                : "%s (up to %s)".formatted(id, Instant.ofEpochMilli(lastMs));
    }
}
