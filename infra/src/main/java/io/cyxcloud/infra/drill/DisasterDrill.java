package io.cyxcloud.infra.drill;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.query.AppliedPosition;
import io.cyxcloud.events.query.PartitionDigest;
import io.cyxcloud.infra.archive.Archive;
import io.cyxcloud.infra.archive.ArchiveFolder;
import io.cyxcloud.infra.archive.LogExport;
import io.cyxcloud.infra.archive.core.Cut;
import io.cyxcloud.infra.broker.BrokerLink;
import io.cyxcloud.infra.config.ConfigLoader;
import io.cyxcloud.infra.config.CyxConfig;
import io.cyxcloud.infra.dev.DevCluster;
import io.cyxcloud.infra.dev.DevFolder;
import io.cyxcloud.infra.process.FolderTree;
import io.cyxcloud.infra.roles.ProcessContext;
import io.cyxcloud.infra.roles.RoleKind;
import io.cyxcloud.infra.s3client.Credentials;
import io.cyxcloud.infra.s3client.S3Bucket;
import io.cyxcloud.infra.salvage.FolderTarget;
import io.cyxcloud.infra.salvage.Salvage;
import io.cyxcloud.infra.salvage.Salvage.Wanted;
import io.cyxcloud.ingest.seal.FileKeyProvider;
import io.cyxcloud.ingest.seal.KeyRing;
import io.cyxcloud.placement.replay.Replay;
import io.cyxcloud.placement.replay.ReplayEnd;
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
 * Writes objects through S3, exports the log, destroys the brokers and all state stores, and recovers the cluster from the export and the nodes' shards. Blocking; not thread-safe.
 */
public final class DisasterDrill {
    private static final String BUCKET = "drill";
    private static final int LATE_OBJECTS = 3;

    /**
 * Files that survive the disaster: shards, keys, certificates and ports.
 */
    private static final List<String> KEPT =
            List.of("nodes", "keys", "pki", "credentials", "dev.yaml", "lock", "logs");

    private final ConfigLoader settings;
    private final Path data;
    private final Path scratch;
    private final Archive archive;
    private final int objectCount;
    private final Consumer<String> says;

    /**
 * Creates a drill.
 * @param settings the cluster's configuration
 * @param scratch a new directory
 * @param objectCount objects to write before the disaster
 * @param says receives progress messages, one line at a time
 */
    public DisasterDrill(
            ConfigLoader settings,
            Path scratch,
            Archive archive,
            int objectCount,
            Consumer<String> says) {
        this.data = scratch.resolve("data");
        this.settings = settings.copy().set("dev.dataDir", data.toString(), "drill");
        this.scratch = scratch;
        this.archive = archive;
        this.objectCount = objectCount;
        this.says = says;
    }

    /**
 * The cluster's contents before the disaster.
 */
    private record Before(
            DrillObjects objects, DrillObjects late, Cut exported, List<PartitionDigest> digests) {}

    /**
 * Runs the drill.
 */
    public DrillReport run() throws Exception {
        says.accept("starting a cluster in " + data);
        Before before;
        long disasterMs;
        try (DevCluster cluster = DevCluster.prepare(settings, says);
                S3Bucket bucket = bucket(cluster)) {
            cluster.start();
            before = write(cluster, bucket);
            disasterMs = System.currentTimeMillis();
        }
        destroy();
        DrillReport.Salvaged salvaged = salvage(before);
        says.accept("destroyed the brokers and state stores; kept: " + String.join(", ", KEPT));
        long beganNs = System.nanoTime();
        try (DevCluster cluster = DevCluster.prepare(settings, says);
                S3Bucket bucket = bucket(cluster)) {
            Cut last = cluster.importLog(archive, _ -> {});
            final long importedMs = sinceMs(beganNs);
            says.accept("imported %,d records in %d ms".formatted(last.recordsSoFar(), importedMs));
            List<PartitionDigest> digests = replay(cluster, new ReplayEnd.Now(), "after");
            long startNs = System.nanoTime();
            cluster.start();
            var _ = bucket.get(before.objects().first());
            final long startedMs = sinceMs(startNs);
            says.accept("all roles started after another %d ms; reading all objects".formatted(startedMs));
            List<String> lost = before.late().wrong(bucket::get);
            exportAgain(cluster);
            return new DrillReport(
                    before.objects().count(),
                    before.objects().bytes(),
                    last.recordsSoFar(),
                    before.objects().wrong(bucket::get),
                    before.late().count(),
                    before.late().count() - lost.size(),
                    DrillReport.differences(before.digests(), digests),
                    salvaged,
                    disasterMs - before.exported().madeMs(),
                    importedMs,
                    startedMs);
        }
    }

