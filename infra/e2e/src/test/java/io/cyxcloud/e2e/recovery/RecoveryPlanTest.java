package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.files.AdmissionFile;
import io.cyxcloud.backup.files.DiskFiles;
import io.cyxcloud.backup.files.MemoryDisks;
import io.cyxcloud.backup.files.OfflineDisks;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.EncryptedBackupStore;
import io.cyxcloud.backup.format.SampleExport;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.server.machine.Machine;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.testkit.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code recover} up to its confirmation, on disks whose roles have never started. */
class RecoveryPlanTest {
    private static final String STEPS = "logs/000000-original/steps/";
    private static final String NOT_COMPARED = "the backup on the disks was not read";

    @Test
    void aDryRunChangesNothingAndSaysWhatItHasNotRead(@TempDir Path directory) throws Exception {
        Path first = directory.resolve("first");
        Machine.open(
                        new MachineOptions(
                                MachineOptions.onFreePort(new ConfigLoader()),
                                List.of(first),
                                List.of(),
                                "",
                                "",
                                false,
                                Map.of("RUNTIME_DIRECTORY", directory.resolve("run").toString())),
                        _ -> {},
                        _ -> {})
                .close();
        // A start would record the new path, replay the journal, and cut the segment's torn tail.
        Disk disk = Disk.in(Files.move(first, directory.resolve("moved"))).orElseThrow();
        Files.write(Files.createDirectories(disk.log()).resolve("journal"), new byte[1]);
        ShardEngine.open(disk.shards(), EngineConfig.ofCapacity(1L << 30)).close();
        Files.write(disk.shards().resolve("segments/segment-0000000000.seg"), new byte[8_192]);
        Path export = directory.resolve("export");
        BackupStore files =
                new EncryptedBackupStore(
                        new DirectoryBackupStore(export), FileKeyProvider.open(disk.keyFile()));
        for (String log : List.of("000000-original", "000001-clone")) {
            var _ =
                    new SampleExport(files.under("logs/" + log + "/steps/"))
                            .add(1, true, List.of());
        }
        List<String> before = describe(directory);

        assertThat(
                        Commands.output(
                                "recover",
                                disk.root().toString(),
                                "--from=" + export,
                                "--damaged",
                                "--dry-run"))
                .contains("Plan: ", "only the recovery itself replays", "also log 000000-original")
                .doesNotContain(NOT_COMPARED);
        assertThat(
                        Commands.output(
                                "recover",
                                "--from=" + export,
                                "--key-file=" + disk.keyFile(),
                                "--bootstrap=127.0.0.1:1",
                                "--dry-run"))
                .contains(NOT_COMPARED);

        Path unmounted = directory.resolve("run");
        assertThat(Commands.output(1, "recover", disk.root().toString(), unmounted.toString()))
                .contains("no intact disk.json in [" + unmounted);
        assertThat(Commands.output(1, "recover", directory.toString()))
                .contains("holds the disks of a server");
        assertThat(refusal(export, disk)).contains("may have a later backup");
        assertThat(refusal(export, disk, "--accept-loss"))
                .contains("000001-clone may be that of a clone");

        assertThat(describe(directory)).containsExactlyElementsOf(before);
    }

    @Test
    void anUnreadDiskIsRefusedUntilItIsGivenUp(@TempDir Path directory) throws Exception {
        BackupStore files = new DirectoryBackupStore(directory.resolve("files"));
        SampleExport steps = new SampleExport(files.under(STEPS), Instant.now());
        var _ = steps.add(1, true, List.of(clusterMap()));
        Path first = writeDisk(directory, "disk-1", files);
        Path second = writeDisk(directory, "disk-2", files);
        var _ = steps.add(2, true, List.of());
        Path unmounted = Files.createDirectory(directory.resolve("disk-3"));
        String doubt = "1 disk was not read completely, and may have a later backup: disk-3";

        assertThat(unconfirmed(directory, first, second, unmounted))
                .contains(unmounted + " has no shard directory", doubt, "'--lost disk-3'")
                .doesNotContain("Plan: ");
        assertThat(unconfirmed(directory, first, second, "--lost=disk-3,disk-4"))
                .contains("--lost disk-4: the backup names no such disk")
                .doesNotContain("Plan: ");
        assertThat(unconfirmed(directory, first, second, "--lost=disk-3", "--disk-count=3"))
                .contains("Plan: do without the unread shards of disk-3", "1 step ");
        assertThat(unconfirmed(directory, first, second, "--accept-loss"))
                .contains("Plan: ", "1 step ", "caution: " + doubt);

        Path third = writeDisk(directory, "disk-3", files);
        assertThat(unconfirmed(directory, directory, "--disk-count=3"))
                .contains("Plan: ", "2 steps ")
                .doesNotContain("caution", "skipped");

        Files.writeString(third.resolve("disk-id"), "disk-3\nown\nown\nother\n");
        assertThat(unconfirmed(directory, directory)).contains(doubt).doesNotContain("Plan: ");
    }

