package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.e2e.server.ServerCluster.Machine;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;

/** Compares what the servers say about their health with what is true. For one thread. */
final class HealthChecks {
    private static final String READ_PROBE = "/minio/health/cluster/read";
    private static final String WRITE_PROBE = "/readyz";
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final int SHARDED_BYTES = 100_000;

    private final ServerCluster cluster;
    private long slowestStatusNs;

    HealthChecks(ServerCluster cluster) {
        this.cluster = cluster;
    }

    ConditionFactory polling() {
        return await().atMost(TestServer.WAIT_MAX)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(cluster::requireNoFailure);
    }

    /** Sends requests to a machine as soon as a load balancer would. */
    void admitWhenReady(Machine machine) {
        machine.server().awaitReady();
        polling().alias(machine + WRITE_PROBE).until(() -> passes(machine, WRITE_PROBE));
        cluster.admit(machine);
    }

    /** Waits until {@code cyxcloud status} blames one of these disks or machines. */
    void awaitReported(String... culprits) {
        awaitStatus(status -> {
            assertThat(status.path("state").asText()).isEqualTo("degraded");
            assertThat(status.path("reasons").toString()).containsAnyOf(culprits);
        });
    }

    /**
     * Waits until {@code cyxcloud status} blames a disk, and a machine's exclusion. It does not
     * count the shards of that machine, so it may report chunks as unreadable that a gateway can
     * read.
     */
    void awaitExcludedWith(String disk, Machine machine) {
        awaitStatus(status -> {
            assertThat(status.path("reasons").toString()).contains(disk, machine + " is excluded");
            // The excluded machine's roles may need a metadata instance across the cut.
            assertThat(status.path("reasons"))
                    .map(JsonNode::asText)
                    .filteredOn(reason -> reason.contains("did not respond"))
                    .allMatch(reason -> reason.contains(" role of " + machine + " is not ready"));
            assertThat(
                            status.path("state").asText()
                                    + ": "
                                    + status.path("reasons").path(0).asText())
                    .matches("degraded: .*|unavailable: \\d+ chunks? cannot be read");
        });
    }

    private void awaitStatus(Consumer<JsonNode> check) {
        // Each poll starts a JVM, which takes time from the failover.
        polling().pollInterval(Duration.ofSeconds(4)).untilAsserted(() -> check.accept(status()));
    }

    /** Waits until only one end of a link passes its probe, and returns that end. */
    Machine awaitIncludedEnd(Machine one, Machine other) throws InterruptedException {
        polling().until(() -> passes(one, WRITE_PROBE) != passes(other, WRITE_PROBE));
        return passes(one, WRITE_PROBE) ? one : other;
    }

    void awaitReportedHealthy() {
        polling()
                .untilAsserted(
                        () -> assertThat(status().path("state").asText()).isEqualTo("healthy"));
    }

    /**
     * Waits until a majority passes its probes, and every machine serves what its probes promise.
     */
    void awaitTruthfulProbes() {
        polling()
                .untilAsserted(() -> {
                    List<Machine> ready = new ArrayList<>();
                    for (Machine machine : cluster.machines()) {
                        TestBucketClient s3 = cluster.load().client(machine.endpoint());
                        boolean reads = checkProbe(machine, READ_PROBE, () -> s3.keys("probe"));
                        if (checkProbe(machine, WRITE_PROBE, () -> s3.put("probe", SHARDED_BYTES))
                                && reads) {
                            ready.add(machine);
                        }
                    }
                    assertThat(ready)
                            .as("machines that pass their probes")
                            .containsAll(cluster.serving())
                            .hasSizeGreaterThan(cluster.machines().size() / 2);
                });
    }

    /**
     * Waits until every shard is present and intact. Reading them all also stands in for the scrub,
     * without which the damage of successive faults would add up.
     */
    void awaitIntactShards() {
        polling()
                .untilAsserted(() -> {
                    TestServer.Result audit =
                            cluster.anyServer()
                                    .run("verify", "--deep", "--bucket", ServerCluster.BUCKET);
                    TestServer.report("verify: " + audit.output().lines().limit(3).toList());
                    assertThat(audit.exitCode()).as("%s", audit).isZero();
                });
    }

    /** Returns the longest time that {@code cyxcloud status} took since the last call. */
    Duration takeSlowestStatus() {
        Duration slowest = Duration.ofNanos(slowestStatusNs);
        slowestStatusNs = 0;
        return slowest;
    }

    private JsonNode status() throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        JsonNode status =
                Json.MAPPER.readTree(cluster.anyServer().run("status", "--json").output());
        slowestStatusNs = Math.max(slowestStatusNs, System.nanoTime() - startNs);
        TestServer.report(
                "status: " + status.path("state").asText() + " " + status.path("reasons"));
        return status;
    }

    private static boolean checkProbe(Machine machine, String probe, Runnable request)
            throws InterruptedException {
        if (!passes(machine, probe)) {
            return false;
        }
        try {
            request.run();
            return true;
        } catch (CompletionException e) {
            TestServer.report(machine + probe + " passes, but: " + e);
            throw new AssertionError(machine + probe + " passes, but a request fails", e);
        }
    }

    private static boolean passes(Machine machine, String probe) throws InterruptedException {
        var request =
                HttpRequest.newBuilder(machine.endpoint().resolve(probe)).timeout(PROBE_TIMEOUT);
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(request.build(), BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException e) {
            return false;
        }
    }
}