    private Before write(DevCluster cluster, S3Bucket bucket) throws Exception {
        bucket.create();
        DrillObjects objects = new DrillObjects();
        Cut exported;
        try (LogExport export = new LogExport(access(cluster), archive, _ -> {})) {
            objects.write(bucket, "first", objectCount / 2);
            var _ = export.run();
            objects.write(bucket, "second", objectCount - objectCount / 2);
            exported = export.run().orElseThrow();
        }
        says.accept(
                "wrote %d objects, exported %,d records"
                        .formatted(objects.count(), exported.recordsSoFar()));
        List<PartitionDigest> digests = replay(cluster, behind(exported), "before");
        DrillObjects late = new DrillObjects();
        late.write(bucket, "late", LATE_OBJECTS);
        return new Before(objects, late, exported, digests);
    }

    /**
 * Recovers the objects from the nodes' disks alone, as if there were no export.
 */
    private DrillReport.Salvaged salvage(Before before) throws IOException, InterruptedException {
        Path folder = scratch.resolve("salvaged");
        KeyRing keys = FileKeyProvider.open(DevFolder.keyFile(data));
        try (Salvage salvage = new Salvage(List.of(data.resolve("nodes")), keys, says)) {
            var _ = salvage.run(new Wanted(Set.of(BUCKET), false), new FolderTarget(folder));
        }
        List<String> wrong = new ArrayList<>();
        int count = 0;
        for (DrillObjects written : List.of(before.objects(), before.late())) {
            count += written.count();
            wrong.addAll(written.wrong(key -> read(folder.resolve(BUCKET).resolve(key))));
        }
        return new DrillReport.Salvaged(count, wrong);
    }

    private static Optional<byte[]> read(Path file) throws IOException {
        return Files.exists(file) ? Optional.of(Files.readAllBytes(file)) : Optional.empty();
    }

    /**
 * Exports the new brokers' log to a new location.
 */
    private void exportAgain(DevCluster cluster) throws IOException, InterruptedException {
        Archive anew = new ArchiveFolder(scratch.resolve("export-after"));
        try (LogExport export = new LogExport(access(cluster), anew, _ -> {})) {
            var _ = export.run();
        }
    }

    private void destroy() throws IOException {
        try (Stream<Path> there = Files.list(data)) {
            for (Path one : there.toList()) {
                if (!KEPT.contains(one.getFileName().toString())) {
                    FolderTree.delete(one);
                }
            }
        }
    }

    /**
 * Replays all tables and returns their digests. The log may grow in the meantime.
 */
    private List<PartitionDigest> replay(DevCluster cluster, ReplayEnd end, String name)
            throws IOException, InterruptedException {
        CyxConfig config = config(cluster);
        return new Replay(
                        BrokerLink.access(config.kafka()),
                        scratch.resolve("replayed-" + name),
                        ProcessContext.garbageLimits(config),
                        _ -> {})
                .run(end);
    }

    private static ReplayEnd behind(Cut exported) {
        List<AppliedPosition> positions = new ArrayList<>();
        exported.ends()
                .forEach((topic, ends) -> {
                    for (int p = 0; p < ends.size(); p++) {
                        positions.add(new AppliedPosition(topic, p, ends.get(p) - 1));
                    }
                });
        return new ReplayEnd.Behind(positions);
    }

    private static CyxConfig config(DevCluster cluster) {
        return cluster.configuration(RoleKind.GATEWAY.command()).load();
    }

    private static S3Bucket bucket(DevCluster cluster) {
        return new S3Bucket(
                URI.create("http://127.0.0.1:" + cluster.ports().gateway()),
                "us-east-1",
                new Credentials(cluster.credentials().accessKey(), cluster.credentials().secret()),
                BUCKET);
    }

    private static KafkaAccess access(DevCluster cluster) {
        return BrokerLink.access(config(cluster).kafka());
    }

    private static long sinceMs(long beganNs) {
        return (System.nanoTime() - beganNs) / 1_000_000;
    }
}
