package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.backup.checkpoint.CheckpointContext;
import io.cyxcloud.backup.checkpoint.CheckpointLoop;
import io.cyxcloud.backup.files.ClusterFiles;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.e2e.support.BlockedStore;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.projection.LocalPostgres;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.placement.store.LiveRows;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestPorts;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Checks that the state stores are rebuilt from a checkpoint and the tail of a truncated log, with
 * the same listings and the same bytes.
 */
@Tag("faults")
class StateLossIT {
    @Test
    void stateStoresAreRebuiltFromTheLog(@TempDir Path directory) throws Exception {
        int port = TestPorts.next();
        try (LocalPostgres database = LocalPostgres.start(directory.resolve("postgres"), port)) {
            Awaitility.await().atMost(TestServer.WAIT_MAX).until(database::isReady);
            loseState(directory, "projection.jdbcUrl=" + LocalPostgres.jdbcUrl(port));
        }
    }

    private static void loseState(Path directory, String projection) throws Exception {
        Path data = directory.resolve("data");
        Map<String, Integer> written = new LinkedHashMap<>();
        List<String> before;
        MachineCluster cluster = MachineCluster.start(data, 2, projection);
        try (cluster;
                TestBucketClient objects = new TestBucketClient(cluster, "state")) {
            objects.createBucket();
            String digestsThen = "";
            Instant then = Instant.EPOCH;
            for (int i = 0; i < 60; i++) {
                if (i == 30) {
                    digestsThen = stdout("log", "digest", "--json", "--data", data.toString());
                    then = Instant.now();
                    Instant last = then.plusMillis(1);
                    Awaitility.await().until(() -> Instant.now().isAfter(last));
                }
                String key = "dir" + i % 7 + "/object " + i;
                int size = i % 10 == 0 ? 5_000_000 : i * 1_000;
                objects.put(key, size);
                written.put(key, size);
            }
            assertThat(users(data, "create", "alice")).contains("created alice");
            assertThat(users(data, "key", "create", "alice")).contains("aws_secret_access_key");
            ProjectionScenario tables = new ProjectionScenario(cluster);
            tables.awaitObjects("state", written);
            tables.runExampleQueries();
            tables.runExampleConsumer();
            tables.loseHeartbeats();
            tables.resetTables();
            assertReplayMatchesLiveState(data, directory);
            assertReplayToTimeMatches(data, directory, then, digestsThen);
            truncateLog(cluster, directory.resolve("sort"));
            objects.put("tail", 30_000);
            written.put("tail", 30_000);
            objects.delete("dir1/object 1");
            written.remove("dir1/object 1");
            before = objects.keys();
        }
        assertThat(before).containsExactlyInAnyOrderElementsOf(written.keySet());
        startWithoutState(cluster, data.resolve("d2/state"));
        try (cluster;
                TestBucketClient objects = new TestBucketClient(cluster, "state")) {
            assertThat(objects.keys()).isEqualTo(before);
            written.forEach((key, size) ->
                    assertThat(objects.get(key))
                            .as(key)
                            .isEqualTo(TestBucketClient.content(key, size)));
            assertThat(users(data, "key", "alice")).containsPattern("[A-Z2-7]{20} +active");
            objects.put("afterwards", 70_000);
            assertThat(objects.keys()).contains("afterwards").hasSize(61);
            written.put("afterwards", 70_000);
            new ProjectionScenario(cluster).awaitObjects("state", written);
            new ProjectionScenario(cluster).awaitNoLag();
            new ProjectionScenario(cluster).breakTables();
            objects.put("without the projection", 70_000);
        }
    }

    private static void startWithoutState(MachineCluster cluster, Path state) throws Exception {
        Path obstacle = BlockedStore.create(state);
        FutureTask<Boolean> start =
                new FutureTask<>(() -> {
                    cluster.start();
                    return true;
                });
        Thread.ofPlatform().start(start);
        Awaitility.await("the report of the rebuild")
                .atMost(TestServer.WAIT_MAX)
                .failFast("ready without its objects", start::isDone)
                .until(() -> cluster.reports().toString().contains("being rebuilt"));
        Files.delete(obstacle);
        var _ = start.get();
    }

