package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.backup.archive.core.SegmentName;
import io.cyxcloud.backup.checkpoint.ExportSession;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.CausalEndOffsets;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.EncryptedBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.backup.format.LogIdentity;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.restore.LogRestore;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.format.DataFormat;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.CommandProcess;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.cyxcloud.tools.archive.ArchiveLocation;
import io.cyxcloud.tools.archive.BucketBackupStore;
import io.cyxcloud.tools.transfer.S3Bucket;
import io.cyxcloud.tools.transfer.S3Endpoint;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Incrementally exports the log of a live cluster to a bucket. */
@ExtendWith(SharedCluster.class)
class LogExportIT {
    private static final String BUCKET = "log-copy";
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    @TempDir private Path directory;
    private final TestCluster cluster;
    private final List<String> notes = new ArrayList<>();

    LogExportIT(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void exportsLogToBucketAndDirectory() throws IOException, InterruptedException {
        CyxConfig.Kafka kafka = cluster.configuration(PeerRole.OPERATOR).load().kafka();
        var root = cluster.root();
        try (S3Bucket bucket =
                new S3Bucket(
                        cluster.endpoint(),
                        "us-east-1",
                        S3Endpoint.keyPair(root.accessKey(), root.secret()),
                        BUCKET)) {
            bucket.create();
            BackupStore archive = new BucketBackupStore(bucket, "a b/");
            List<StepManifest> steps = new ArrayList<>();
            BackupStore unused = new DirectoryBackupStore(directory.resolve("no checkpoints"));
            for (int run = 0; run < 2; run++) {
                // A new session for each run, as separate processes would have.
                try (ExportSession export =
                        new ExportSession(cluster.kafka(), unused, archive, steps::add, _ -> {})) {
                    assertThat(export.run(false)).contains(steps.getLast());
                }
            }
            RestorePlan plan = RestorePlanner.choose(archive, null, _ -> {});
            long[] read = {0};
            plan.readRecords(_ -> read[0]++);
            assertThat(read[0])
                    .isPositive()
                    .isEqualTo(steps.stream().mapToLong(StepManifest::recordCount).sum());
            assertThat(
                            plan.backup()
                                    .files()
                                    .create("steps/" + StepManifest.manifestName(1), new byte[1]))
                    .isFalse();
            assertThatThrownBy(() ->
                            new LogRestore(kafka, _ -> {})
                                    .run(plan, plan::readRecords, List.of(archive)))
                    .hasMessageContaining("has the state of another log")
                    .hasMessageContaining("can only be restored into new brokers");
            checkFollowMode(bucket);
        }
    }

    @Test
    void aFollowerNoticesDamageToFilesThatItWroteEarlier() throws Exception {
        Path to = directory.resolve("damaged");
        StringWriter output = new StringWriter();
        Thread export = follow(to, output, "--verify-every=1");
        try {
            await().atMost(STEP_TIMEOUT).until(() -> completeStepCount(output) >= 1);
            // A repair may delete files meanwhile.
            await().atMost(STEP_TIMEOUT).ignoreExceptions().until(() -> damage(to) > 0);
            // It repairs the export if the cluster has a checkpoint, and asks for one otherwise.
            await().atMost(STEP_TIMEOUT)
                    .until(() ->
                            output.toString().contains("No checkpoint can be copied")
                                    || isRestorable(to));
        } finally {
            export.interrupt();
            assertThat(export.join(STEP_TIMEOUT)).as("%s", output).isTrue();
        }
    }

    private static int damage(Path export) throws IOException {
        try (Stream<Path> all = Files.walk(export)) {
            List<Path> files = all.filter(one -> one.toString().endsWith(".avro")).toList();
            for (Path file : files) {
                Files.write(file, new byte[1], StandardOpenOption.TRUNCATE_EXISTING);
            }
            return files.size();
        }
    }

    private boolean isRestorable(Path export) {
        String[] verify = {"recover", "--from=" + export, "--dry-run", cluster.option()};
        return Commands.run(new StringWriter(), verify) == 0;
    }

    @Test
    void aDirectoryOfTheClusterIsRefused() throws IOException {
        Path disk = cluster.diskDirectory(cluster.diskNames().getFirst());
        Path link = Files.createSymbolicLink(directory.resolve("link"), disk);
        Path linked = Files.createDirectory(directory.resolve("linked"));
        Files.createSymbolicLink(linked.resolve(LogBackup.LOGS), disk);
        Path shards = directory.resolve("separate");
        DataFormat.SHARDS.require(shards);
        Files.createDirectory(shards.resolve("segments"));
        Path credentials = cluster.configuration(PeerRole.OPERATOR).load().gateway().credentials();
        for (Path root :
                List.of(
                        disk.resolve("a/backup"),
                        link.resolve("a"),
                        linked,
                        shards.resolve("a"),
                        credentials.resolveSibling("a"))) {
            String to = "--to=" + root;
            assertThat(Commands.output(1, "log", "export", to, cluster.option()))
                    .contains("would be lost with it");
        }
        assertThat(disk.resolve("a")).doesNotExist();
    }

    @Test
    void aBucketOfTheClusterIsRefused(TestBucketClient objects) throws IOException {
        // The key may neither call HeadBucket nor delete.
        String policy =
                """
                {"Version": "2012-10-17", "Statement": [
                  {"Effect": "Allow", "Action": ["s3:GetObject", "s3:PutObject"],
                   "Resource": "arn:aws:s3:::%1$s/log/*"},
                  {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::%1$s",
                   "Condition": {"StringLike": {"s3:prefix": "log/*"}}}]}
                """
                        .formatted(objects.name());
        String secret = "the-secret-of-the-exporter";
        Path secretFile = Files.writeString(directory.resolve("secret"), secret);
        Path policyFile = Files.writeString(directory.resolve("policy.json"), policy);
        for (String line :
                List.of(
                        "user create exporter --access-key=EXPORTER --secret-file=" + secretFile,
                        "user policy attach exporter export --inline=" + policyFile)) {
            var _ = Commands.output((line + " " + cluster.option()).split(" ", -1));
        }
        assertThat(refusedExport("EXPORTER", secret, objects.name(), "--follow"))
                .contains("is a bucket of this cluster");
    }

    @Test
    void aBucketIsRefusedWhileTheMetadataCannotTellWhoseItIs(TestBucketClient objects)
            throws IOException {
        var root = cluster.root();
        String unreachable = "--set=metadata.query=127.0.0.1:1";
        assertThat(refusedExport(root.accessKey(), root.secret(), objects.name(), unreachable))
                .contains("may be a bucket of this cluster")
                .doesNotContain("complete");
    }

    private String refusedExport(String accessKey, String secret, String bucket, String option)
            throws IOException {
        String script =
                "AWS_ENDPOINT_URL=$1 AWS_ACCESS_KEY_ID=$2 AWS_SECRET_ACCESS_KEY=$3 \"$0\" log export --to s3://$4/log \"$5\" \"$6\"";
        try (var export =
                CommandProcess.script(
                        directory.resolve("export.out"),
                        script,
                        cluster.endpoint().toString(),
                        accessKey,
                        secret,
                        bucket,
                        option,
                        cluster.option())) {
            assertThat(export.awaitExitCode()).as("%s", export.output()).isOne();
            return export.output();
        }
    }

    @Test
    void aServersLogIsNotReportedAsNew() {
        assertThat(Commands.output("topics", "create", "--new-cluster", cluster.option()))
                .contains("already belongs to a cluster");
    }

    private Thread follow(Path to, StringWriter output, String... options) {
        List<String> arguments = new ArrayList<>(List.of("log", "export", "--follow", "--every=1"));
        arguments.addAll(List.of("--to=" + to, "--data=" + cluster.directory()));
        arguments.addAll(List.of(options));
        return Thread.ofPlatform()
                .start(() -> Commands.run(output, arguments.toArray(String[]::new)));
    }

    @Test
    void anExportOutlivesItsKeyVersionOrFails() throws Exception {
        Path keyFile = directory.resolve("keys");
        KeyProvider keys = FileKeyProvider.open(keyFile);
        BackupStore target =
                new EncryptedBackupStore(new DirectoryBackupStore(directory.resolve("to")), keys);
        BackupStore disks = backupWithCheckpoint();
        BackupStore none = disks.under("none/");
        try (ExportSession following = session(disks, target)) {
            var _ = following.run(false);
            rotate(keyFile, target);
            var _ = following.run(true);
        }
        destroyRetired(keyFile, keys);
        assertThat(RestorePlanner.choose(target, null, _ -> {}).loss()).isNull();

        rotate(keyFile, target);
        // The last step gets the current key, so that only the checkpoint becomes unreadable.
        BackupStore steps =
                RestorePlanner.choose(target, null, _ -> {}).backup().files().under("steps/");
        try (LogExport export = new LogExport(cluster.kafka(), steps, true, _ -> {})) {
            var _ = export.runAlways();
        }
        export(none, target);
        assertThat(notes).anyMatch(note -> note.contains("unreadable without a retired key"));
        destroyRetired(keyFile, keys);
        assertThatThrownBy(() -> export(none, target))
                .hasMessageContainingAll("was destroyed", "No checkpoint can be copied");
        export(disks, target);
        assertThat(RestorePlanner.choose(target, null, _ -> {}).loss()).isNull();

        assertThat(target.list("archive/")).isEmpty();
        assertThat(RestorePlanner.choose(target, null, _ -> {}).startOffsets())
                .containsEntry(new TopicPartition(Topics.ACCESS_LOG.name(), 0), 9L);
    }

    /** Returns a backup whose checkpoint has no rows, and whose access log is archived up to 9. */
    private BackupStore backupWithCheckpoint() throws Exception {
        BackupStore disks = new DirectoryBackupStore(directory.resolve("disks"));
        try (Admin admin = Admin.create(cluster.kafka().with(Map.of()))) {
            LogId id = new LogIdentity(cluster.kafka(), admin).current();
            var ends = Offsets.byTopic(new CausalEndOffsets(admin).snapshot());
            var _ =
                    new LogBackup(disks, id)
                            .add(
                                    new CheckpointManifest(
                                            DataFormat.LOG.version(),
                                            1,
                                            1,
                                            0,
                                            1,
                                            1,
                                            List.of(),
                                            ends,
                                            ends,
                                            List.of(),
                                            Map.of()));
            // A damaged step makes the export start at the checkpoint, and skip the other tests'
            // records.
            var _ =
                    new DirectoryBackupStore(directory.resolve("to"))
                            .create(
                                    "logs/" + id + "/steps/" + StepManifest.manifestName(1),
                                    new byte[0]);
        }
        var _ =
                disks.create(
                        "archive/cyx.access-log/0/" + new SegmentName(0, 0, 9, 1, "0".repeat(16)),
                        new byte[1]);
        return disks;
    }

    private ExportSession session(BackupStore disks, BackupStore target) throws Exception {
        return new ExportSession(cluster.kafka(), disks, target, _ -> {}, notes::add);
    }

    private void export(BackupStore disks, BackupStore target) throws Exception {
        try (ExportSession session = session(disks, target)) {
            var _ = session.run(false);
        }
    }

    private static void rotate(Path keyFile, BackupStore target) throws IOException {
        BackupStore before = target.withCurrentKeyOnly();
        var _ =
                KeyFile.change(
                        keyFile,
                        null,
                        all -> all.rotate(KeySet.MASTER, System.currentTimeMillis()));
        await().atMost(STEP_TIMEOUT).until(() -> !target.withCurrentKeyOnly().equals(before));
    }

    private static void destroyRetired(Path keyFile, KeyProvider keys) throws IOException {
        long nowMs = System.currentTimeMillis();
        String id = KeyFile.read(keyFile, null).retired(nowMs).getFirst().id();
        var _ = KeyFile.change(keyFile, null, all -> all.destroy(id, nowMs));
        await().atMost(STEP_TIMEOUT).until(() -> keys.isDestroyed(id));
    }

    /** Runs {@code log export --follow} until it is interrupted, as by Ctrl-C. */
    private void checkFollowMode(S3Bucket bucket) throws IOException, InterruptedException {
        StringWriter output = new StringWriter();
        Thread export = follow(directory.resolve("followed"), output);
        try {
            await().atMost(STEP_TIMEOUT).until(() -> completeStepCount(output) >= 1);
            bucket.put("written", new byte[1]);
            await().atMost(STEP_TIMEOUT).until(() -> completeStepCount(output) >= 2);
        } finally {
            export.interrupt();
            assertThat(export.join(STEP_TIMEOUT)).as("%s", output).isTrue();
        }
        BackupStore followed =
                ArchiveLocation.open(
                        directory.resolve("followed").toString(),
                        cluster.configuration(PeerRole.OPERATOR).load());
        assertThat(RestorePlanner.choose(followed, null, _ -> {}).steps()).hasSizeGreaterThan(1);
    }

    /** The log of earlier tests may need several steps, and only the last can be restored. */
    private static long completeStepCount(StringWriter output) {
        return output.toString().lines().filter(line -> line.contains("complete as of")).count();
    }
}
