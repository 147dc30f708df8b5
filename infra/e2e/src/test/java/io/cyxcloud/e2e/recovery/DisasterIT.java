package io.cyxcloud.e2e.recovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.keys.KeyApi;
import io.cyxcloud.admin.keys.KeyNeeds;
import io.cyxcloud.backup.checkpoint.FoldCommits;
import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.files.DiskFiles;
import io.cyxcloud.backup.files.MemoryDisks;
import io.cyxcloud.backup.files.OfflineDisks;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.ManifestChain;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.e2e.operations.AdminSession;
import io.cyxcloud.e2e.support.VerifyRunner;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import io.cyxcloud.tools.archive.ArchiveLocation;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * After the loss of all brokers and state stores, the disks restore the cluster, with their own
 * backup or with an export, and yield all objects without it.
 */
@Tag("faults")
class DisasterIT {
    private static final Logger LOG = LoggerFactory.getLogger(DisasterIT.class);
    private static final int OBJECTS = 20;

    @Test
    void drillRecoversEverything(@TempDir Path directory) throws Exception {
        Path scratch = directory.resolve("drill");
        JsonNode report = drill(scratch);
        LOG.info("{}", report);
        assertThat(report.required("objectCount").asInt()).isEqualTo(OBJECTS);
        assertThat(report.required("salvaged").required("objectCount").asInt()).isEqualTo(OBJECTS);

        List<Disk> disks =
                MachineOptions.disksIn(scratch.resolve("data"), 4).stream()
                        .map(path -> Disk.in(path).orElseThrow())
                        .toList();
        assertSalvageOfTooFewDisksFails(disks.getFirst(), directory.resolve("nothing"));
        Disk withoutReplica =
                disks.stream().filter(disk -> Files.notExists(disk.log())).findAny().orElseThrow();
        loseLog(disks);
        assertThat(
                        recover(
                                1,
                                disks.stream()
                                        .filter(Predicate.not(withoutReplica::equals))
                                        .toList(),
                                "--dry-run"))
                .contains("may have a later backup", "'--lost " + withoutReplica.name() + "'");
        assertThatThrownBy(() -> start(scratch)).hasMessageContaining("cyxcloud recover");
        assertThat(recover(0, disks, "--dry-run")).contains("Plan: ", "of log 000001-");
        assertThat(recover(1, disks)).as("without a terminal").contains("--yes");
        disks.forEach(disk -> assertThat(disk.log()).doesNotExist());
        assertThat(recover(0, disks, "--yes"))
                .contains("Restored:", "of log 000001-", "recovery point: ");
        assertEpochsIncrease(disks);

        // The export is a whole generation older than the backup on the disks.
        loseLog(disks);
        Path export = scratch.resolve("export");
        assertThat(recover(1, disks, "--from=" + export, "--yes"))
                .contains("is used without --from");
        assertThat(recover(0, disks, "--from=" + export, "--yes", "--accept-loss"))
                .contains("a checkpoint and", "of log 000000-");
        Map<String, byte[]> contents;
        // No command forces a backup step without a checkpoint, which must precede the growth.
        try (MachineCluster cluster =
                        MachineCluster.start(
                                scratch.resolve("data"),
                                4,
                                "log.checkpoints=true",
                                "log.backupEvery=5s");
                TestBucketClient objects = new TestBucketClient(cluster, "drill")) {
            assertThat(IntegrityView.read(cluster.kafka()))
                    .usingRecursiveComparison()
                    .ignoringFields("recoveredMs")
                    .isEqualTo(new IntegrityState(2, false, null));
            assertThat(objects.keys()).hasSize(OBJECTS);
            for (String key : objects.keys()) {
                assertThat(scratch.resolve("salvaged/drill/" + key))
                        .hasBinaryContent(objects.get(key));
            }
            assertExportIsBounded(cluster, objects, export);
            awaitOnlyUncountedShards(cluster);
            contents = growAndOverwrite(cluster, objects);
            awaitBackup(cluster, objects);
        }

        // The last checkpoint has one partition, so the growth is folded again.
        loseLog(disks);
        Path salvaged = directory.resolve("grown");
        var _ = Commands.salvage(scratch.resolve("data").toString(), "--to=" + salvaged);
        contents.forEach(
                (key, body) -> assertThat(salvaged.resolve("drill", key)).hasBinaryContent(body));
        assertThat(recover(0, disks, "--yes")).contains("of log 000002-");
        try (MachineCluster cluster = startWithLaterBackupOn(disks.getLast(), scratch);
                TestBucketClient objects = new TestBucketClient(cluster, "drill")) {
            assertGrownAndIntact(cluster, objects, contents);
        }
    }

