package io.cyxcloud.cli.drill;

import io.cyxcloud.cli.dev.DevCluster;
import io.cyxcloud.cli.dev.DevDirectory;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.query.AppliedPosition;
import io.cyxcloud.events.query.PartitionDigest;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.placement.replay.Replay;
import io.cyxcloud.placement.replay.ReplayEnd;
import io.cyxcloud.placement.replay.ReplayStart;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.DirectoryBackupStore;
import io.cyxcloud.server.backup.LogExport;
import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.config.sections.PlacementSection;
import io.cyxcloud.server.format.DataFormat;
import io.cyxcloud.server.process.DirectoryTree;
import io.cyxcloud.tools.salvage.DirectoryTarget;
import io.cyxcloud.tools.salvage.Salvage;
import io.cyxcloud.tools.salvage.Salvage.Selection;
import io.cyxcloud.tools.transfer.S3Bucket;
import io.cyxcloud.tools.transfer.S3Endpoint;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Writes objects through S3, exports the log, destroys the brokers and all state stores, and
 * recovers the cluster from the export and the nodes' shards. Blocking; not thread-safe.
 */
public final class DisasterDrill {
    private static final String BUCKET = "drill";
    private static final int LATE_OBJECTS = 3;

    /** Files that survive the disaster: shards, keys, certificates and ports. */
    private static final List<String> SURVIVING_FILES =
            List.of(
                    "nodes",
                    "keys",
                    "pki",
                    "credentials",
                    "dev.yaml",
                    DataFormat.DEV.fileName(),
                    "lock",
                    "logs");

    private final ConfigLoader settings;
    private final Path data;
    private final Path scratch;
    private final BackupStore archive;
    private final int objectCount;
    private final Consumer<String> progress;

    /**
     * Creates a drill.
     *
     * @param settings the cluster's configuration
     * @param scratch a new directory
     * @param objectCount objects to write before the disaster
     * @param progress receives progress messages, one line at a time
     */
    public DisasterDrill(
            ConfigLoader settings,
            Path scratch,
            BackupStore archive,
            int objectCount,
            Consumer<String> progress) {
        this.data = scratch.resolve("data");
        // The packer would change the metadata between the export and the comparison.
        this.settings =
                settings.copy()
                        .set("dev.dataDir", data.toString(), "drill")
                        .set("ingest.packAfter", "1d", "drill");
        this.scratch = scratch;
        this.archive = archive;
        this.objectCount = objectCount;
        this.progress = progress;
    }

    /** The cluster's contents before the disaster. */
    private record Baseline(
            DrillObjects objects,
            DrillObjects late,
            StepManifest exported,
            List<PartitionDigest> digests) {}

    /** Runs the drill. */
    public DrillReport run() throws Exception {
        progress.accept("starting a cluster in " + data);
        Baseline before;
        long disasterMs;
        try (DevCluster cluster = DevCluster.prepare(settings, progress);
                S3Bucket bucket = bucket(cluster)) {
            cluster.start();
            before = write(cluster, bucket);
            disasterMs = System.currentTimeMillis();
        }
        destroy();
        DrillReport.Salvaged salvaged = salvage(before);
        progress.accept(
                "destroyed the brokers and state stores; kept: "
                        + String.join(", ", SURVIVING_FILES));
        long recoveryStartNs = System.nanoTime();
        try (DevCluster cluster = DevCluster.prepare(settings, progress);
                S3Bucket bucket = bucket(cluster)) {
            StepManifest last = cluster.importLog(archive, _ -> {});
            final long importedMs = sinceMs(recoveryStartNs);
            progress.accept(
                    "imported %,d records in %d ms".formatted(last.recordsSoFar(), importedMs));
            List<PartitionDigest> digests = replay(cluster, new ReplayEnd.Now(), "after");
            long startNs = System.nanoTime();
            cluster.start();
            var _ = bucket.get(before.objects().first());
            final long startedMs = sinceMs(startNs);
            progress.accept(
                    "all roles started after another %d ms; reading all objects"
                            .formatted(startedMs));
            List<String> lost = before.late().mismatches(bucket::get);
            exportAgain(cluster);
            return new DrillReport(
                    before.objects().count(),
                    before.objects().bytes(),
                    last.recordsSoFar(),
                    before.objects().mismatches(bucket::get),
                    before.late().count(),
                    before.late().count() - lost.size(),
                    DrillReport.differences(before.digests(), digests),
                    salvaged,
                    disasterMs - before.exported().createdMs(),
                    importedMs,
                    startedMs);
        }
    }

