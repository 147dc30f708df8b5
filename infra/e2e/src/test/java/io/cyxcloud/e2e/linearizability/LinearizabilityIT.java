package io.cyxcloud.e2e.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.ProcessFaults;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.SeparateRoles.Layout;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Runs three brokers, three metadata instances, two gateways, a disk and repair in separate
 * processes. Clients write, replace, delete, read and list a few keys while processes are killed
 * and paused. Each key's history must be linearizable, and every key must accept writes again while
 * the failed process is still down. The length of each outage is logged.
 *
 * <p>Use {@code -Dseconds=300} for a longer run and {@code -Dseed=N} to repeat the same faults.
 */
@Tag("faults")
@Tag("alone")
class LinearizabilityIT {
    /** The default is shorter than one round, so exactly one round runs. */
    private static final int SECONDS = Integer.getInteger("seconds", 20);

    private static final int INSTANCES = 3;
    private static final int CLIENTS = 5;
    private static final int KEYS = 6;
    private static final long OPERATIONS_MIN = 100;
    private static final String BUCKET = "register";

    /** A pause of at least this length is well beyond the session timeout and forces a failover. */
    private static final int FAILOVER_PAUSE_SECONDS = 10;

    private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);
    private static final Logger LOG = LoggerFactory.getLogger(LinearizabilityIT.class);

    private final RegisterHistory history = new RegisterHistory(KEYS);
    private final CountDownLatch finished = new CountDownLatch(1);
    private final AtomicReference<@Nullable Throwable> clientFailure = new AtomicReference<>();
    private final List<String> outages = new ArrayList<>();

    @Test
    void metadataIsLinearizableWhateverIsKilledOrPaused(@TempDir Path directory) throws Exception {
        long seed = Seeds.next();
        Random random = new Random(seed);
        try (SeparateRoles cluster =
                        SeparateRoles.start(
                                directory.resolve("data"),
                                new Layout(3, INSTANCES, 2, 1, 1, true),
                                "metadata.sessionTimeout=3s");
                PlacementGroup group = new PlacementGroup(cluster, RECOVERY_MAX)) {
            List<S3AsyncClient> gateways =
                    cluster.names(RoleKind.GATEWAY).stream()
                            .map(gateway -> client(cluster, gateway))
                            .toList();
            gateways.getFirst().createBucket(b -> b.bucket(BUCKET)).join();
            List<Thread> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                RegisterClient client =
                        new RegisterClient(i, () -> gateways, BUCKET, history, random.nextLong());
                clients.add(
                        Thread.ofPlatform()
                                .uncaughtExceptionHandler(
                                        (_, failure) -> clientFailure.compareAndSet(null, failure))
                                .start(() -> work(client)));
            }
            try {
                injectFaults(new ProcessFaults(cluster, random), group, random);
            } finally {
                finished.countDown();
                for (Thread client : clients) {
                    client.join();
                }
            }
            new RegisterClient(CLIENTS, () -> gateways, BUCKET, history, seed).readAll();
            gateways.forEach(S3AsyncClient::close);
        }
        assertThat(clientFailure.get()).as("uncaught client failure").isNull();
        check(seed);
    }

    private void work(RegisterClient client) {
        while (finished.getCount() > 0) {
            client.step();
        }
    }

    /** Injects faults into one instance and one broker at a time, until the time is up. */
    private void injectFaults(ProcessFaults faults, PlacementGroup group, Random random)
            throws Exception {
        long endNs = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
        waitSeconds(3);
        for (int round = 0; ; round++) {
            String killed = faults.anyOf(RoleKind.METADATA);
            killInstance(faults, killed);
            // The other instances own all partitions until the restarted one has warmed up.
            String owner = faults.anyOtherThan(killed, RoleKind.METADATA);
            pauseInstance(faults, owner, pauseSeconds(round, random));
            if (round % 2 == 0) {
                freezeCoordinator(faults, group);
            } else {
                pauseBroker(faults, 1 + random.nextInt(15));
            }
            String broker = faults.anyOf(RoleKind.BROKER);
            faults.kill(broker);
            awaitWrites("killed " + broker);
            if (System.nanoTime() >= endNs) {
                return;
            }
            faults.start(broker);
        }
    }

    /**
     * Returns the pause length. The second round, reached only in longer runs, pauses for ten
     * session timeouts.
     */
    private static int pauseSeconds(int round, Random random) {
        return switch (round) {
            case 0 -> FAILOVER_PAUSE_SECONDS;
            case 1 -> 30;
            default -> 1 + random.nextInt(20);
        };
    }

    private void killInstance(ProcessFaults faults, String victim) throws Exception {
        faults.kill(victim);
        awaitWrites("killed " + victim);
        faults.start(victim);
        waitSeconds(10);
    }

    /**
     * Pauses an instance beyond its session timeout, so that it has lost its partitions when it
     * resumes.
     */
    private void pauseInstance(ProcessFaults faults, String victim, int seconds) throws Exception {
        long atNs = System.nanoTime();
        faults.pause(victim);
        try {
            waitSeconds(seconds);
            if (seconds >= FAILOVER_PAUSE_SECONDS) {
                awaitWrites("still paused " + victim);
            }
        } finally {
            faults.resume(victim);
        }
        waitSeconds(2);
        logOutage(
                "paused " + victim + " for " + seconds + " s",
                history.longestOutageNs(atNs, System.nanoTime()));
    }

    /**
     * Freezes the group coordinator at the worst time: while a rejoining instance waits for a
     * response that another instance is delaying. The coordinator closes no connections and resumes
     * only after the group has recovered without it.
     */
    private void freezeCoordinator(ProcessFaults faults, PlacementGroup group) throws Exception {
        String joining = faults.anyOf(RoleKind.METADATA);
        String late = faults.anyOtherThan(joining, RoleKind.METADATA);
        group.awaitStable(INSTANCES);
        faults.pause(joining);
        group.awaitStable(INSTANCES - 1);
        faults.pause(late);
        faults.resume(joining);
        String victim = group.awaitRebalance();
        faults.pause(victim);
        try {
            faults.resume(late);
            awaitWrites("lost " + victim);
            group.awaitStable(INSTANCES);
        } finally {
            faults.resume(victim);
        }
        awaitWrites("woke " + victim);
    }

    private void pauseBroker(ProcessFaults faults, int seconds) throws Exception {
        String victim = faults.anyOf(RoleKind.BROKER);
        faults.pause(victim);
        waitSeconds(seconds);
        faults.resume(victim);
        awaitWrites("woke " + victim + " after " + seconds + " s");
    }

    /**
     * Waits for a write to every key. Reads are not enough, because they succeed while writes are
     * impossible.
     */
    private void awaitWrites(String after) {
        long fromNs = System.nanoTime();
        Awaitility.await(after + ": a write of every key")
                .atMost(RECOVERY_MAX)
                .until(() -> history.keys().stream().allMatch(key -> isWritten(key, fromNs)));
        logOutage(after, System.nanoTime() - fromNs);
    }

    private boolean isWritten(String key, long fromNs) {
        return history.of(key).stream()
                .anyMatch(
                        one -> one.startNs() > fromNs && one.response() instanceof CallResult.Done);
    }

    private void waitSeconds(int seconds) throws InterruptedException {
        if (finished.await(seconds, TimeUnit.SECONDS)) {
            throw new IllegalStateException("over");
        }
    }

    private void logOutage(String fault, long outageNs) {
        outages.add("%s: %.1f s".formatted(fault, outageNs / 1e9));
        LOG.info("{}", outages.getLast());
    }

    private void check(long seed) throws Exception {
        System.out.println(
                "%d responses, %d unknown outcomes; longest outage of any key: %s"
                        .formatted(
                                history.count() - history.unknownCount(),
                                history.unknownCount(),
                                outages));
        history.write(Path.of("target", "linearizability-" + seed + ".txt"));
        history.check();
        assertThat(history.count()).as("operations").isGreaterThan(OPERATIONS_MIN);
    }

    /** Returns a client that does not retry, so that every response is recorded. */
    private static S3AsyncClient client(SeparateRoles cluster, String gateway) {
        return S3AsyncClient.builder()
                .httpClientBuilder(TestCluster.httpClient())
                .endpointOverride(cluster.endpoint(gateway))
                .region(Region.US_EAST_1)
                .credentialsProvider(cluster.credentials())
                .forcePathStyle(true)
                .overrideConfiguration(c -> c.retryStrategy(s -> s.maxAttempts(1)))
                .build();
    }
}