    /** The recovered metadata also names the backup files of the lost log. */
    @Test
    @Tag("long")
    void aRecoveredClusterGrowsRewrapsItsKeysAndRecoversAgain(@TempDir Path directory)
            throws Exception {
        Path scratch = directory.resolve("drill");
        // Objects written just before the disaster survive only if a backup step has them.
        int lateCount = drill(scratch).required("lateRecoveredCount").asInt();
        List<Disk> disks;
        Map<String, byte[]> contents;
        try (MachineCluster cluster = start(scratch);
                TestBucketClient objects = new TestBucketClient(cluster, "drill")) {
            disks = cluster.disks();
            for (String key : objects.keys()) {
                assertThat(scratch.resolve("salvaged/drill/" + key))
                        .hasBinaryContent(objects.get(key));
            }
            contents = growAndOverwrite(cluster, objects);
            var _ = Commands.output("keys", "rotate", cluster.option());
            // A role may write with the old version until it has reloaded the key file.
            Awaitility.await("the rewrap")
                    .atMost(TestServer.WAIT_MAX)
                    .untilAsserted(() -> {
                        var _ = Commands.output("keys", "rewrap", cluster.option());
                        KeyNeeds needs = needsOfRetiredKey(cluster);
                        assertThat(needs.versionCount()).isZero();
                        assertThat(needs.fileCount()).isZero();
                    });
            var _ = Commands.output("log", "checkpoint", cluster.option());
        }

        loseLog(disks);
        assertThat(recover(0, disks, "--yes")).contains("Restored:");
        try (MachineCluster cluster = start(scratch);
                TestBucketClient objects = new TestBucketClient(cluster, "drill")) {
            // The drill also writes a marker.
            assertThat(objects.keys()).hasSize(OBJECTS + lateCount + 1).contains("marker");
            assertGrownAndIntact(cluster, objects, contents);
            assertThat(needsOfRetiredKey(cluster).versionCount()).isZero();
        }

        // The export precedes the growth, so the disks have shards of partitions that it lacks.
        loseLog(disks);
        var _ = recover(0, disks, "--from=" + scratch.resolve("export"), "--yes", "--accept-loss");
        try (MachineCluster cluster = start(scratch);
                TestBucketClient objects = new TestBucketClient(cluster, "drill")) {
            assertThat(IntegrityView.read(cluster.kafka()).commandEnds()).hasSize(4);
            var _ = Commands.output("topics", "grow", "4", "--yes", cluster.option());
            assertThat(objects.keys()).hasSize(OBJECTS);
            objects.put("new", 2 << 20);
            assertThat(new VerifyRunner(cluster).differences())
                    .anyMatch(one -> one.startsWith("shard-uncounted"));
            // The export names backup files that the later logs have deleted or rewrapped.
            awaitOnlyUncountedShards(cluster);
        }
    }

    /** Replaces half of the objects by inline, packed and streamed ones, and returns all. */
    private static Map<String, byte[]> growAndOverwrite(
            MachineCluster cluster, TestBucketClient objects) {
        Map<String, byte[]> contents = new HashMap<>();
        List<String> keys = objects.keys();
        keys.forEach(key -> contents.put(key, objects.get(key)));
        var _ = Commands.output("topics", "grow", "4", "--yes", cluster.option());
        for (int i = 0; i < keys.size(); i += 2) {
            byte[] body =
                    TestBucketClient.content(keys.get(i), List.of(100, 50_000, 2 << 20).get(i % 3));
            var _ = objects.put(keys.get(i), body);
            contents.put(keys.get(i), body);
        }
        return contents;
    }

