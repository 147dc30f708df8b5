package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.e2e.support.BlockedStore;
import io.cyxcloud.e2e.support.VerifyRunner;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.log.ClusterRules;
import io.cyxcloud.runtime.log.Readers;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.server.roles.LogGuard;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.CommandProcess;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.SeparateRoles.Layout;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestInstallation;
import io.cyxcloud.testkit.cluster.TestServer;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what only separate roles in several datacenters can show. It is one test because each stage
 * builds on the previous one.
 */
@Tag("faults")
class SeparateRolesIT {
    private static final String BUCKET = "roles";
    private static final int NINE_CHUNKS = 9_000_001;
    private static final List<String> CLASSES = List.of("STANDARD", "GEO", "COMPACT");

    @Test
    void surviveLossesAndRefuseAnEmptyLog(@TempDir Path directory) throws Exception {
        try (SeparateRoles cluster =
                        SeparateRoles.start(
                                directory.resolve("data"),
                                Layout.FOUR_DATACENTERS,
                                "metadata.drainMin=5s",
                                "ingest.chunkSize=1MiB",
                                "ingest.packAfter=1s",
                                "repair.reencodeAfter=1s",
                                RegionScenario.SETTING);
                RegionScenario region = new RegionScenario(cluster);
                TestBucketClient objects = new TestBucketClient(cluster, BUCKET)) {
            awaitStatus(cluster, 1, "no worker role is running");
            cluster.start("worker");
            objects.createBucket();
            objects.put("audited", 1 << 20);
            new AuditScenario(cluster, BUCKET).run(objects);
            CLASSES.forEach(name -> objects.put(name, NINE_CHUNKS, name));
            region.store(BUCKET, "COMPACT");

            assertUpgradeCountsReaders(cluster);
            assertStatusKnowsTheGateways(cluster);
            assertReadableWithoutDatacenter(cluster, objects);
            assertDrainedDiskIsUnused(cluster, objects);
            region.assertShardsStayInRegion(new ChunkEventLog(cluster));
            region.assertMergedPacksStayInRegion(cluster);
            cluster.stop("worker");
            assertEmptyLogServesNothing(cluster, directory.resolve("export").toString());
            assertOutdatedProcessesStop(cluster);
            assertBrokerKeepsPartitionsOfLostControllerLog(cluster);
        }
    }

    /** The operator's configuration has neither limit. */
    private static void assertStatusKnowsTheGateways(SeparateRoles cluster) throws Exception {
        cluster.stop("gateway");
        awaitStatus(cluster, 2, "no gateway role is running");
        cluster.start("gateway", "cluster.disksMin=15");
        awaitStatus(cluster, 2, "not ready: cannot store objects: only 14 of 15 disks");
        cluster.stop("gateway");
        cluster.start("gateway", "kafka.diskFreeMin=1000000GiB");
        awaitStatus(cluster, 2, "new objects are being rejected");
        cluster.stop("gateway");
        cluster.start("gateway");
    }

    private static AutoCloseable startReader(SeparateRoles cluster) throws Exception {
        // It keeps retrying the database.
        var settings = List.of("projection.jdbcUrl=jdbc:postgresql://127.0.0.1:9/absent");
        return RoleKind.PROJECTION.start(
                cluster.configuration(PeerRole.PROJECTION).flags(settings).load(), _ -> {});
    }

    private static void assertUpgradeCountsReaders(SeparateRoles cluster) throws Exception {
        try (var _ = startReader(cluster)) {
            Awaitility.await()
                    .atMost(TestServer.WAIT_MAX)
                    .untilAsserted(() ->
                            assertThat(Commands.output("upgrade", cluster.option()))
                                    .containsPattern("projection \\S+: release"));
        }
    }

    private static void assertOutdatedProcessesStop(SeparateRoles cluster) throws Exception {
        var later = RulesRange.of(RulesRange.SUPPORTED.newest() + 1);
        try (Admin admin = Admin.create(cluster.kafka().with(Map.of()))) {
            assertThat(Readers.list(admin)).isEmpty();
            new ClusterRules(admin)
                    .write(later, cluster.configuration(PeerRole.OPERATOR).load().kafka());
        }
        String reason = "needs rules version " + later;
        assertThat(cluster.process("metadata").awaitExitCode()).isNotZero();
        assertThat(cluster.process("metadata").output()).contains(reason);
        assertThatThrownBy(() -> startReader(cluster)).hasMessageContaining(reason);
    }

    private static void awaitStatus(SeparateRoles cluster, int exitCode, String reason) {
        Awaitility.await()
                .atMost(TestServer.WAIT_MAX)
                .untilAsserted(() ->
                        assertThat(Commands.output(exitCode, "status", cluster.option()))
                                .contains(reason));
    }

    private static void assertReadableWithoutDatacenter(
            SeparateRoles cluster, TestBucketClient objects) throws Exception {
        new VerifyRunner(cluster).awaitClean();
        List<String> lost = List.of("dc1-n1", "dc1-n2", "dc1-n3", "dc1-n4");
        for (String disk : lost.subList(0, 3)) {
            cluster.stop(disk);
        }
        objects.put("unnoticed", NINE_CHUNKS); // usually before membership has noticed
        assertThat(objects.get("unnoticed"))
                .isEqualTo(TestBucketClient.content("unnoticed", NINE_CHUNKS));
        cluster.stop(lost.getLast());
        assertReadable(objects);
        for (String disk : lost) {
            cluster.start(disk);
        }
        cluster.awaitHealthy(14);
    }

