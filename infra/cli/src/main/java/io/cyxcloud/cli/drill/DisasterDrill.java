package io.cyxcloud.cli.drill;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.query.AppliedPosition;
import io.cyxcloud.events.query.PartitionDigest;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.placement.replay.Replay;
import io.cyxcloud.placement.replay.ReplayEnd;
import io.cyxcloud.placement.replay.ReplayStart;
import io.cyxcloud.placement.runtime.EventIds;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.LogBackup;
import io.cyxcloud.server.backup.core.LogId;
import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.checkpoint.CheckpointClient;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.config.sections.PlacementSection;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.machine.disk.Disk;
import io.cyxcloud.server.machine.run.Machine;
import io.cyxcloud.server.machine.run.MachineOptions;
import io.cyxcloud.server.machine.run.Recovery;
import io.cyxcloud.server.pki.RootCredentials;
import io.cyxcloud.server.process.DirectoryTree;
import io.cyxcloud.tools.archive.ExportSession;
import io.cyxcloud.tools.restore.LogRestore;
import io.cyxcloud.tools.restore.NodeBackup;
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

/**
 * Writes objects through S3, truncates the log, destroys the brokers and all state stores, and
 * recovers the cluster from the nodes' disks or from an export. Blocking; not thread-safe.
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
    private final BackupStore export;
    private final boolean fromExport;
    private final int objectCount;
    private final Consumer<String> progress;

    /**
     * Creates a drill.
     *
     * @param settings the cluster's configuration
     * @param scratch a new directory
     * @param export receives an export of the log
     * @param fromExport whether to recover from that export instead of the nodes' backup
     * @param objectCount objects to write before the disaster
     * @param progress receives progress messages, one line at a time
     */
    public DisasterDrill(
            ConfigLoader settings,
            Path scratch,
            BackupStore export,
            boolean fromExport,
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
        this.export = export;
        this.fromExport = fromExport;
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
        LogRestore.Result restored;
        long restoredMs;
        List<PartitionDigest> digests;
        try (Machine machine = open();
                NodeBackup disks =
                        NodeBackup.ofServers(machine.operatorConfig().load(), disks(), progress)) {
            machine.startEmptyLog(new Recovery(disks(), List.of(), false));
            CyxConfig config = machine.operatorConfig().load();
            restored = new LogRestore(config.kafka(), progress).run(fromExport ? export : disks);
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
        try (NodeBackup nodes = NodeBackup.ofCluster(config);
                ExportSession session =
                        new ExportSession(kafka, nodes, export, _ -> {}, progress)) {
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
            throws InterruptedException {
        try (CheckpointClient checkpoints = new CheckpointClient(kafka)) {
            var _ = checkpoints.request(truncate, BACKUP_TIMEOUT, _ -> {});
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
        while (backup.steps().lastConsistent().createdMs() <= sinceMs) {
            if (sinceMs(startNs) > BACKUP_TIMEOUT.toMillis()) {
                throw new OperatorException("the cluster does not back up its log; see drill.log");
            }
            bucket.put("marker", new byte[0]);
            Thread.sleep(BACKUP_POLL);
        }
    }

    /** Recovers the objects from the nodes' disks without any broker. */
    private DrillReport.Salvaged salvage(DrillObjects written)
            throws IOException, InterruptedException {
        Path directory = scratch.resolve("salvaged");
        KeyRing keys = FileKeyProvider.open(disks().getFirst().keyFile());
        List<Path> shards = disks().stream().map(Disk::shards).toList();
        try (Salvage salvage = new Salvage(shards, keys, List.of(), progress)) {
            var _ =
                    salvage.run(
                            new Selection(Set.of(BUCKET), false), new DirectoryTarget(directory));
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
            CyxConfig config, NodeBackup backup, ReplayEnd end, String name)
            throws IOException, InterruptedException {
        return new Replay(
                        BrokerLink.access(config.kafka()),
                        new ReplayStart(backup.checkpoints(), false),
                        scratch.resolve("replayed-" + name),
                        PlacementSection.garbage(config),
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