    private Baseline write(DevCluster cluster, S3Bucket bucket) throws Exception {
        bucket.create();
        DrillObjects objects = new DrillObjects();
        StepManifest exported;
        try (LogExport export = new LogExport(access(cluster), archive, _ -> {})) {
            objects.write(bucket, "first", objectCount / 2);
            var _ = export.run();
            objects.write(bucket, "second", objectCount - objectCount / 2);
            exported = export.run().orElseThrow();
        }
        progress.accept(
                "wrote %d objects, exported %,d records"
                        .formatted(objects.count(), exported.recordsSoFar()));
        List<PartitionDigest> digests = replay(cluster, replayEndAfter(exported), "before");
        DrillObjects late = new DrillObjects();
        late.write(bucket, "late", LATE_OBJECTS);
        return new Baseline(objects, late, exported, digests);
    }

    /** Recovers the objects from the nodes' disks alone, as if there were no export. */
    private DrillReport.Salvaged salvage(Baseline before) throws IOException, InterruptedException {
        Path directory = scratch.resolve("salvaged");
        KeyRing keys = FileKeyProvider.open(DevDirectory.keyFile(data));
        try (Salvage salvage =
                new Salvage(List.of(data.resolve("nodes")), keys, List.of(), progress)) {
            var _ =
                    salvage.run(
                            new Selection(Set.of(BUCKET), false), new DirectoryTarget(directory));
        }
        List<String> wrong = new ArrayList<>();
        int count = 0;
        for (DrillObjects written : List.of(before.objects(), before.late())) {
            count += written.count();
            wrong.addAll(written.mismatches(key -> read(directory.resolve(BUCKET).resolve(key))));
        }
        return new DrillReport.Salvaged(count, wrong);
    }

    private static Optional<byte[]> read(Path file) throws IOException {
        return Files.exists(file) ? Optional.of(Files.readAllBytes(file)) : Optional.empty();
    }

    /** Exports the new brokers' log to a new location. */
    private void exportAgain(DevCluster cluster) throws IOException, InterruptedException {
        BackupStore newArchive = new DirectoryBackupStore(scratch.resolve("export-after"));
        try (LogExport export = new LogExport(access(cluster), newArchive, _ -> {})) {
            var _ = export.run();
        }
    }

    private void destroy() throws IOException {
        try (Stream<Path> entries = Files.list(data)) {
            for (Path one : entries.toList()) {
                if (!SURVIVING_FILES.contains(one.getFileName().toString())) {
                    DirectoryTree.delete(one);
                }
            }
        }
    }

    /** Replays all tables and returns their digests. The log may grow in the meantime. */
    private List<PartitionDigest> replay(DevCluster cluster, ReplayEnd end, String name)
            throws IOException, InterruptedException {
        CyxConfig config = config(cluster);
        return new Replay(
                        BrokerLink.access(config.kafka()),
                        ReplayStart.BEGINNING,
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

    private static CyxConfig config(DevCluster cluster) {
        return cluster.operatorConfig().load();
    }

    private static S3Bucket bucket(DevCluster cluster) {
        return new S3Bucket(
                URI.create("http://127.0.0.1:" + cluster.ports().gateway()),
                "us-east-1",
                S3Endpoint.keyPair(
                        cluster.credentials().accessKey(), cluster.credentials().secret()),
                BUCKET);
    }

    private static KafkaAccess access(DevCluster cluster) {
        return BrokerLink.access(config(cluster).kafka());
    }

    private static long sinceMs(long recoveryStartNs) {
        return (System.nanoTime() - recoveryStartNs) / 1_000_000;
    }
}