    @Test
    void aDiskThatJoinedAfterTheRecoveryPointIsMissed(@TempDir Path directory) throws Exception {
        BackupStore files = new DirectoryBackupStore(directory.resolve("files"));
        SampleExport steps = new SampleExport(files.under(STEPS));
        var _ = steps.add(1, true, List.of(clusterMap()));
        Path listed = Files.createDirectory(directory.resolve("listed"));
        for (String id : List.of("disk-1", "disk-2", "disk-3")) {
            Files.move(writeDisk(directory, id, files), listed.resolve(id));
        }
        var _ = steps.add(2, true, List.of());
        Path joined = writeDisk(directory, "disk-4", files);

        assertThat(unconfirmed(directory, listed))
                .contains("--disk-count")
                .doesNotContain("Plan: ");
        assertThat(unconfirmed(directory, listed, "--disk-count=4"))
                .contains("the cluster had 4 disks, but 3 were read")
                .doesNotContain("Plan: ");
        assertThat(
                        unconfirmed(
                                directory,
                                listed,
                                "--disk-count=4",
                                "--lost=disk-4",
                                "--accept-loss"))
                .contains("Plan: ", "1 step ");
        assertThat(unconfirmed(directory, listed, joined, "--disk-count=4"))
                .contains("Plan: ", "2 steps ");
    }

    /** The other shards of the later steps are on disks that the first step does not name. */
    @Test
    void theRemainsOfLaterStepsShowThatDisksAreMissing(@TempDir Path directory) throws Exception {
        BackupStore files = new DirectoryBackupStore(directory.resolve("files"));
        var _ = new SampleExport(files.under(STEPS)).add(1, true, List.of(clusterMap()));
        for (String id : List.of("disk-1", "disk-2", "disk-3")) {
            var _ = writeDisk(directory, id, files);
        }

        writeOneShard(directory, "disk-1", 2);
        assertThat(unconfirmed(directory, directory, "--disk-count=3"))
                .as("an unfinished write")
                .contains("Plan: ");

        writeOneShard(directory, "disk-2", 7);
        assertThat(unconfirmed(directory, directory, "--disk-count=3"))
                .contains("later steps have too few shards", "--accept-loss")
                .doesNotContain("Plan: ");
        assertThat(unconfirmed(directory, directory, "--accept-loss")).contains("Plan: ");
        assertThat(unconfirmed(directory, directory.resolve("disk-2")))
                .as("the likely cause comes first")
                .contains("'--lost disk-1,disk-3'");
    }

    @Test
    void aPlanFromOldCopiesOfTheDisksStatesTheirAge(@TempDir Path directory) throws Exception {
        BackupStore files = new DirectoryBackupStore(directory.resolve("files"));
        Instant copied = Instant.now().minus(Duration.ofDays(9).plusHours(12));
        var _ = new SampleExport(files.under(STEPS), copied).add(1, true, List.of(clusterMap()));
        for (String id : List.of("disk-1", "disk-2", "disk-3")) {
            var _ = writeDisk(directory, id, files);
        }

        assertThat(unconfirmed(directory, directory, "--disk-count=3"))
                .contains("caution: the recovery point is 9 days old", "former drives");
    }

    @Test
    void aLogFromOldCopiesIsNotPreferredToALaterBackup(@TempDir Path directory) throws Exception {
        BackupStore files = new DirectoryBackupStore(directory.resolve("files"));
        SampleExport original = new SampleExport(files.under(STEPS));
        var _ = original.add(1, true, List.of(clusterMap()));
        List<Path> copies =
                List.of(
                        writeDisk(directory, "disk-1", files),
                        writeDisk(directory, "disk-2", files));
        LogId restored = new LogId(1, "restored");
        List<Integer> found;
        try (OfflineDisks disks = OfflineDisks.open(copies, false, _ -> {})) {
            KeyRing keys = FileKeyProvider.open(directory.resolve("master.key"));
            found = List.copyOf(DiskFiles.ofDisks(disks, keys).hashesReplacedBy(restored));
        }
        Path third = writeDisk(directory, "disk-3", files);
        BackupStore next = new DirectoryBackupStore(directory.resolve("next"));
        var _ =
                new SampleExport(next.under("logs/" + restored + "/steps/"), Instant.now())
                        .add(1, true, List.of(clusterMap()));
        for (Path copy : copies) {
            new AdmissionFile(copy, restored).write(found);
            var _ = writeDisk(directory, copy.getFileName().toString(), next);
        }
        assertThat(unconfirmed(directory, directory, "--disk-count=3"))
                .as("a disk that never started in the restored log")
                .contains("Plan: ", "of log " + restored);

        var _ = original.add(2, true, List.of());
        var _ = writeDisk(directory, "disk-3", files);
        assertThat(unconfirmed(directory, directory, "--disk-count=3"))
                .contains("lacks the later changes on [" + third, "--log")
                .doesNotContain("Plan: ");
        assertThat(unconfirmed(directory, directory, "--disk-count=3", "--log=000000-original"))
                .contains("Plan: ", "2 steps of log 000000-original");

        Files.createFile(new AdmissionFile(third, restored).path());
        assertThat(unconfirmed(directory, directory, "--disk-count=3"))
                .contains("Plan: ", "of log " + restored);
    }

