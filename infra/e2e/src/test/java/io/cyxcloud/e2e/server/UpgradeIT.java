package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.e2e.server.ServerCluster.Machine;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades to {@link NextRelease} from this build, or from the launcher in upgrade.from. */
@Tag("faults")
@Tag("long")
class UpgradeIT {
    /** The default of the AWS SDK for Java. */
    private static final int SDK_ATTEMPTS = 4;

    private static final int DISKS_PER_MACHINE = 2;

    @TempDir private Path directory;
    private final @Nullable Path old =
            Optional.ofNullable(System.getProperty("upgrade.from")).map(Path::of).orElse(null);
    private final List<Throwable> failedRequests = new ArrayList<>();

    private interface Step {
        void run() throws Exception;
    }

    @Test
    void theEarlierReleaseReadsWhatItsSuccessorWroteBeforeACrash() throws Exception {
        List<Integer> sizes = List.of(100, 200_000);
        try (TestServer server = new TestServer(directory.resolve("m1"));
                TestBucketClient s3 = server.client(NextRelease.REFUSED_PREFIX + "bucket")) {
            server.addDisks(1);
            start(server, old);
            server.stop();

            start(server, NextRelease.install(directory.resolve("next")));
            s3.createBucket();
            sizes.forEach(size -> s3.put("checkpointed-" + size, size));
            var _ = server.output("log", "checkpoint");
            sizes.forEach(size -> s3.put("logged-" + size, size));
            server.kill();

            start(server, old);
            for (int size : sizes) {
                for (String key : List.of("checkpointed-" + size, "logged-" + size)) {
                    assertThat(s3.get(key)).isEqualTo(TestBucketClient.content(key, size));
                }
            }
            var _ = server.output("log", "checkpoint");
        }
    }

    @Test
    void serversUnderLoadUpgradeRollBackAndFinalize() throws Exception {
        Path next = NextRelease.install(directory.resolve("next"));
        try (ServerCluster cluster = new ServerCluster(directory)) {
            cluster.install(old);
            Machine first = cluster.found(DISKS_PER_MACHINE);
            Machine second = cluster.join(DISKS_PER_MACHINE);
            Machine third = cluster.join(DISKS_PER_MACHINE);
            cluster.machines().forEach(cluster::admit);
            var _ = cluster.awaitHealthy(3 * DISKS_PER_MACHINE);
            cluster.startLoad();
            TestServer server = first.server();

            restart(cluster, next, first);
            assertThat(server.run("upgrade", "--finalize").errors())
                    .contains("m2 lacks", "m3 lacks");
            assertThat(server.output("upgrade")).containsPattern("m1: release \\d+\\.\\d+\\.\\d+");
            restart(cluster, next, second, third);
            create(first, "before-rollback");
            restart(cluster, old, first, second, third);
            restart(cluster, next, first, second, third);
            create(first, "before-finalization");
            var _ =
                    cluster.awaitStatus(status ->
                            assertThat(status.path("upgrade").asText())
                                    .contains("awaits finalization"));

            // The timeout interrupts it before the truncation, so the replay spans both versions.
            withoutFailure(
                    first,
                    () ->
                            assertThat(server.run("upgrade", "--finalize", "--timeout=0").errors())
                                    .contains("has started", "again"));
            await().atMost(TestServer.WAIT_MAX)
                    .untilAsserted(() ->
                            assertThatThrownBy(() -> create(first, UUID.randomUUID().toString()))
                                    .hasMessageContaining("Status Code: 400"));
            requireEqualReplay(server, "whole");
            withoutFailure(
                    first,
                    () ->
                            assertThat(server.output("upgrade", "--finalize"))
                                    .contains(
                                            "version " + NextRelease.RULES + " is in effect",
                                            "Nothing is left"));
            var _ = cluster.awaitStatus(status -> assertThat(status.has("upgrade")).isFalse());
            requireEqualReplay(server, "from-checkpoint");
            cluster.finish();

            third.server().stop();
            assertThat(server.output("upgrade")).contains("m3 does not respond");
            Map<Path, Long> before = modificationTimes(third);
            third.server().install(old);
            third.start();
            for (Machine refused : List.of(third, cluster.join(1))) {
                assertThat(refused.server().awaitExitCode()).isOne();
                assertThat(refused.server().output())
                        .contains("needs rules version " + NextRelease.RULES);
            }
            assertThat(modificationTimes(third)).isEqualTo(before);
            assertThat(failedRequests).isEmpty();
        }
    }

    private static void start(TestServer server, @Nullable Path launcher) throws IOException {
        server.install(launcher);
        server.start(server.loopbackOptions());
        server.awaitReady();
    }

    private void restart(ServerCluster cluster, @Nullable Path launcher, Machine... machines)
            throws Exception {
        for (Machine machine : machines) {
            cluster.withdraw(machine);
            withoutFailure(
                    cluster.serving().getFirst(),
                    () -> {
                        machine.server().stop();
                        machine.server().install(launcher);
                        machine.start();
                        new HealthChecks(cluster).admitWhenReady(machine);
                    });
        }
    }

    /** Runs a step beside a client that, unlike the cluster's load, has only the SDK's retries. */
    private void withoutFailure(Machine gateway, Step step) throws Exception {
        AtomicBoolean isDone = new AtomicBoolean();
        try (TestBucketClient s3 =
                        TestServer.client(
                                gateway.endpoint(), "sdk-" + UUID.randomUUID(), SDK_ATTEMPTS);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            s3.createBucket();
            AtomicInteger count = new AtomicInteger();
            Future<?> client =
                    threads.submit(() ->
                            await().forever()
                                    .dontCatchUncaughtExceptions()
                                    .until(() -> {
                                        String key = "key-" + count.incrementAndGet();
                                        byte[] content =
                                                TestBucketClient.content(
                                                        key, count.get() % 2 == 0 ? 100 : 200_000);
                                        s3.put(key, content);
                                        assertThat(s3.get(key)).isEqualTo(content);
                                        return isDone.get();
                                    }));
            try {
                step.run();
            } finally {
                isDone.set(true);
            }
            try {
                client.get();
            } catch (ExecutionException e) {
                TestServer.report("a request has failed: " + e);
                failedRequests.add(e);
            }
        }
    }

    private static void create(Machine gateway, String suffix) {
        try (TestBucketClient s3 =
                TestServer.client(
                        gateway.endpoint(), NextRelease.REFUSED_PREFIX + suffix, SDK_ATTEMPTS)) {
            s3.createBucket();
        }
    }

    /** Equal rows mean that the replay has accepted and refused the same commands. */
    private void requireEqualReplay(TestServer server, String name) throws Exception {
        Path digests =
                Files.writeString(
                        directory.resolve(name + ".json"),
                        server.output("log", "digest", "--json"));
        var _ =
                server.output(
                        "log", "replay", "--to=" + digests, "--into=" + directory.resolve(name));
        TestServer.report("the replay is equal: " + name);
    }

    private static Map<Path, Long> modificationTimes(Machine machine) throws IOException {
        try (Stream<Path> files = Files.walk(machine.server().disks().getFirst())) {
            return files.filter(file -> Files.isRegularFile(file) && !file.endsWith("lock"))
                    .collect(Collectors.toMap(file -> file, file -> file.toFile().lastModified()));
        }
    }
}
