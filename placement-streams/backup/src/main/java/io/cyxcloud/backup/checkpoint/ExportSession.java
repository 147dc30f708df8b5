package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.archive.FileArchive;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.Checkpoints;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.backup.format.LogIdentity;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.ClusterRules;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Writes a second backup of the current log, with the layout and the retention of the cluster's
 * own. It writes its own steps, so that it is current and needs no checkpoint leader, and copies
 * the files of the cluster's newest checkpoint that it lacks.
 *
 * <p>It reads the export back at its first run, and after each rotation of the master key. If a
 * restore would need a retired key version or a damaged file, it copies the checkpoint again. The
 * export is thus independent of a key version before that can be destroyed.
 *
 * <p>Safe to interrupt at any point. After a failure, close it and open another. Blocking and not
 * thread-safe.
 */
public final class ExportSession implements AutoCloseable {
    /** Truncation can overtake a base while it is copied. */
    private static final int BASES_MAX = 3;

    private static final Duration VERIFIED_FOR = Duration.ofHours(6);

    private static final String NEEDS_CHECKPOINT =
            "No checkpoint can be copied now: run 'cyxcloud log checkpoint'. With checkpoints off, export to an empty location";

    private final KafkaAccess kafka;
    private final BackupStore cluster;
    private final BackupStore target;
    private final Consumer<String> progress;
    private final Admin admin;
    private final LogIdentity identity;
    private final LogBackup backup;
    private final LogBackup source;
    private final LogExport export;

    /** The cluster's checkpoints when the export last had the newest of them. */
    private List<String> seen = List.of();

    /** The view through which the export was last read back; null before the first run. */
    private @Nullable BackupStore verifiedView;

    /** Whether the current key alone cannot restore the export. */
    private boolean needsCopy;

    private boolean needsBase;

    /** The export's checkpoints, as read through a view; at most one entry. */
    private final Map<BackupStore, VerifiedCheckpoints> copies = new HashMap<>();

    /**
     * Opens the export.
     *
     * @param cluster the cluster's backup
     * @throws OperatorException if the log has lost records
     */
    public ExportSession(
            KafkaAccess kafka,
            BackupStore cluster,
            BackupStore target,
            Consumer<StepManifest> onStep,
            Consumer<String> progress)
            throws IOException, InterruptedException {
        this.kafka = kafka;
        this.cluster = cluster;
        this.target = target;
        this.progress = progress;
        this.admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-export-id")));
        try {
            this.identity = new LogIdentity(kafka, admin);
            this.backup = new LogBackup(target, identity.current());
            this.source = new LogBackup(cluster, backup.id());
            this.needsBase = !backup.steps().numbers().isEmpty() && !hasIntactEnd();
            this.export = new LogExport(kafka, backup.files().under("steps/"), !needsBase, onStep);
        } catch (IOException | InterruptedException | RuntimeException e) {
            admin.close(Duration.ZERO);
            throw e;
        }
    }

    /** Returns whether the brokers still have the log that this session exports. */
    public boolean isCurrent() throws InterruptedException {
        return identity.read().equals(backup.id());
    }

    /**
     * Exports up to the log's current end offsets.
     *
     * @param skipIdle whether to write nothing if only idle ticks were added
     * @return the last step; empty if there was nothing new
     * @throws IOException also if the export cannot be restored, and no checkpoint can replace it
     */
    public Optional<StepManifest> run(boolean skipIdle) throws IOException, InterruptedException {
        ClusterRules.adopt(new ClusterRules(admin).read()); // Later rules may have more topics.
        Optional<StepManifest> step = writeSteps(skipIdle);
        BackupStore view = target.withCurrentKeyOnly();
        boolean isUnverified = !view.equals(verifiedView);
        if (isUnverified) {
            needsCopy = defect(view).isPresent();
            verifiedView = view;
        }
        Optional<CheckpointManifest> newer = newCheckpoint();
        if (newer.isEmpty()) {
            Optional<String> defect = isUnverified && needsCopy ? defect(target) : Optional.empty();
            if (defect.isPresent()) {
                throw new IOException(defect.get() + ". " + NEEDS_CHECKPOINT);
            }
            if (needsCopy) {
                progress.accept(
                        "warning: the export is unreadable without a retired key version. "
                                + NEEDS_CHECKPOINT);
            }
            return step;
        }
        // The copy is extended up to a later step, so that the recovery point never moves back.
        StepManifest at = export.runAlways();
        try (LogReader reader = LogExport.reader(kafka)) {
            Map<TopicPartition, Long> starts = Offsets.byPartition(newer.get().endOffsets());
            Map<TopicPartition, Long> ends = Offsets.byPartition(at.endOffsets());
            ends.keySet().forEach(added -> starts.putIfAbsent(added, 0L));
            reader.seek(starts);
            List<BackupFile> later =
                    DataFiles.copy(reader, ends, backup, at.number(), _ -> {}, () -> {});
            var _ = copy(newer.get(), at.number(), at.endOffsets(), later, shareable());
        } catch (OperatorException e) {
            throw new IOException("the newest checkpoint cannot be copied: " + e.getMessage(), e);
        }
        return Optional.of(finishCheckpoint());
    }

