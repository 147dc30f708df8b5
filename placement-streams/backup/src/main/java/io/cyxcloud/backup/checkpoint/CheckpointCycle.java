package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.archive.ArchiveExpiry;
import io.cyxcloud.backup.archive.ArchiveWriter;
import io.cyxcloud.backup.archive.FileArchive;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.checkpoint.core.CheckpointSchedule;
import io.cyxcloud.placement.checkpoint.core.CheckpointStage;
import io.cyxcloud.placement.checkpoint.core.KeptCheckpoints;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link CheckpointStage}s for one log, and decides when. It keeps nothing that its
 * successor could not find in the files and on the brokers. Confined to the leader's thread.
 */
final class CheckpointCycle {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointCycle.class);

    /** A scheduled checkpoint is written even if the folds are behind. */
    private static final Duration FOLD_WAIT = Duration.ofSeconds(10);

    private static final Duration PURGE_FOLD_WAIT = Duration.ofMinutes(2);
    private static final Duration EXPIRE_INTERVAL_MAX = Duration.ofHours(1);
    private static final Duration MEASURE_INTERVAL = Duration.ofSeconds(20);

    /** Fewer records are not worth another archive file for each partition. */
    private static final long UNARCHIVED_COMMANDS_MAX = 4_000;

    private final CheckpointContext context;
    private final CheckpointSchedule schedule;
    private final Admin admin;
    private final TruncatedTopics topics;
    private final LogBackup backup;
    private final StepWriter steps;
    private final Truncation truncation;
    private final Progress progress;
    private final VerifiedCheckpoints verified;
    private final ArchiveWriter archive;
    private final ArchiveExpiry expiry;
    private final BaseImages bases;
    private final LogGrowth growth;

    private Map<TopicPartition, Long> archived = Map.of();
    private long measuredNs = System.nanoTime();
    private long nextArchiveNs = System.nanoTime();
    private long nextExpireNs = System.nanoTime();

    /** Short at first, because the disks report lost files soon after a recovery. */
    private long expirePauseMs = 30_000;

    /** The number of this leader's checkpoint that failed before its manifest; 0 if none did. */
    private long abandoned;

    CheckpointCycle(
            CheckpointContext context,
            Admin admin,
            TruncatedTopics topics,
            LogBackup backup,
            StepWriter steps,
            Truncation truncation,
            Progress progress) {
        this.context = context;
        this.schedule = context.schedule();
        this.growth = new LogGrowth(schedule.logBytesMax());
        this.admin = admin;
        this.topics = topics;
        this.backup = backup;
        this.steps = steps;
        this.truncation = truncation;
        this.progress = progress;
        this.bases = new BaseImages(context.liveRows(), backup, topics, steps, progress);
        this.verified =
                new VerifiedCheckpoints(
                        backup,
                        new LogBackup(context.files().diskFiles(), backup.id()),
                        context.config().checkpointEvery());
        this.archive =
                new ArchiveWriter(
                        context.kafka(),
                        new ObservedStore(context.files(), progress),
                        Duration.ofMillis(context.schedule().archiveWaitMs()));
        this.expiry =
                new ArchiveExpiry(
                        new ObservedStore(context.files(), progress),
                        context.config().archiveRetention(),
                        backup.id().generation(),
                        this::snapshot,
                        this::cover);
    }

    /** Measures the log. */
    void measure() throws InterruptedException {
        growth.onSizes(topics.sizes());
        measuredNs = System.nanoTime();
    }

    /** Measures the log during long work, and returns whether it did. A failure ends no work. */
    boolean measureIfDue() throws InterruptedException {
        if (System.nanoTime() - measuredNs < MEASURE_INTERVAL.toNanos()) {
            return false;
        }
        try {
            measure();
            return true;
        } catch (LogUnavailableException e) {
            LOG.debug("Cannot measure the log", e);
            measuredNs = System.nanoTime();
            return false;
        }
    }

    /** Writes a checkpoint if one is due, and removes what is no longer needed. */
    void maintain() throws IOException, InterruptedException {
        steps.open();
        verified.refresh(progress);
        Optional<CheckpointSchedule.Reason> reason = due();
        if (reason.isPresent()) {
            LOG.debug("A checkpoint is due: {}", reason.get());
            var _ = write(false);
        }
        maintainArchive();
        var _ = removeObsolete(false, false);
        truncation.sweep(verified.kept().orElse(null));
    }

    /** Writes a checkpoint now. */
    void checkpoint() throws IOException, InterruptedException {
        var _ = write(false);
        var _ = removeObsolete(false, false);
    }

    /**
     * See {@link CheckpointLeader#purge}.
     *
     * @param everywhere whether to fail if uncommitted files may remain on a disk
     */
    List<String> purge(boolean everywhere) throws IOException, InterruptedException {
        Map<TopicPartition, Long> required =
                topics.offsets().committed(topics.changelogOf(AggregateKind.OBJECTS));
        required.putAll(write(true));
        var _ = write(true);
        steps.saveChanges(); // Records that are truncated unread would count as changes.
        List<String> deleted = removeObsolete(true, everywhere);
        if (!verified.keepsErasedPair() || !truncation.hasReached(required)) {
            throw new OperatorException(
                    "the log could not be truncated up to the new checkpoints; the log of the"
                            + " leading metadata instance gives the reason");
        }
        return deleted;
    }

    /** See {@link CheckpointLeader#deleteLateFiles}. */
    void deleteLateFiles() throws IOException, InterruptedException {
        verified.refresh(progress);
        if (verified.kept().isEmpty()) {
            throw new OperatorException("a checkpoint must be replaced before files are deleted");
        }
        truncation.repeatDeletion();
        var _ = removeObsolete(false, true);
    }

    VerifiedCheckpoints verified() {
        return verified;
    }

    LogGrowth growth() {
        return growth;
    }

    /** Returns the newest verified checkpoint; empty if none is known yet. */
    Optional<CheckpointManifest> newest() {
        return verified.newest().stream().findFirst();
    }

    /** Returns whether a recovery can reach the last step. */
    boolean hasBase() {
        return steps.continues(newest().map(CheckpointManifest::step).orElse(0L));
    }

    private Optional<CheckpointSchedule.Reason> due() throws InterruptedException {
        List<CheckpointManifest> kept = verified.newest();
        Map<TopicPartition, Long> covered =
                newest().map(VerifiedCheckpoints::changelogOffsets).orElse(Map.of());
        long changelogRecords =
                topics
                        .offsets()
                        .endOffsets(topics.changelogs(), IsolationLevel.READ_COMMITTED)
                        .entrySet()
                        .stream()
                        .mapToLong(end -> end.getValue() - covered.getOrDefault(end.getKey(), 0L))
                        .sum();
        long rowCount =
                newest().stream()
                        .flatMap(checkpoint -> checkpoint.files().stream())
                        .mapToLong(BackupFile::entryCount)
                        .sum();
        return schedule.due(
                // The steps of a new generation may begin with events that were derived again.
                hasBase() && (backup.id().generation() == 0 || !kept.isEmpty()),
                verified.needsReplacement(),
                new CheckpointSchedule.Times(
                        System.currentTimeMillis(),
                        steps.changedMs(),
                        kept.isEmpty() ? steps.firstStepMs() : kept.getFirst().createdMs(),
                        kept.size() < 2 ? 0 : kept.getLast().erasedMs()),
                new CheckpointSchedule.Growth(growth.presumedBytes(), changelogRecords, rowCount));
    }

    /**
     * Writes and verifies a checkpoint.
     *
     * @param current whether the stores must have folded every command before the call, and the
     *     images must be erased
     * @return the offsets of the records that {@link SegmentRoll} appended
     */
    private Map<TopicPartition, Long> write(boolean current)
            throws IOException, InterruptedException {
        deleteAbandoned();
        verified.refresh(progress);
        long grownBefore = growth.seenBytes();

        progress.enter(CheckpointStage.ROLL);
        Map<TopicPartition, Long> rolled = SegmentRoll.append(context.log(), topics);
        Duration wait = current ? PURGE_FOLD_WAIT : FOLD_WAIT;
        if (!SegmentRoll.awaitFolds(admin, topics, rolled, wait) && current) {
            throw new OperatorException(
                    "the object partitions have not caught up with the log; run 'cyxcloud status'");
        }

        progress.enter(CheckpointStage.ARCHIVE);
        archiveAll();

        progress.enter(CheckpointStage.CUT);
        CheckpointManifest parent = newest().orElse(null);
        Map<TopicPartition, StoreImage> base = bases.find(parent);
        steps.open();
        Cuts cuts =
                topics.offsets().betweenBarriers(() -> Cuts.take(context.kafka(), admin, topics));

        progress.enter(CheckpointStage.CLAIM);
        StepManifest step = steps.write();
        if (Offsets.byPartition(step.endOffsets()).size() != topics.exported().size()) {
            throw new OperatorException("the partition count has changed");
        }

        CheckpointManifest manifest;
        abandoned = step.number();
        try (var files = new CheckpointFiles(context, backup, topics, step, cuts, progress)) {
            progress.enter(CheckpointStage.FILES);
            manifest = files.write(parent, mode(current, cuts), base, archived);
            verified.trust(files.verified());
        } catch (OperatorException e) {
            verified.distrust(); // The base may have been damaged since it was verified.
            throw e;
        }

        bases.deleteCopies();

        progress.enter(CheckpointStage.VERIFY);
        verified.verifyFiles(manifest, progress);

        progress.enter(CheckpointStage.MANIFEST);
        abandoned = 0;
        verified.add(backup.add(manifest));
        growth.onCheckpoint(grownBefore);
        logSizes(manifest);

        progress.enter(CheckpointStage.COVER);
        cover();
        verified.refresh(progress);
        return rolled;
    }

    private static void logSizes(CheckpointManifest manifest) {
        Map<Boolean, Long> byShared =
                LogBackup.addedBy(manifest).stream()
                        .collect(
                                Collectors.partitioningBy(
                                        BackupFile::shared,
                                        Collectors.summingLong(BackupFile::sizeBytes)));
        LOG.info(
                "Wrote checkpoint {}: {} bytes with parity and {} without, of which {} are log records",
                manifest.number(),
                byShared.get(true),
                byShared.get(false),
                manifest.records().stream().mapToLong(BackupFile::sizeBytes).sum());
    }

    private ImageWriter.Mode mode(boolean mustErase, Cuts cuts) throws IOException {
        CheckpointManifest parent = verified.shareable().orElse(null);
        if (parent == null || bases.hasCopies()) {
            return ImageWriter.Mode.REWRITE;
        }
        boolean isDue = Math.abs(cuts.createdMs() - parent.erasedMs()) >= schedule.intervalMs();
        return mustErase || isDue ? ImageWriter.Mode.ERASE : ImageWriter.Mode.SHARE;
    }

    /** No other leader can have used these files, because they have no manifest. */
    private void deleteAbandoned() throws IOException {
        if (abandoned > 0) {
            backup.deleteData(abandoned);
            abandoned = 0;
        }
    }

    /**
     * The checkpoint must copy the records that arrive meanwhile, with their inline bodies. So this
     * repeats for as long as a round halves them.
     */
    private void archiveAll() throws IOException, InterruptedException {
        long before;
        long left = Long.MAX_VALUE;
        do {
            before = left;
            archive(topics.archived());
            left =
                    topics
                            .offsets()
                            .endOffsets(
                                    topics.of(Topics.OBJECT_COMMANDS),
                                    IsolationLevel.READ_COMMITTED)
                            .entrySet()
                            .stream()
                            .mapToLong(
                                    end -> end.getValue() - archived.getOrDefault(end.getKey(), 0L))
                            .sum();
        } while (left > UNARCHIVED_COMMANDS_MAX && left < before / 2);
    }

    private void archive(List<TopicPartition> partitions) throws IOException, InterruptedException {
        archived = archive.archive(topics.offsets().committed(partitions));
        nextArchiveNs = System.nanoTime() + schedule.intervalMs() * 1_000_000;
    }

    /** The access log grows without checkpoints, and the archive expires without any change. */
    private void maintainArchive() throws IOException, InterruptedException {
        boolean changed = false;
        if (System.nanoTime() - nextArchiveNs >= 0) {
            List<TopicPartition> accessLog = topics.of(Topics.ACCESS_LOG);
            Map<TopicPartition, Long> done =
                    archived.isEmpty() ? topics.offsets().startOffsets(accessLog) : archived;
            if (topics.offsets().committed(accessLog).entrySet().stream()
                    .anyMatch(end -> end.getValue() > done.getOrDefault(end.getKey(), 0L))) {
                archive(accessLog);
                changed = true;
            }
        }
        truncation.restoreRewritten(progress);
        if (System.nanoTime() - nextExpireNs >= 0) {
            // Scheduled first, so that a baseline that fails does not stop truncation.
            long retentionMs = context.config().archiveRetention().toMillis();
            long pauseMs =
                    retentionMs == 0 ? expirePauseMs : Math.min(expirePauseMs, retentionMs / 4);
            nextExpireNs = System.nanoTime() + pauseMs * 1_000_000;
            expirePauseMs = Math.min(2 * expirePauseMs, EXPIRE_INTERVAL_MAX.toMillis());
            changed |= expiry.expire(context.kafka(), System.currentTimeMillis(), lostFiles()) > 0;
        }
        if (changed) {
            cover();
        }
    }

    private Set<String> lostFiles() throws IOException, InterruptedException {
        Set<String> lost = new HashSet<>();
        for (String name : context.files().list(FileArchive.DIRECTORY)) {
            if (context.files().isLost(name)) {
                lost.add(name);
            }
            progress.proceed();
        }
        return lost;
    }

    private CheckpointEvents snapshot() throws IOException, InterruptedException {
        long before = steps.lastNumber();
        var _ = write(false);
        CheckpointManifest written =
                newest().filter(checkpoint -> checkpoint.number() > before)
                        .orElseThrow(() -> new IOException("the new checkpoint is damaged"));
        Path scratch = context.tempDirectory().resolve("baseline");
        return new CheckpointEvents(
                backup, written, System.currentTimeMillis(), archived, scratch, progress);
    }

    /** Truncates the log and deletes files, and returns the names of those. */
    private List<String> removeObsolete(boolean purge, boolean everywhere)
            throws IOException, InterruptedException {
        KeptCheckpoints<TopicPartition> kept = verified.kept().orElse(null);
        Map<TopicPartition, Long> limits = new HashMap<>();
        topics.of(Topics.ACCESS_LOG).forEach(p -> limits.put(p, archived.getOrDefault(p, 0L)));
        boolean keepWindow = !purge && growth.logBytes() <= schedule.logBytesMax();
        if (kept == null) {
            truncation.truncate(limits, keepWindow);
            if (newest().isPresent() && truncation.deleteUnreadable()) {
                cover();
            }
            return List.of();
        }
        steps.open();
        if (!kept.isCoveredBy(steps.lastNumber())) {
            cover();
        }
        boolean isNew = !truncation.hasDeleted(kept);
        if (isNew) {
            progress.enter(CheckpointStage.TRUNCATE);
        }
        limits.putAll(kept.truncationLimits());
        truncation.truncate(limits, keepWindow);
        List<String> deleted = List.of();
        if (isNew) {
            progress.enter(CheckpointStage.DELETE);
            deleted = truncation.delete(kept, progress, everywhere);
            if (!deleted.isEmpty()) {
                cover(); // Otherwise a recovery would find these files lost.
            }
        }
        truncation.onRemoved(kept, verified.newest().getLast().erasedMs());
        return deleted;
    }

    /** Makes the backup's own writes part of the recovery point. */
    private void cover() throws IOException, InterruptedException {
        steps.open();
        var _ = steps.write();
    }
}
