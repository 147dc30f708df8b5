package io.cyxcloud.cli.drill;

import io.cyxcloud.backup.checkpoint.CheckpointClient;
import io.cyxcloud.backup.checkpoint.ExportSession;
import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.Checkpoints;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.ManifestChain;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.placement.api.query.AppliedPosition;
import io.cyxcloud.placement.api.query.PartitionDigest;
import io.cyxcloud.placement.replay.Replay;
import io.cyxcloud.placement.replay.ReplayEnd;
import io.cyxcloud.placement.replay.ReplayStart;
import io.cyxcloud.placement.runtime.EventIds;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.server.machine.Machine;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.server.machine.Recovery;
import io.cyxcloud.tools.archive.ArchiveLocation;
import io.cyxcloud.tools.restore.LogRecovery;
import io.cyxcloud.tools.salvage.DirectoryTarget;
import io.cyxcloud.tools.salvage.Salvage;
import io.cyxcloud.tools.salvage.Salvage.Selection;
import io.cyxcloud.tools.transfer.S3Bucket;
import io.cyxcloud.tools.transfer.S3Endpoint;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Writes objects through S3, truncates the log, destroys the brokers and all state stores, and
 * recovers the cluster from the disks or from an export. Blocking; not thread-safe.
 */
public final class DisasterDrill {
    private static final String BUCKET = "drill";
    private static final int LATE_OBJECTS = 3;
    private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration BACKUP_POLL = Duration.ofMillis(500);

    /** Enough for erasure coding and a replicated log. */
    private static final int DISK_COUNT = 4;

    private final MachineOptions options;
    private final Path scratch;
    private final String export;
    private final boolean fromExport;
    private final int objectCount;
    private final Consumer<String> progress;

    /**
     * Creates a drill.
     *
     * @param settings the cluster's configuration
     * @param scratch a new directory
     * @param export an empty location to export the log to and recover from; null to recover from
     *     the disks' backup
     * @param objectCount objects to write before the disaster
     * @param progress receives progress messages, one line at a time
     */
    public DisasterDrill(
            ConfigLoader settings,
            Path scratch,
            @Nullable String export,
            int objectCount,
            Consumer<String> progress) {
        // The second half of the objects must stay in the log, after the last checkpoint.
        ConfigLoader own =
                settings.copy()
                        .setIfAbsent("kafka.waitMax", "5m")
                        .set("ingest.packAfter", "1d", "drill")
                        .set("log.checkpoints", "true", "drill")
                        .set("log.checkpointEvery", "1d", "drill")
                        .set("log.backupEvery", "2s", "drill");
        List<Path> disks = MachineOptions.disksIn(scratch.resolve("data"), DISK_COUNT);
        // Its own run directory hides the drill from commands that look for this machine's server.
        Map<String, String> environment =
                Map.of("RUNTIME_DIRECTORY", scratch.resolve("run").toString());
        this.options = new MachineOptions(own, disks, List.of(), "", "", false, environment);
        this.scratch = scratch;
        this.export = export == null ? scratch.resolve("export").toString() : export;
        this.fromExport = export != null;
        this.objectCount = objectCount;
        this.progress = progress;
    }

    /** The cluster's contents before the disaster. The digests are those at {@code end}. */
    private record Baseline(
            DrillObjects objects,
            DrillObjects late,
            ReplayEnd end,
            List<PartitionDigest> digests) {}

    /** Runs the drill. */
    public DrillReport run() throws Exception {
        progress.accept("starting a server in " + scratch);
        Baseline before;
        long disasterMs;
        try (Machine machine = open();
                S3Bucket bucket = bucket(machine)) {
            machine.start();
            machine.startRemaining();
            before = write(machine, bucket);
            disasterMs = System.currentTimeMillis();
        }
        for (Disk disk : disks()) {
            DirectoryTree.delete(disk.log());
            DirectoryTree.delete(disk.state());
        }
        progress.accept("destroyed the log replicas and the state stores");
        DrillReport.Salvaged salvaged = salvage(before.objects());
        return recover(before, salvaged, disasterMs);
    }