    @Override
    public void close() {
        export.close();
        admin.close(Duration.ofSeconds(1));
    }

    private Optional<StepManifest> writeSteps(boolean skipIdle)
            throws IOException, InterruptedException {
        for (int bases = 0; ; bases++) {
            try {
                if (needsBase) {
                    startAtCheckpoint();
                    return Optional.of(finishCheckpoint());
                }
                return skipIdle ? export.runIfChanged() : export.run();
            } catch (LogExport.GapException e) {
                if (bases == BASES_MAX) {
                    throw new IOException("the log is truncated faster than it is exported", e);
                }
                needsBase = true;
            }
        }
    }

    /** The copy takes a step number of its own, so that no earlier chain seems to lead past it. */
    private void startAtCheckpoint() throws IOException, InterruptedException {
        Map<String, BackupFile> present = shareable();
        long number =
                1
                        + backup.steps().numbers().stream()
                                .reduce(backup.lastCheckpointNumber(), Math::max);
        Optional<CheckpointManifest> base =
                Checkpoints.of(source)
                        .load(
                                (_, one) -> copy(one, number, one.endOffsets(), List.of(), present),
                                progress);
        if (base.isEmpty()) {
            throw new IOException("the export cannot be continued. " + NEEDS_CHECKPOINT);
        }
        export.startAt(number + 1, base.get().endOffsets());
        needsBase = false;
    }