    private static void assertDrainedDiskIsUnused(SeparateRoles cluster, TestBucketClient objects)
            throws Exception {
        MachineCommandRunner operator = new MachineCommandRunner(cluster);
        assertThat(operator.machine("drain", "dc1-n1")).as(operator.output()).isEqualTo(0);
        assertThat(operator.output()).contains("dc1-n1 is offline: it may be powered off");
        assertThat(operator.machine("remove", "dc1-n1")).isEqualTo(1);
        assertThat(operator.output()).contains("is still running");

        cluster.stop("dc1-n1");

        assertReadable(objects);
        ChunkEventLog chunkEvents = new ChunkEventLog(cluster);
        chunkEvents.await(
                chunkEvents.placed("GEO"), "fully redundant", ChunkComplete.class::isInstance);
        assertThat(operator.machine("--disks")).isEqualTo(0);
        assertThat(operator.output()).containsPattern("dc1-n1 +offline");
    }

    private static void assertEmptyLogServesNothing(SeparateRoles cluster, String export)
            throws Exception {
        cluster.stop("metadata");
        cluster.stop("dc2-n1");
        Path obstacle = BlockedStore.create(cluster.directory().resolve("state/metadata"));
        var survivors = List.of(cluster.startProcess("metadata"), cluster.startProcess("dc2-n1"));
        assertWriteProbeAwaitsObjects(cluster, obstacle);
        var _ = Commands.output("log", "export", "--to", export, cluster.option());
        survivors.getFirst().await(() -> cluster.isReady("metadata") && cluster.isReady("dc2-n1"));
        cluster.replaceLog();
        for (CommandProcess survivor : survivors) {
            assertThat(survivor.awaitExitCode()).isNotZero();
            assertThat(survivor.output()).contains("the brokers have another log");
        }
        cluster.stop("metadata");
        cluster.stop("dc2-n1");
        assertThatThrownBy(() -> cluster.start("dc2-n1"))
                .hasMessageContainingAll("belongs to log", "cyxcloud recover");

        // Started early, because it first reports after five seconds.
        try (CommandProcess recover =
                new CommandProcess(
                        cluster.directory().resolve("recover.out"),
                        TestInstallation.SHORT_LIVED,
                        "recover",
                        "--yes",
                        cluster.option())) {
            assertUndeclaredLogIsNotServed(cluster);
            recover.await(() -> recover.output().contains(LogGuard.ADVICE));
            assertThat(recover.output()).doesNotContain("No loss was detected");
        }

        cluster.stop("metadata");
        cluster.replaceLog();
        var _ =
                Commands.output(
                        "recover", "--yes", "--accept-loss", "--from", export, cluster.option());
        var _ = cluster.startProcess("metadata");
        cluster.start("dc2-n1");
        CyxConfig config = cluster.configuration(PeerRole.OPERATOR).load();
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {})) {
            Awaitility.await("the restored bucket")
                    .atMost(TestServer.WAIT_MAX)
                    .ignoreExceptions()
                    .until(() -> context.metadata(config).bucket(BUCKET).isPresent());
        }
    }

    private static void assertWriteProbeAwaitsObjects(SeparateRoles cluster, Path obstacle)
            throws Exception {
        // The roles in this process do not look for a metadata instance outside it.
        cluster.stop("gateway");
        var _ = cluster.startProcess("gateway");
        ConditionFactory await =
                Awaitility.await()
                        .atMost(TestServer.WAIT_MAX)
                        .ignoreException(ConnectException.class);
        await.until(() -> probe(cluster, "cluster/read") == 200);
        assertThat(probe(cluster, "cluster")).isEqualTo(503);
        Files.delete(obstacle);
        await.until(() -> probe(cluster, "cluster") == 200);
        cluster.stop("gateway");
    }

    private static int probe(SeparateRoles cluster, String name) throws Exception {
        var request = HttpRequest.newBuilder(cluster.endpoint().resolve("/minio/health/" + name));
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(request.build(), BodyHandlers.discarding()).statusCode();
        }
    }

    private static void assertUndeclaredLogIsNotServed(SeparateRoles cluster) throws Exception {
        // The brokers, the state and every disk that runs were replaced.
        DirectoryTree.delete(cluster.directory().resolve("state"));
        DirectoryTree.delete(cluster.diskDirectory("dc1-n1"));
        cluster.start("dc1-n1");
        CommandProcess waiting =
                cluster.startProcess("metadata", "cluster.disksMin=1", "kafka.waitMax=3s");
        assertThat(waiting.awaitExitCode()).isNotZero();
        assertThat(waiting.output())
                .contains("the log is empty", "cyxcloud recover", "--new-cluster");
        assertThat(Commands.output(2, "status", cluster.option())).doesNotContain("HEALTHY");
    }

    private static void assertBrokerKeepsPartitionsOfLostControllerLog(SeparateRoles cluster)
            throws Exception {
        cluster.close();
        Path log = cluster.directory().resolve("broker");
        DirectoryTree.delete(log.resolve("__cluster_metadata-0"));

        CommandProcess broker = cluster.startProcess("broker");

        assertThat(broker.awaitExitCode()).isNotZero();
        assertThat(broker.output()).contains("the controllers do not assign the partitions");
        assertThat(log).isDirectoryContaining("glob:**/cyx.heartbeats-0.*-stray");
    }

    private static void assertReadable(TestBucketClient objects) {
        for (String key : CLASSES) {
            assertThat(objects.get(key))
                    .as(key)
                    .isEqualTo(TestBucketClient.content(key, NINE_CHUNKS));
        }
    }
}