    /** Runs a checkpoint leader only now, because its files would change the digests above. */
    private static void truncateLog(MachineCluster cluster, Path sortDir) throws Exception {
        CyxConfig config = cluster.configuration(PeerRole.METADATA).load();
        try (ProcessContext process = ProcessContext.connect(config, true, _ -> {});
                ClusterFiles files = ClusterFiles.open(config, process, process.metadata(config));
                CheckpointLoop _ =
                        new CheckpointLoop(
                                        new CheckpointContext(
                                                config.log(),
                                                process.kafka(),
                                                process.foregroundLog(),
                                                () -> OptionalLong.of(0),
                                                files,
                                                sortDir,
                                                LiveRows.NONE,
                                                _ -> true,
                                                _ -> {}),
                                        () -> true)
                                .start(List.of());
                LogReader reader = new LogReader(cluster.kafka(), Map.of())) {
            String data = cluster.directory().toString();
            var _ = stdout("log", "checkpoint", "--truncate", "--timeout", "300", "--data", data);
            for (String store : List.of("buckets", "objects", "chunks", "identity")) {
                String changelog = DerivedTopics.changelog(PlacementService.applicationId(), store);
                assertThat(reader.beginningOffsets(reader.partitions(changelog)).values())
                        .as(changelog)
                        .anyMatch(start -> start > 0);
            }
        }
    }

    /**
     * Takes the digests of the live stores and replays the log to their positions, as an operator
     * would.
     */
    private static void assertReplayMatchesLiveState(Path data, Path directory) throws IOException {
        Path digests = directory.resolve("digests.json");
        StringWriter live = new StringWriter();
        assertThat(Commands.run(live, "log", "digest", "--json", "--data", data.toString()))
                .isZero();
        Files.writeString(digests, live.toString());
        StringWriter replayed = new StringWriter();
        assertThat(
                        Commands.run(
                                replayed,
                                "log",
                                "replay",
                                "--to",
                                digests.toString(),
                                "--into",
                                directory.resolve("replayed").toString(),
                                "--data",
                                data.toString()))
                .as(replayed.toString())
                .isZero();
        assertThat(replayed.toString()).contains("equal, all 10 partitions");
        assertThat(directory.resolve("replayed").resolve("objects-3")).isDirectory();
    }

    private static String users(Path data, String... arguments) {
        StringWriter output = new StringWriter();
        String[] all =
                Stream.of(
                                Stream.of("user"),
                                Stream.of(arguments),
                                Stream.of("--data", data.toString()))
                        .flatMap(part -> part)
                        .toArray(String[]::new);
        assertThat(Commands.run(output, all)).as(output.toString()).isZero();
        return output.toString();
    }

    /** Chunk digests are not compared, because disk acknowledgements may have arrived later. */
    private static void assertReplayToTimeMatches(
            Path data, Path directory, Instant then, String digestsThen) throws IOException {
        String replayed =
                stdout(
                        "log",
                        "replay",
                        "--to",
                        then.toString(),
                        "--json",
                        "--into",
                        directory.resolve("replayed-then").toString(),
                        "--data",
                        data.toString());
        assertThat(nonChunkDigests(replayed)).hasSize(6).isEqualTo(nonChunkDigests(digestsThen));
    }

    /**
     * Returns the digests of the tables that depend only on commands, which is all except chunks.
     */
    private static List<JsonNode> nonChunkDigests(String digests) throws IOException {
        List<JsonNode> found = new ArrayList<>();
        for (JsonNode digest : Json.MAPPER.readTree(digests)) {
            if (!digest.required("table").asText().equals("CHUNKS")) {
                found.add(digest);
            }
        }
        return found;
    }

    private static String stdout(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = CyxCloud.commandLineFor(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        assertThat(line.execute(arguments)).as("%s%s", out, err).isZero();
        return out.toString();
    }
}
