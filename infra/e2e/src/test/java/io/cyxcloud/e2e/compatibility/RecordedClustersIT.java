package io.cyxcloud.e2e.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.disk.MembershipCommand;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.utils.Md5Utils;

/** The current code opens and replays the data of every release, and leaves newer data alone. */
class RecordedClustersIT {
    /** The commands that one server cannot be made to send within minutes, by reason. */
    private static final Map<String, List<String>> NOT_RECORDED =
            Map.of(
                    "a write must race with the deletion of its bucket",
                    List.of("CancelBucketDeletion"),
                    "a read-through migration needs a second store",
                    List.of("AnnounceWrite", "ReleaseClaims"),
                    "needs a spare or failed disk; the cluster map is stored, never replayed",
                    List.of(
                            "DrainDisk",
                            "ReplaceDisk",
                            "CancelDrain",
                            "RemoveDisk",
                            "RetireDisk",
                            "ReportUnreachable",
                            "ReportDrainProgress"));

    @TempDir private Path directory;

    static List<Path> recordings() throws IOException {
        return Recording.all();
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void aReplayGivesTheRecordedRepliesAndDigests(Path archive) throws Exception {
        List<RecordedPartition> partitions = Recording.extract(archive, directory).partitions();
        assertThat(partitions).anyMatch(partition -> !partition.replies().isEmpty());
        for (RecordedPartition recorded : partitions) {
            recorded.requireSame(recorded.replay(directory));
        }
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void aServerOpensTheDisksAndGivesTheRecordedResponses(Path archive) throws Exception {
        try (TestServer server = Recording.server(directory)) {
            List<Exchange> reads = Recording.extract(archive, directory).reads();
            // Rebuilding these reads the release's checkpoints, changelogs and record headers.
            DirectoryTree.delete(directory.resolve("d1/shards/m1-d1/index"));
            List<Path> stores =
                    files().stream().filter(file -> file.endsWith("objects-0/SNAPSHOT")).toList();
            Files.delete(stores.getFirst());
            Recording.start(server);
            assertThat(reads).isNotEmpty();
            Assertions.assertAll(reads.stream().map(read -> () -> read.requireSameFrom(server)));
            assertThat(Exchange.send(server, "PUT /plain/new || 50000").status()).isEqualTo(200);
            assertThat(Exchange.send(server, "GET /plain/new").body()).hasSize(50_000);
        }
    }

    @Test
    void theNewestRecordingHasEveryTypeOfCommand() throws IOException {
        var byAge = new TreeMap<Long, Set<String>>();
        for (Path archive : recordings()) {
            Recording recording =
                    Recording.extract(archive, directory.resolve(archive.getFileName()));
            byAge.put(recording.createdMs(), recording.commandTypes());
        }
        Set<String> missing =
                Stream.of(
                                BucketCommand.class,
                                ObjectCommand.class,
                                IdentityCommand.class,
                                MembershipCommand.class)
                        .flatMap(RecordedClustersIT::types)
                        .collect(Collectors.toCollection(TreeSet::new));
        NOT_RECORDED
                .values()
                .forEach(excused -> {
                    assertThat(missing).containsAll(excused);
                    excused.forEach(missing::remove);
                });
        missing.removeAll(byAge.lastEntry().getValue());
        assertThat(missing).as("commands to add to workload.txt, for .ci/record").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "label_999_other_fields, layout format 999 from a newer version",
        "shards/m1-d3/disk-format-999, shard format 999 from a newer version",
        "log/m1-d3/broker-format-999, log format 999 from a newer version",
        "shards/m1-d3/disk-format-14, data format 14 from a development build"
    })
    void anUnknownFormatOnTheLastDiskLeavesAllDisksUntouched(String marker, String error)
            throws Exception {
        try (TestServer server = Recording.server(directory)) {
            Recording.extract(recordings().getLast(), directory);
            Files.createFile(server.disks().getLast().resolve(marker));
            List<String> disks = server.disks().stream().map(Path::toString).toList();
            Map<Path, String> before = hashes();
            server.start(server.loopbackOptions());
            assertThat(server.awaitExitCode()).isEqualTo(1);
            assertThat(
                            List.of(
                                    server.output(),
                                    Commands.output(1, "store", "--check", disks.getLast()),
                                    Commands.output(
                                            1,
                                            "salvage",
                                            "--to=" + directory.resolve("out"),
                                            directory.toString()),
                                    Commands.output(
                                            1,
                                            "recover",
                                            "--yes",
                                            "--damaged",
                                            disks.get(0),
                                            disks.get(1),
                                            disks.get(2))))
                    .allSatisfy(output ->
                            assertThat(output)
                                    .contains(disks.getLast(), error, "No data was changed"));
            assertThat(hashes()).isEqualTo(before);
        }
    }

    private static Stream<String> types(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(RecordedClustersIT::types)
                : Stream.of(type.getSimpleName());
    }

    private Map<Path, String> hashes() throws IOException {
        Map<Path, String> hashes = new TreeMap<>();
        for (Path path : files()) {
            hashes.put(
                    path,
                    Files.getLastModifiedTime(path)
                            + (Files.isDirectory(path) ? "" : Md5Utils.md5AsBase64(path.toFile())));
        }
        return hashes;
    }

    /** Returns the files and directories of all disks. */
    private List<Path> files() throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            return tree.filter(path -> directory.relativize(path).toString().matches("d\\d.*"))
                    .toList();
        }
    }
}