    /** Returns why a recovery could not restore all of this log's steps from a store. */
    private Optional<String> defect(BackupStore store) throws IOException {
        try {
            return export.last().isEmpty()
                    ? Optional.empty()
                    : Optional.ofNullable(
                            RestorePlanner.plan(new LogBackup(store, backup.id()), _ -> {}).loss());
        } catch (OperatorException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the cluster's newest checkpoint, unless the export has it or the disks are down. */
    private Optional<CheckpointManifest> newCheckpoint() throws IOException {
        try {
            List<String> names = source.checkpoints();
            if (needsCopy || !names.equals(seen)) {
                long copiedMs = newest(backup).map(CheckpointManifest::createdMs).orElse(0L);
                Optional<CheckpointManifest> newest = newest(source);
                if (newest.isPresent() && (needsCopy || newest.get().createdMs() != copiedMs)) {
                    return newest;
                }
                seen = names;
            }
        } catch (IOException e) {

            progress.accept("warning: no checkpoint can be copied now: " + e.getMessage());
        }
        return Optional.empty();
    }

    private Optional<CheckpointManifest> newest(LogBackup log) throws IOException {
        return Checkpoints.of(log).load((_, checkpoint) -> checkpoint, progress);
    }

    /** Adds a checkpoint under another number, with the later records up to the given ends. */
    private CheckpointManifest copy(
            CheckpointManifest original,
            long number,
            Map<String, List<Long>> ends,
            List<BackupFile> later,
            Map<String, BackupFile> present)
            throws IOException {
        progress.accept("copying checkpoint " + original.number());
        List<StoreImage> stores = new ArrayList<>();
        for (StoreImage image : original.stores()) {
            List<StoreImage.Run> runs = new ArrayList<>();
            for (StoreImage.Run run : image.runs()) {
                runs.add(new StoreImage.Run(run.level(), copy(run.files(), number, present)));
            }
            stores.add(
                    new StoreImage(
                            image.store(),
                            image.partition(),
                            image.changelogOffset(),
                            runs,
                            image.unerased(),
                            image.sample()));
        }
        List<BackupFile> records = copy(original.records(), number, present);
        records.addAll(later);
        var copy =
                new CheckpointManifest(
                        original.format(),
                        number,
                        original.createdMs(),
                        backup.lastCheckpointNumber(),
                        original.erasedMs(),
                        number,
                        stores,
                        startOffsets(original),
                        ends,
                        records,
                        original.groupOffsets());
        var _ = backup.add(copy);
        return copy;
    }

    private List<BackupFile> copy(
            List<BackupFile> files, long number, Map<String, BackupFile> present)
            throws IOException {
        List<BackupFile> copied = new ArrayList<>();
        for (BackupFile file : files) {
            BackupFile found = present.get(file.blake3());
            copied.add(
                    found != null
                            ? found
                            : backup.add(
                                    number,
                                    source.content(file),
                                    file.entryCount(),
                                    file.shared(),
                                    file.keys()));
        }
        return copied;
    }

    /** Returns the files that need no new copy, by their digest. They have the current key. */
    private Map<String, BackupFile> shareable() throws IOException, InterruptedException {
        Map<String, BackupFile> files = new HashMap<>();
        if (needsCopy) {
            return files;
        }
        BackupStore view = target.withCurrentKeyOnly();
        VerifiedCheckpoints verified = copies.get(view);
        if (verified == null) {
            verified =
                    new VerifiedCheckpoints(backup, new LogBackup(view, backup.id()), VERIFIED_FOR);
            verified.distrust();
            copies.clear();
            copies.put(view, verified);
        }
        verified.refresh(() -> {});
        verified.shareable().stream()
                .flatMap(checkpoint -> checkpoint.files().stream())
                .filter(BackupFile::shared)
                .forEach(file -> files.put(file.blake3(), file));
        return files;
    }

    /** The archive stays among the shards, and a restored access log must continue after it. */
    private Map<String, List<Long>> startOffsets(CheckpointManifest checkpoint) throws IOException {
        String topic = Topics.ACCESS_LOG.baseName();
        List<Long> archived = new ArrayList<>();
        int count =
                checkpoint
                        .endOffsets()
                        .getOrDefault(Topics.WITH_INITIAL_COUNT.baseName(), List.of())
                        .size();
        for (int partition = 0; partition < count; partition++) {
            archived.add(new FileArchive(cluster).end(topic, partition));
        }
        Map<String, List<Long>> starts = new HashMap<>(checkpoint.startOffsets());
        starts.put(topic, archived);
        return starts;
    }

    /** Writes the step after a new checkpoint, and deletes what two verified ones replace. */
    private StepManifest finishCheckpoint() throws IOException, InterruptedException {
        StepManifest step = export.runAlways();
        deleteObsolete(target, backup.id(), progress);
        needsCopy = false;
        return step;
    }

    /** Verifies a log's newest checkpoint, and deletes only files of that log. */
    static void deleteObsolete(BackupStore target, LogId log, Consumer<String> progress)
            throws IOException, InterruptedException {
        LogBackup backup = new LogBackup(target, log);
        VerifiedCheckpoints verified = new VerifiedCheckpoints(backup, backup, VERIFIED_FOR);
        verified.refresh(() -> {});
        long newest = backup.lastCheckpointNumber();
        if (verified.newest().stream().noneMatch(one -> one.number() == newest)) {
            throw new IOException("the new checkpoint in " + target + " cannot be read back");
        }
        Optional<ObsoleteFiles> obsolete =
                verified.kept().map(kept -> new ObsoleteFiles(backup.id(), kept));
        for (String name : target.list("logs/" + backup.id() + "/")) {
            if (obsolete.isPresent() && obsolete.get().test(name)) {
                target.delete(name);
            }
        }
        // A clone has the same key and ancestry, so nothing shows that another log was replaced.
        for (LogId id : LogBackup.logs(target)) {
            if (!id.equals(backup.id())) {
                progress.accept(
                        "kept logs/%s, the export of another log: delete it when no cluster needs it"
                                .formatted(id));
            }
        }
    }

    private boolean hasIntactEnd() throws IOException {
        try {
            return backup.steps().last().isPresent();
        } catch (OperatorException e) {
            progress.accept("not used: " + e.getMessage());
            return false;
        }
    }
}
