package io.cyxcloud.tools.archive;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.server.archive.FileArchive;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.LogBackup;
import io.cyxcloud.server.backup.LogExport;
import io.cyxcloud.server.backup.LogIdentity;
import io.cyxcloud.server.backup.core.BackupFile;
import io.cyxcloud.server.backup.core.CheckpointManifest;
import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.restore.RestorePlanner;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;

/**
 * Continues the export of the current log, in the layout of {@link LogBackup}. If the log has been
 * truncated beyond the last exported step, it first copies the cluster's newest checkpoint as a new
 * base, and the archive, which has the events in between. Safe to interrupt at any point. After a
 * failure, close it and open another. Blocking and not thread-safe.
 */
public final class ExportSession implements AutoCloseable {
    /** Truncation can overtake a base while it is copied. */
    private static final int BASES_MAX = 3;

    private final BackupStore cluster;
    private final BackupStore target;
    private final Consumer<String> progress;
    private final Admin admin;
    private final LogIdentity identity;
    private final LogBackup backup;
    private final LogExport export;

    /**
     * Opens the export.
     *
     * @param cluster the cluster's backup, which is read only if the log is truncated
     * @throws OperatorException if the log has lost records
     */
    public ExportSession(
            KafkaAccess kafka,
            BackupStore cluster,
            BackupStore target,
            Consumer<StepManifest> onStep,
            Consumer<String> progress)
            throws IOException, InterruptedException {
        this.cluster = cluster;
        this.target = target;
        this.progress = progress;
        this.admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-export-id")));
        try {
            this.identity = new LogIdentity(kafka, admin);
            this.backup = new LogBackup(target, identity.current());
            this.export = new LogExport(kafka, backup.files().under("steps/"), onStep);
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
     */
    public Optional<StepManifest> run(boolean skipIdle) throws IOException, InterruptedException {
        for (int bases = 0; ; bases++) {
            try {
                if (bases > 0) {
                    return Optional.of(export.runAlways());
                }
                return skipIdle ? export.runIfChanged() : export.run();
            } catch (LogExport.GapException e) {
                if (bases == BASES_MAX) {
                    throw new IOException("the log is truncated faster than it is exported", e);
                }
                copyBase();
            }
        }
    }

    @Override
    public void close() {
        export.close();
        admin.close(Duration.ofSeconds(1));
    }

    private void copyBase() throws IOException {
        LogBackup source = new LogBackup(cluster, backup.id());
        String reason = "there is none yet: run 'cyxcloud log checkpoint'";
        for (String name : source.checkpoints()) {
            CheckpointManifest checkpoint;
            try {
                checkpoint = source.checkpoint(name);
                progress.accept("the log is truncated: copying checkpoint " + checkpoint.number());
                for (BackupFile file : checkpoint.files()) {
                    var _ = backup.files().create(file.name(), source.content(file));
                }
            } catch (OperatorException e) {
                reason = String.valueOf(e.getMessage());
                continue;
            }
            copyArchive();
            long step = unusedNumber();
            var _ = backup.add(renumbered(checkpoint, step));
            export.startAt(step + 1, checkpoint.endOffsets());
            return;
        }
        throw new IOException("the log is truncated, and no checkpoint can be copied: " + reason);
    }

    /** The archive's files never change. They stay in the export when they expire. */
    private void copyArchive() throws IOException {
        Set<String> copied = new HashSet<>(target.list(FileArchive.DIRECTORY));
        for (String name : cluster.list(FileArchive.DIRECTORY)) {
            if (!copied.contains(name)) {
                try {
                    Optional<byte[]> content = cluster.find(name);
                    if (content.isPresent()) {
                        var _ = target.create(name, content.get());
                    }
                } catch (OperatorException e) {
                    progress.accept("not copied: " + e.getMessage()); // A restore does not need it.
                }
            }
        }
    }

    /** A base takes a step number of its own, so that no earlier chain seems to lead past it. */
    private long unusedNumber() throws IOException {
        List<Long> steps = backup.steps().numbers();
        List<String> bases = backup.checkpoints();
        return 1
                + Math.max(
                        steps.isEmpty() ? 0 : steps.getLast(),
                        bases.isEmpty() ? 0 : RestorePlanner.checkpointNumber(bases.getFirst()));
    }

    private static CheckpointManifest renumbered(CheckpointManifest checkpoint, long step) {
        ObjectNode json = Json.MAPPER.valueToTree(checkpoint);
        return Json.MAPPER.convertValue(
                json.put("number", step).put("step", step), CheckpointManifest.class);
    }
}
