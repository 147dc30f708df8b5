package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.reconcile.LogReconciliation;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.server.machine.Machine;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.server.machine.Recovery;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestPorts;
import io.cyxcloud.testkit.cluster.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server's only log replica is damaged. The backup and the replica together have it all (G12).
 */
@Tag("faults")
class DamagedLogIT {
    private static final String BUCKET = "damaged";

    @Test
    void recoveryKeepsTheWritesAfterTheBackup(@TempDir Path directory) throws Exception {
        try (var server = new TestServer(directory.resolve("m1"));
                var objects = server.client(BUCKET)) {
            List<String> options = new ArrayList<>(server.loopbackOptions());
            options.add("--set=log.backupEvery=1h");
            server.addDisks(1);
            Path disk = server.disks().getFirst();
            server.start(options);
            server.awaitReady();
            objects.createBucket();
            Map<String, Integer> sizes = new HashMap<>(put(objects, 0, 16));
            loseTheJournalBeforeTheFirstBackup(server, options);
            Path segment = segmentWithCommands(disk);
            var _ = server.output("log", "checkpoint");
            sizes.putAll(put(objects, 8, 24));
            for (String key : List.of("key-0", "key-1", "key-8", "key-23")) {
                objects.delete(key);
                sizes.remove(key);
            }
            server.kill();
            byte[] bytes = Files.readAllBytes(segment);
            bytes[DefaultRecordBatch.RECORD_BATCH_OVERHEAD] ^= 1;
            Files.write(segment, bytes);

            server.start(options);
            await().atMost(TestServer.WAIT_MAX)
                    .until(server::output, output -> output.contains("cyxcloud recover --damaged"));
            server.kill();
            abandonRecovery(disk, TestPorts.next());
            server.start(options);
            assertThat(server.awaitExitCode()).isNotZero();
            assertThat(server.output()).contains("has not finished", "cyxcloud recover --damaged");
            List<String> resuming = new ArrayList<>(options);
            resuming.addAll(List.of("--resume=m1-d1", "--accept-loss"));
            server.start(resuming);
            assertThat(server.awaitExitCode()).isNotZero();
            assertThat(server.output())
                    .contains("has not finished")
                    .doesNotContain("cannot resume");

            TestServer.Result recovery =
                    server.run("recover", "--yes", "--damaged", disk.toString());
            TestServer.report(recovery.toString());

            assertThat(recovery.exitCode()).isZero();
            assertThat(recovery.output())
                    .contains("no record is missing")
                    .doesNotContain("set-aside-3");
            assertThat(recovery.errors()).doesNotContainPattern("ERROR.*set-aside");
            server.start(options);
            server.awaitReady();
            assertThat(server.output()).doesNotContain("address has changed");
            crashDuringAReconciliation(server, options);
            assertThat(objects.keys()).containsExactlyInAnyOrderElementsOf(sizes.keySet());
            assertThat(server.output("object", "history", BUCKET, "key-23")).contains("deleted");
            sizes.forEach((key, size) ->
                    assertThat(objects.get(key))
                            .as(key)
                            .isEqualTo(TestBucketClient.content(key, size)));
            server.awaitStatus("HEALTHY");
        }
    }

