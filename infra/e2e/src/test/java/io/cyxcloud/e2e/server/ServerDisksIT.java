package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.e2e.server.ServerCluster.Machine;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.testkit.cluster.TestServer;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One machine with four disks and 1 GiB of memory. */
@Tag("faults")
@Tag("long")
class ServerDisksIT {
    private static final int DISK_COUNT = 4;

    /** Together, these are almost three times the server's direct memory. */
    private static final int BURST_COUNT = 48;

    private static final int BURST_OBJECT_BYTES = 16 << 20;

    @Test
    void losesEachDiskInTurn(@TempDir Path directory) throws Exception {
        try (MemoryLimit memory = new MemoryLimit(1L << 30);
                ServerCluster cluster = new ServerCluster(directory)) {
            Machine machine = cluster.found(DISK_COUNT, memory);
            TestServer server = machine.server();
            assertThat(server.output()).contains("RS(2,2)", "of 1,024 MiB");
            checkHealthEndpoints(machine);
            checkSecondProcessIsRejected(server);
            cluster.startLoad();
            var _ = cluster.awaitHealthy(DISK_COUNT);

            for (int number = 1; number <= DISK_COUNT; number++) {
                Path disk = server.disks().get(number - 1);
                Path lost = Files.move(disk, directory.resolve("lost"));
                TestServer.report("disk " + number + " is gone");
                awaitReplaced(cluster, number);
                DirectoryTree.delete(lost);
                cluster.resumed("disk " + number + " replaced");

                var _ = cluster.awaitHealthy(DISK_COUNT);
                cluster.resumed("disk " + number + " rebuilt");
            }

            int storedCount = cluster.load().burst(BURST_COUNT, BURST_OBJECT_BYTES);
            assertThat(storedCount).isPositive();
            var _ = cluster.awaitRound(storedCount + " PUTs of the burst stored");

            server.stop();
            machine.start("--bucket", ServerCluster.BUCKET);
            cluster.admit(machine);
            var _ = cluster.awaitRound("restart");
            await().atMost(TestServer.WAIT_MAX)
                    .untilAsserted(() -> assertThat(server.output("status")).contains("RS(2,2)"));
            cluster.finish();
        }
    }

    /** The server replaces a deleted directory so soon that no status may show it as failed. */
    private static void awaitReplaced(ServerCluster cluster, int number) throws Exception {
        var _ =
                cluster.awaitStatus(status ->
                        assertThat(status.path("disks"))
                                .filteredOn(one -> one.path("health").asText().equals("healthy"))
                                .map(one -> one.path("id").asText())
                                .contains("m1-d" + (DISK_COUNT + number))
                                .doesNotContain("m1-d" + number));
    }

    private static void checkHealthEndpoints(Machine machine) throws Exception {
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (String path : List.of("/healthz", "/readyz", "/minio/health/cluster")) {
                var request =
                        HttpRequest.newBuilder(machine.endpoint().resolve(path))
                                .timeout(TestServer.WAIT_MAX)
                                .build();
                await().atMost(TestServer.WAIT_MAX)
                        .untilAsserted(() ->
                                assertThat(
                                                http.send(request, BodyHandlers.discarding())
                                                        .statusCode())
                                        .as(path)
                                        .isEqualTo(200));
            }
        }
    }

    private static void checkSecondProcessIsRejected(TestServer server) throws Exception {
        TestServer.Result second =
                server.run("server", "--port", "9100", server.disks().getFirst().toString());
        assertThat(second.exitCode()).as("%s", second).isNotZero();
        assertThat(second.errors()).contains("in use");
    }
}