    /** Waits for a step that begins after this call. Only a change causes one. */
    private static void awaitBackup(MachineCluster cluster, TestBucketClient objects)
            throws Exception {
        long sinceMs = System.currentTimeMillis();
        try (DiskBackup files =
                DiskBackup.ofCluster(cluster.configuration(PeerRole.OPERATOR).load())) {
            LogBackup backup = new LogBackup(files, LogBackup.logs(files).getLast());
            Awaitility.await("the backup")
                    .atMost(TestServer.WAIT_MAX)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> {
                        objects.delete("absent");
                        return backup.steps()
                                .last()
                                .map(ManifestChain.Link::manifest)
                                .filter(step -> step.consistent() && step.createdMs() > sinceMs)
                                .isPresent();
                    });
        }
    }

    private static void assertGrownAndIntact(
            MachineCluster cluster, TestBucketClient objects, Map<String, byte[]> contents)
            throws InterruptedException {
        assertThat(objects.keys()).containsExactlyInAnyOrderElementsOf(contents.keySet());
        contents.forEach((key, body) -> assertThat(objects.get(key)).as(key).isEqualTo(body));
        FoldCommits.awaitEvents(cluster.kafka(), AggregateKind.OBJECTS);
        List<ObjectEvent> commits = new ArrayList<>();
        EventTail.readAll(
                cluster.kafka(), Topics.OBJECT_EVENTS, (_, _, event) -> commits.add(event));
        commits.removeIf(event -> !(event instanceof ObjectEvent.ObjectCommitted));
        assertThat(commits).doesNotHaveDuplicates();
        var _ = Commands.output("log", "checkpoint", cluster.option());
        IntegrityState log = IntegrityView.read(cluster.kafka());
        assertThat(log.finding()).isNull();
        assertThat(log.commandEnds()).hasSize(4);
    }

    /** The shards that were written after an export stay, so that they can be salvaged. */
    private static void awaitOnlyUncountedShards(MachineCluster cluster) {
        VerifyRunner verify = new VerifyRunner(cluster);
        Awaitility.await("the audit")
                .atMost(TestServer.WAIT_MAX)
                .untilAsserted(() ->
                        assertThat(verify.differences())
                                .allMatch(one -> one.startsWith("shard-uncounted")));
    }

    private static JsonNode drill(Path scratch) throws IOException {
        StringWriter err = new StringWriter();
        StringWriter out = new StringWriter();
        CommandLine line = CyxCloud.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        int status =
                line.execute(
                        "drill",
                        "--in",
                        scratch.toString(),
                        "--objects",
                        String.valueOf(OBJECTS),
                        "--json",
                        "--set",
                        "disk.capacity=4GiB");
        assertThat(status).as("%s%s", err, out).isZero();
        return Json.MAPPER.readTree(out.toString());
    }

    private static KeyNeeds needsOfRetiredKey(MachineCluster cluster) throws Exception {
        try (AdminSession session = AdminSession.open(cluster)) {
            return AdminJobs.run(
                            session.admin(), KeyApi.USES, new None(), KeyApi.Uses.class, _ -> {})
                    .uses()
                    .getFirst()
                    .needs();
        }
    }

    private static void assertSalvageOfTooFewDisksFails(Disk only, Path to) throws IOException {
        Path parent = Files.createDirectories(Path.of(to + "-disks"));
        Files.createSymbolicLink(parent.resolve("only"), only.root());
        StringWriter output = new StringWriter();
        assertThat(Commands.run(output, "salvage", parent.toString(), "--to=" + to)).isNotZero();
        assertThat(output.toString()).containsPattern("streams? could not be identified");
        assertThat(
                        Commands.output(
                                1,
                                "salvage",
                                only.root().toString(),
                                "--to=" + to + "2",
                                "--bucket=typo"))
                .contains("no object of typo");
    }

    private static void assertExportIsBounded(
            MachineCluster cluster, TestBucketClient objects, Path export) throws IOException {
        String[] run = {"log", "export", "--to=" + export, cluster.option()};
        String[] verify = {"recover", "--from=" + export, "--dry-run", cluster.option()};
        BackupStore files =
                ArchiveLocation.open(
                        export.toString(), cluster.configuration(PeerRole.OPERATOR).load());
        for (int round = 0; round < 2; round++) {
            assertThat(LogBackup.logs(files).getFirst().generation()).isZero();
            var _ = Commands.output("log", "checkpoint", cluster.option());
            objects.put("after-checkpoint-" + round, 100);
            assertThat(Commands.output(run)).contains("copying checkpoint");
        }
        assertThat(LogBackup.logs(files)).extracting(LogId::generation).containsExactly(0L, 2L);
        assertThat(Commands.output(verify)).contains("of log 000002-");
        RestorePlan plan = RestorePlanner.choose(files, null, LOG::info);
        List<LoggedRecord> fromNewer = records(plan);
        assertThat(fromNewer).doesNotHaveDuplicates();

        // The older checkpoint and its steps lead to the same records.
        Path log = export.resolve("logs/" + plan.backup().id());
        Files.writeString(log.resolve(plan.backup().checkpoints().getFirst()), "damaged");
        assertThat(Commands.output(1, verify)).contains("the plan does not need them");
        List<LoggedRecord> fromOlder = records(RestorePlanner.choose(files, null, LOG::info));
        fromOlder.removeIf(one ->
                one.offset()
                        < plan.startOffsets()
                                .getOrDefault(
                                        new TopicPartition(one.topic(), one.partition()), 0L));
        assertThat(fromOlder).containsExactlyInAnyOrderElementsOf(fromNewer);

        // An export whose end is unreadable, as after the destruction of a key, starts again.
        Files.writeString(
                log.resolve("steps/" + StepManifest.manifestName(plan.steps().getLast().number())),
                "damaged");
        assertThat(Commands.output(run)).contains("copying checkpoint");
        assertThat(Commands.output(verify)).contains("a checkpoint and");
    }

    private static List<LoggedRecord> records(RestorePlan plan) throws IOException {
        List<LoggedRecord> records = new ArrayList<>();
        plan.readRecords(records::add);
        return records;
    }

    private static MachineCluster start(Path scratch) throws Exception {
        return MachineCluster.start(scratch.resolve("data"), 4, "log.checkpoints=true");
    }

    /** Makes a disk differ from the one that was read, as an original differs from an old copy. */
    private static MachineCluster startWithLaterBackupOn(Disk disk, Path scratch) throws Exception {
        MemoryDisks shards = new MemoryDisks();
        KeyRing keys = FileKeyProvider.open(disk.keyFile());
        StorageClass copies = StorageClass.STANDARD.withScheme(RedundancyScheme.reedSolomon(1, 2));
        for (int step = 1; step <= 5; step++) {
            String name = "logs/000002-later/steps/" + StepManifest.manifestName(1_000_000 + step);
            var _ = shards.write(keys, name, copies, new byte[100]);
        }
        try (var engine = ShardEngine.open(disk.shards(), EngineConfig.ofCapacity(1L << 32))) {
            shards.moveTo(engine);
        }
        FutureTask<MachineCluster> start = new FutureTask<>(() -> start(scratch));
        Thread.ofPlatform().start(start);
        Matcher refusal =
                Pattern.compile("has a later backup .* create the file (\\S+)").matcher("");
        Awaitility.await("the refusal")
                .atMost(TestServer.WAIT_MAX)
                .pollInterval(Duration.ofSeconds(1))
                .failFast("started with the disk", start::isDone)
                .until(() -> {
                    StringWriter status = new StringWriter();
                    var _ = Commands.run(status, "status", "--data=" + scratch.resolve("data"));
                    return refusal.reset(status.toString()).find();
                });
        Files.createFile(Path.of(refusal.group(1)));
        return start.get();
    }

    private static void loseLog(List<Disk> disks) throws IOException {
        for (Disk disk : disks) {
            DirectoryTree.delete(disk.log());
        }
    }

    private static String recover(int exitCode, List<Disk> disks, String... options) {
        List<String> command = new ArrayList<>(List.of("recover"));
        disks.forEach(disk -> command.add(disk.root().toString()));
        command.addAll(List.of(options));
        String output = Commands.output(exitCode, command.toArray(String[]::new));
        LOG.info("{}", output);
        return output;
    }

    /** Reads the checkpoint that the cluster wrote after its recovery. */
    private static void assertEpochsIncrease(List<Disk> all) throws IOException {
        AvroCodec<ClusterMap> codec = AvroCodec.forEvents(ClusterMap.class);
        List<Long> epochs = new ArrayList<>();
        try (OfflineDisks disks =
                OfflineDisks.open(all.stream().map(Disk::shards).toList(), false, LOG::info)) {
            BackupStore backup =
                    DiskFiles.ofDisks(disks, FileKeyProvider.open(all.getFirst().keyFile()));
            RestorePlanner.choose(backup, null, LOG::info)
                    .readRecords(record -> {
                        if (record.topic().equals(Topics.CLUSTER_MAP.baseName())
                                && requireNonNull(record.value()).size() > 0) {
                            epochs.add(codec.decode(record.value().toArray()).epoch());
                        }
                    });
        }
        assertThat(epochs).isNotEmpty().isSorted().doesNotHaveDuplicates();
    }
}