    private DrillReport recover(Baseline before, DrillReport.Salvaged salvaged, long disasterMs)
            throws Exception {
        long recoveryStartNs = System.nanoTime();
        LogRecovery.Report restored;
        long restoredMs;
        List<PartitionDigest> digests;
        try (Machine machine = open();
                DiskBackup disks =
                        LogRecovery.backupOn(
                                machine.operatorConfig().load(), disks(), false, progress)) {
            CyxConfig config = machine.operatorConfig().load();
            List<BackupStore> backups =
                    fromExport
                            ? List.of(ArchiveLocation.open(export, config), disks)
                            : List.of(disks);
            // The export is older than the disks' backup.
            var recovery =
                    new LogRecovery(config.kafka(), backups, List.of(), null, fromExport, progress);
            machine.startEmptyLog(new Recovery(disks(), List.of(), false));
            restored = recovery.run(List.of());
            machine.finishRecovery();
            restoredMs = sinceMs(recoveryStartNs);
            progress.accept("restored the log in %d ms".formatted(restoredMs));
            digests = replay(config, disks, before.end(), "after");
        }
        long startNs = System.nanoTime();
        try (Machine machine = open();
                S3Bucket bucket = bucket(machine)) {
            machine.start();
            machine.startRemaining();
            var _ = bucket.get(before.objects().first());
            long startedMs = sinceMs(startNs);
            progress.accept(
                    "all roles started after another %d ms; reading all objects"
                            .formatted(startedMs));
            List<String> lost = before.late().mismatches(bucket::get);
            List<String> wrong = before.objects().mismatches(bucket::get);
            KafkaAccess kafka = BrokerLink.access(machine.operatorConfig().load().kafka());
            checkpoint(kafka, false); // The recovered cluster must protect its new log.
            List<String> differences = DrillReport.differences(before.digests(), digests);
            differences.addAll(repeatedEvents(kafka));
            return new DrillReport(
                    before.objects().count(),
                    before.objects().bytes(),
                    restored.recordCount(),
                    wrong,
                    before.late().count(),
                    before.late().count() - lost.size(),
                    differences,
                    salvaged,
                    Math.max(0, disasterMs - restored.recoveryPointMs()),
                    restoredMs,
                    startedMs);
        }
    }

    private Baseline write(Machine machine, S3Bucket bucket) throws Exception {
        CyxConfig config = machine.operatorConfig().load();
        KafkaAccess kafka = BrokerLink.access(config.kafka());
        bucket.create();
        DrillObjects objects = new DrillObjects();
        objects.write(bucket, "first", objectCount / 2);
        checkpoint(kafka, true);
        objects.write(bucket, "second", objectCount - objectCount / 2);
        ReplayEnd end;
        List<PartitionDigest> digests;
        ArchiveLocation.prepare(export, config);
        try (DiskBackup nodes = DiskBackup.ofCluster(config);
                ExportSession session =
                        new ExportSession(
                                kafka,
                                nodes,
                                ArchiveLocation.open(export, config),
                                _ -> {},
                                progress)) {
            StepManifest exported = session.run(false).orElseThrow();
            end = replayEndAfter(exported);
            awaitBackup(new LogBackup(nodes, LogId.parse(exported.logId()).orElseThrow()), bucket);
            digests = replay(config, nodes, end, "before");
        }
        progress.accept("wrote %d objects; the log is truncated".formatted(objects.count()));
        DrillObjects late = new DrillObjects();
        late.write(bucket, "late", LATE_OBJECTS);
        return new Baseline(objects, late, end, digests);
    }

    private static void checkpoint(KafkaAccess kafka, boolean truncate)
            throws IOException, InterruptedException {
        try (CheckpointClient checkpoints = new CheckpointClient(kafka)) {
            var _ = checkpoints.request(truncate, BACKUP_TIMEOUT, _ -> {}, checkpoints::status);
        }
    }