    @Test
    @Tag("long")
    void recoveryOfThreeMachinesKeepsEveryWrite(@TempDir Path directory) throws Exception {
        try (ServerCluster cluster = new ServerCluster(directory)) {
            TestServer first = cluster.found(1).server();
            List.of(cluster.join(1), cluster.join(1)).forEach(cluster::admit);
            var _ = cluster.awaitHealthy(3);
            cluster.startLoad();
            // The partitions move to the new machines within a minute or two.
            await().pollInSameThread()
                    .atMost(TestServer.WAIT_MAX.multipliedBy(2))
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(20))
                    .untilAsserted(() -> {
                        var _ = first.output("log", "checkpoint");
                        assertThat(cluster.machines())
                                .anyMatch(one ->
                                        one.server()
                                                .output()
                                                .matches("(?s).*Other instances wrote [1-9].*"));
                    });
            var _ = cluster.awaitRound("after the checkpoint");
            cluster.killAll();

            List<String> command = new ArrayList<>(List.of("recover", "--yes", "--damaged"));
            cluster.machines()
                    .forEach(one -> command.add(one.server().disks().getFirst().toString()));
            TestServer.report(first.output(command.toArray(String[]::new)));

            // A machine that starts first learns of the recovery too late, and asks for a restart.
            ServerCluster.Machine early = cluster.machines().getLast();
            early.start();
            await().atMost(TestServer.WAIT_MAX)
                    .until(early.server()::output, output -> output.contains("metrics on"));
            cluster.machines().getFirst().start();
            assertThat(early.server().awaitExitCode()).isNotZero();
            assertThat(early.server().output()).contains("Start this server again");
            early.start();
            cluster.machines().get(1).start();
            cluster.machines().forEach(cluster::admit);
            var _ = cluster.awaitRound("recovered");
            var _ = cluster.awaitHealthy(3);
            cluster.finish();
        }
    }

    /**
     * Stops at the worst moment: the new log runs, and nothing in it shows that it is incomplete.
     */
    private static void abandonRecovery(Path disk, int port) throws Exception {
        ConfigLoader settings =
                new ConfigLoader()
                        .flags(List.of("machine.address=127.0.0.1", "gateway.port=" + port));
        try (Machine machine =
                Machine.open(
                        MachineOptions.of(settings, List.of(disk)),
                        TestServer::report,
                        TestServer::report)) {
            machine.startEmptyLog(
                    new Recovery(List.of(Disk.in(disk).orElseThrow()), List.of(), true));
        }
    }

    private static void loseTheJournalBeforeTheFirstBackup(TestServer server, List<String> options)
            throws Exception {
        Path disk = server.disks().getFirst();
        server.kill();
        Files.delete(disk.resolve("log/m1-d1/journal"));
        server.start(options);
        await().atMost(TestServer.WAIT_MAX)
                .until(server::output, output -> output.contains("its journal is damaged"));
        server.kill();

        assertThat(server.output("recover", "--yes", "--damaged", disk.toString()))
                .contains("there was no backup", "any records from offset");
        server.start(options);
        server.awaitReady();
    }

    /** Kills the server when the derived topics are deleted, and runs the command again. */
    private static void crashDuringAReconciliation(TestServer server, List<String> options)
            throws Exception {
        ConfigLoader settings = new ConfigLoader();
        server.local().configure(settings, PeerRole.OPERATOR);
        CyxConfig config = settings.load();
        Consumer<String> crash =
                step -> {
                    if (step.equals("replacing the derived topics")) {
                        throw new CancellationException();
                    }
                };
        try (var reconciliation = new LogReconciliation(config.kafka(), crash);
                DiskBackup backup = DiskBackup.ofCluster(config);
                Admin admin = Admin.create(BrokerLink.access(config.kafka()).with(Map.of()))) {
            assertThatThrownBy(() -> reconciliation.run(backup))
                    .isInstanceOf(CancellationException.class);
            admin.deleteTopics(DerivedTopics.names(PlacementService.applicationId())).all().get();
        }
        server.kill();

        server.start(options);
        server.awaitStatus("UNAVAILABLE", "cyxcloud recover");
        Path report = server.disks().getFirst().resolveSibling("lost.jsonl");
        var _ = server.output("recover", "--yes", "--report=" + report);
        server.awaitReady();
    }

    /** The bucket's random id selects the partitions, so any one of them may be empty. */
    private static Path segmentWithCommands(Path disk) {
        return FileDamage.filesIn(disk.resolve("log/m1-d1")).stream()
                .filter(file -> file.toString().matches(".*/cyx\\.object-commands-\\d+/0+\\.log"))
                .filter(file -> file.toFile().length() > 0)
                .findFirst()
                .orElseThrow();
    }

    /** Writes objects that stay in the log and objects with shards, and returns their sizes. */
    private static Map<String, Integer> put(TestBucketClient objects, int from, int to) {
        Map<String, Integer> sizes = new HashMap<>();
        for (int i = from; i < to; i++) {
            sizes.put("key-" + i, to + (i % 2 == 0 ? 1_000 : 100_000));
        }
        sizes.forEach(objects::put);
        return sizes;
    }
}