    @Test
    void anUnreadableBackupNamesTheAlternatives(@TempDir Path directory) throws Exception {
        writeOneShard(directory, "disk-1", 1);

        assertThat(unconfirmed(directory, directory))
                .contains("there is no log", "--from", "salvage");
    }

    @Test
    void aBackupWithoutAClusterMapIsRefused(@TempDir Path directory) throws Exception {
        BackupStore files = new DirectoryBackupStore(directory.resolve("files"));
        var _ = new SampleExport(files.under(STEPS)).add(1, true, List.of());
        Path disk = writeDisk(directory, "disk-1", files);

        assertThat(unconfirmed(directory, disk))
                .contains("names no disks")
                .doesNotContain("Plan: ");
        assertThat(unconfirmed(directory, disk, "--accept-loss")).contains("Plan: ");
    }

    /** Stores the files on one of three disks, whose scheme is RS(1,2). */
    private static Path writeDisk(Path directory, String id, BackupStore files) throws IOException {
        KeyRing keys = FileKeyProvider.open(directory.resolve("master.key"));
        var copies = StorageClass.STANDARD.withScheme(RedundancyScheme.reedSolomon(1, 2));
        MemoryDisks shards = new MemoryDisks();
        for (String name : files.list("")) {
            var _ = shards.write(keys, name, copies, files.find(name).orElseThrow());
        }
        Path disk = directory.resolve(id);
        store(shards, disk);
        Files.writeString(disk.resolve("disk-id"), id + "\n");
        return disk;
    }

    private static void writeOneShard(Path directory, String id, int step) throws IOException {
        MemoryDisks shards = new MemoryDisks();
        StreamId stream =
                shards.write(
                        FileKeyProvider.open(directory.resolve("master.key")),
                        STEPS + StepManifest.manifestName(step),
                        StorageClass.STANDARD.withScheme(RedundancyScheme.reedSolomon(2, 1)),
                        new byte[100]);
        shards.lose(stream, 2);
        store(shards, directory.resolve(id));
    }

    private static void store(MemoryDisks shards, Path disk) throws IOException {
        try (ShardEngine engine = ShardEngine.open(disk, EngineConfig.ofCapacity(1L << 30))) {
            shards.moveTo(engine);
        }
    }

    private static LoggedRecord clusterMap() {
        List<DiskInfo> disks =
                Stream.of("disk-1", "disk-2", "disk-3")
                        .map(id ->
                                new DiskInfo(
                                        new DiskId(id),
                                        new DiskLocation("dc", "rack"),
                                        new DiskEndpoint(id, 1),
                                        1L << 30,
                                        DiskHealth.HEALTHY))
                        .toList();
        byte[] value = AvroCodec.forEvents(ClusterMap.class).encode(new ClusterMap(1, disks));
        Header marker =
                RecordMarker.of(Topics.CLUSTER_MAP.name(), value).lastHeader(RecordMarker.HEADER);
        return new LoggedRecord(
                Topics.CLUSTER_MAP.baseName(),
                0,
                0,
                1,
                Bytes.copyOf(new byte[1]),
                Bytes.copyOf(value),
                List.of(new LoggedHeader(marker.key(), Bytes.copyOf(marker.value()))));
    }

    /** Without a terminal, the command fails after its plan, unless it has refused before. */
    private static String unconfirmed(Path directory, Object... arguments) {
        Stream<String> command =
                Stream.of(
                        "recover",
                        "--key-file=" + directory.resolve("master.key"),
                        "--bootstrap=127.0.0.1:1");
        return Commands.output(
                1,
                Stream.concat(command, Stream.of(arguments).map(Object::toString))
                        .toArray(String[]::new));
    }

    private static String refusal(Path export, Disk disk, String... options) {
        Stream<String> command =
                Stream.of(
                        "recover",
                        "--yes",
                        "--from=" + export,
                        "--key-file=" + disk.keyFile(),
                        "--bootstrap=127.0.0.1:1");
        return Commands.output(
                1, Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    private static List<String> describe(Path directory) throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.sorted().toList()) {
                lines.add(path + " " + Files.size(path) + " " + Files.getLastModifiedTime(path));
            }
        }
        return lines;
    }
}