    /** Returns a line for each object event that the folds emitted a second time. */
    private static List<String> repeatedEvents(KafkaAccess kafka) {
        Set<String> ids = new HashSet<>();
        List<String> repeated = new ArrayList<>();
        try (LogReader reader = new LogReader(kafka, Map.of("auto.offset.reset", "earliest"))) {
            List<TopicPartition> partitions = reader.partitions(Topics.OBJECT_EVENTS.name());
            reader.assign(partitions);
            reader.readTo(
                    reader.endOffsets(partitions),
                    record -> {
                        for (Header header : record.headers().headers(EventIds.EVENT_ID_HEADER)) {
                            String id = new String(header.value(), StandardCharsets.UTF_8);
                            if (!ids.add(id)) {
                                repeated.add("repeated event " + id);
                            }
                        }
                    });
        }
        return repeated;
    }

    /** Waits for a step that begins after this call. Only a change causes one. */
    private static void awaitBackup(LogBackup backup, S3Bucket bucket)
            throws IOException, InterruptedException {
        long sinceMs = System.currentTimeMillis();
        long startNs = System.nanoTime();
        while (backup.steps()
                .last()
                .map(ManifestChain.Link::manifest)
                .filter(step -> step.consistent() && step.createdMs() > sinceMs)
                .isEmpty()) {
            if (sinceMs(startNs) > BACKUP_TIMEOUT.toMillis()) {
                throw new OperatorException("the cluster does not back up its log; see drill.log");
            }
            bucket.put("marker", new byte[0]);
            Thread.sleep(BACKUP_POLL);
        }
    }

    /** Recovers the objects from the disks without any broker. */
    private DrillReport.Salvaged salvage(DrillObjects written)
            throws IOException, InterruptedException {
        Path directory = scratch.resolve("salvaged");
        KeyRing keys = FileKeyProvider.open(disks().getFirst().keyFile());
        List<Path> shards = disks().stream().map(Disk::shards).toList();
        try (Salvage salvage = new Salvage(shards, keys, List.of(), progress);
                DirectoryTarget target = new DirectoryTarget(directory)) {
            var _ = salvage.run(new Selection(Set.of(BUCKET), false), target);
        }
        return new DrillReport.Salvaged(
                written.count(),
                written.mismatches(key -> read(directory.resolve(BUCKET).resolve(key))));
    }

    private static Optional<byte[]> read(Path file) throws IOException {
        return Files.exists(file) ? Optional.of(Files.readAllBytes(file)) : Optional.empty();
    }

    private Machine open() throws IOException {
        Thread caller = Thread.currentThread();
        return Machine.open(
                options,
                progress,
                failure -> {
                    progress.accept(failure);
                    caller.interrupt();
                });
    }

    private List<Disk> disks() {
        return options.directories().stream().map(path -> Disk.in(path).orElseThrow()).toList();
    }

    private List<PartitionDigest> replay(
            CyxConfig config, DiskBackup backup, ReplayEnd end, String name)
            throws IOException, InterruptedException {
        return new Replay(
                        BrokerLink.access(config.kafka()),
                        new ReplayStart(Checkpoints.ofAllLogs(backup), false),
                        scratch.resolve("replayed-" + name),
                        _ -> {})
                .run(end);
    }

    private static ReplayEnd replayEndAfter(StepManifest exported) {
        List<AppliedPosition> positions = new ArrayList<>();
        exported.endOffsets()
                .forEach((topic, ends) -> {
                    for (int p = 0; p < ends.size(); p++) {
                        positions.add(new AppliedPosition(topic, p, ends.get(p) - 1));
                    }
                });
        return new ReplayEnd.AfterPositions(positions);
    }

    private static S3Bucket bucket(Machine machine) {
        RootCredentials root = RootCredentials.read(machine.credentialsFile());
        return new S3Bucket(
                URI.create(machine.endpoint()),
                "us-east-1",
                S3Endpoint.keyPair(root.accessKey(), root.secret()),
                BUCKET);
    }

    private static long sinceMs(long startNs) {
        return (System.nanoTime() - startNs) / 1_000_000;
    }
}
