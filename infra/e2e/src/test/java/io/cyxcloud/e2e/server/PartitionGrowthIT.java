package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.e2e.server.ServerCluster.Machine;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;

/** Raises the partition count of servers with default settings, under the harness's load. */
@Tag("faults")
@Tag("alone")
@SuppressWarnings("NullAway.Init") // the test sets the fields
class PartitionGrowthIT {
    private static final String VERSIONED = "versioned";
    private static final String COPYING = "rows to";
    private static final String SEALED = "last changes to";
    private static final List<String> KEYS =
            IntStream.range(10, 22).mapToObj(i -> "key-" + i).toList();

    @TempDir private Path directory;
    private FaultHarness harness;
    private ServerCluster cluster;
    private final Map<String, String> oldVersions = new HashMap<>();

    @AfterEach
    void close() throws IOException {
        if (harness != null) {
            harness.close();
        }
    }

    @Test
    void oneMachineGrowsThroughCrashesAndRecovers() throws Exception {
        start("1x4");
        run("log", "checkpoint", "--truncate");
        grow(2);
        TestServer.Result recovery = cluster.anyServer().run("recover", "--force", "--yes");
        assertThat(recovery.errors()).contains("continuing from checkpoint");
        assertThat(recovery.exitCode()).as("%s", recovery).isZero();

        Machine machine = startGrowth(4, COPYING);
        harness.victim(1)
                .crash(() -> {
                    machine.start();
                    var _ = awaitStep(4, SEALED);
                    cluster.cutPower();
                });
        check(4);
        checkReplay();
        harness.audit();
    }

    @Test
    @Tag("long")
    void anotherMachineFinishesAGrowthWhileWritesWait() throws Exception {
        start("3x2");
        grow(2);

        Machine leader = startGrowth(8, SEALED);
        harness.victim(2 * cluster.machines().indexOf(leader) + 1)
                .crash(() -> {
                    var _ = cluster.awaitRound("without the leader");
                    awaitCount(8);
                });
        check(8);
        run("log", "checkpoint", "--truncate");
        checkReplay();
        harness.audit();
    }

    @Test
    @Tag("long")
    void aLogThatIsRestoredDuringAGrowthFinishesIt() throws Exception {
        start("1x4");
        run("log", "checkpoint", "--truncate");
        run("log", "export", "--to", "export");
        run("log", "checkpoint"); // The next export extends it to the new partitions.
        grow(2);
        run("log", "export", "--to", "export");
        run("recover", "--from", "export", "--dry-run");

        Machine machine = startGrowth(8, SEALED);
        List<String> recover = new ArrayList<>(List.of("recover", "--damaged", "--yes"));
        machine.server().disks().forEach(disk -> recover.add(disk.toString()));
        harness.victim(1).crash(() -> run(recover.toArray(String[]::new)));
        check(8);
        checkReplay();
        harness.audit();
    }

    /** Starts the load, beside a bucket with old versions and a snapshot of them. */
    private void start(String layout) throws Exception {
        harness = new FaultHarness(directory, layout);
        cluster = harness.cluster();
        harness.start();
        try (TestBucketClient s3 = client(VERSIONED)) {
            s3.createBucket();
            s3.client()
                    .putBucketVersioning(b ->
                            b.bucket(VERSIONED)
                                    .versioningConfiguration(
                                            c -> c.status(BucketVersioningStatus.ENABLED)))
                    .join();
            KEYS.forEach(key -> oldVersions.put(key, s3.put(key, oldContent(key)).versionId()));
            run("bucket", "snapshot", "create", VERSIONED, "before");
            KEYS.subList(0, KEYS.size() / 2).forEach(s3::delete);
        }
    }

    /** Grows without a fault, reads throughout, and prints what that has cost the load. */
    private void grow(int count) throws Exception {
        var _ = cluster.awaitRound("before the growth");
        var _ = cluster.load().takeFailedCount();
        TestServer server = cluster.anyServer();
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<String> command =
                    executor.submit(
                            () -> server.output("topics", "grow", String.valueOf(count), "--yes"));
            // The command has its own timeout.
            await().forever()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> {
                        checkReads();
                        return command.isDone();
                    });
            TestServer.report(command.get());
        }
        var _ = cluster.awaitRound("growth to " + count);
        TestServer.report(cluster.load().takeFailedCount() + " requests failed");
    }

    /** Runs the command until the growth has reached a step, kills it, and returns the leader. */
    private Machine startGrowth(int count, String step) {
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            TestServer server = cluster.anyServer();
            Future<?> command =
                    executor.submit(
                            () -> server.output("topics", "grow", String.valueOf(count), "--yes"));
            try {
                return awaitStep(count, step);
            } finally {
                command.cancel(true);
            }
        }
    }

    /** A slow test may return after later steps, which only moves its fault. */
    private Machine awaitStep(int count, String step) {
        Predicate<String> reached =
                Pattern.compile("%1$d partitions: %2$s|All %1$d partitions".formatted(count, step))
                        .asPredicate();
        return await().atMost(TestServer.WAIT_MAX)
                .pollInterval(Duration.ofMillis(10))
                .failFast(cluster::requireNoFailure)
                .until(
                        () ->
                                cluster.machines().stream()
                                        .filter(one -> reached.test(one.server().output()))
                                        .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void awaitCount(int count) throws Exception {
        var _ =
                cluster.awaitStatus(status -> {
                    assertThat(status.at("/stored/partitions").asInt()).isEqualTo(count);
                    assertThat(status.at("/stored/growthPhase").asText()).isEqualTo("stable");
                });
    }

    /**
     * Ends the load. A healthy status also rules out quarantined records and findings about the
     * log.
     */
    private void check(int count) throws Exception {
        awaitCount(count);
        var _ = cluster.awaitRound(count + " partitions");
        harness.finish();
        var _ = cluster.awaitHealthy(harness.victim(1).allDisks().size());
        checkReads();
    }

    private void checkReads() {
        try (TestBucketClient s3 = client(VERSIONED);
                TestBucketClient snapshot = client(VERSIONED + "--at--before")) {
            assertThat(s3.keys()).isEqualTo(KEYS.subList(KEYS.size() / 2, KEYS.size()));
            assertThat(snapshot.keys()).isEqualTo(KEYS);
            oldVersions.forEach((key, id) -> {
                var version =
                        s3.client()
                                .getObject(
                                        b -> b.bucket(VERSIONED).key(key).versionId(id),
                                        AsyncResponseTransformer.toBytes());
                assertThat(version.join().asByteArray())
                        .isEqualTo(snapshot.get(key))
                        .isEqualTo(oldContent(key));
            });
        }
    }

    private void checkReplay() throws Exception {
        Path digests = directory.resolve("digests.json");
        Files.writeString(digests, cluster.anyServer().output("log", "digest", "--json"));
        run("log", "replay", "--into", "replayed", "--to", digests.toString());
    }

    private void run(String... command) throws IOException, InterruptedException {
        TestServer.report(String.join(" ", command) + ": " + cluster.anyServer().output(command));
    }

    private TestBucketClient client(String bucket) {
        return TestServer.client(cluster.serving().getFirst().endpoint(), bucket, 10);
    }

    /** Half of the objects are inline. */
    private static byte[] oldContent(String key) {
        return TestBucketClient.content(key, KEYS.indexOf(key) % 2 == 0 ? 100 : 100_000);
    }
}
