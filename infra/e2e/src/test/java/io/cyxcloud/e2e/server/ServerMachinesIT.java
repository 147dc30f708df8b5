package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.e2e.server.ServerCluster.Machine;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three machines with two disks each. Each in turn is cut off, and then is killed and returns with
 * another address.
 */
@Tag("faults")
@Tag("long")
class ServerMachinesIT {
    private static final int DISK_COUNT = 6;

    /** Enough keys to meet every object partition. */
    private static final List<String> KEYS =
            IntStream.range(0, 16).mapToObj(i -> "changed/" + i).toList();

    @Test
    void losesEachMachineInTurn(@TempDir Path directory) throws Exception {
        try (ServerCluster cluster = new ServerCluster(directory)) {
            Machine first = cluster.found(2);
            cluster.startLoad();
            List<Machine> machines = List.of(first, cluster.join(2), cluster.join(2));
            machines.forEach(cluster::admit);
            var _ = cluster.awaitHealthy(DISK_COUNT);
            cluster.awaitEncoded("RS(3,3)");
            cluster.resumed("two machines joined");

            for (int i = 0; i < machines.size(); i++) {
                partition(cluster, machines.get(i), machines.get((i + 1) % machines.size()));
                kill(cluster, machines.get(i));
            }
            cluster.finish();
        }
    }

    private static void kill(ServerCluster cluster, Machine victim) throws Exception {
        victim.server().kill();
        cluster.withdraw(victim);
        cluster.resumed(victim + " killed");
        cluster.load().verifyAll();

        victim.changeAddress();
        victim.start();
        cluster.admit(victim);
        var _ = cluster.awaitHealthy(DISK_COUNT);
        cluster.resumed(victim + " back with another address");
    }

    private static void partition(ServerCluster cluster, Machine victim, Machine survivor)
            throws Exception {
        TestBucketClient inside = cluster.load().client(victim.endpoint());
        TestBucketClient outside = cluster.load().client(survivor.endpoint());
        write(inside, "before");

        victim.partition();
        cluster.withdraw(victim);
        cluster.resumed(victim + " cut off");
        write(outside, "during");
        List<CompletableFuture<String>> reads =
                KEYS.stream()
                        .map(key ->
                                CompletableFuture.supplyAsync(
                                        () -> inside.text(key).asUtf8String(),
                                        Thread::startVirtualThread))
                        .toList();
        cluster.load().verifyAll();
        assertThat(reads)
                .as("a machine that is cut off returns no old data")
                .allSatisfy(read ->
                        assertThat(TestBucketClient.rejection(read::join).statusCode())
                                .isEqualTo(503));

        victim.heal();
        for (String key : KEYS) {
            assertThat(
                            await().atMost(TestServer.WAIT_MAX)
                                    .pollDelay(Duration.ZERO)
                                    .ignoreExceptions()
                                    .until(() -> inside.text(key).asUtf8String(), _ -> true))
                    .isEqualTo("during");
        }
        cluster.admit(victim);
        var _ = cluster.awaitHealthy(DISK_COUNT);
        cluster.resumed(victim + " connected again");
    }

    private static void write(TestBucketClient client, String text) {
        for (String key : KEYS) {
            await().atMost(TestServer.WAIT_MAX)
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptions()
                    .untilAsserted(() -> client.putText(key, text, "STANDARD"));
        }
    }
}
