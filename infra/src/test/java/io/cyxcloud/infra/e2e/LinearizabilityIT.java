package io.cyxcloud.infra.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.infra.linearizability.Answer;
import io.cyxcloud.infra.linearizability.Checker;
import io.cyxcloud.infra.linearizability.Operation;
import io.cyxcloud.infra.roles.RoleKind;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Runs three brokers, three metadata instances and two gateways in separate processes. Clients write, replace, delete, read and list a few keys while processes are killed and paused. Each key's history must be linearizable, and no key may be unavailable for long.
 * 
 * <p>Use {@code -Dseconds=300} for a longer run and {@code -Dseed=N} to repeat the same faults.
 */
class LinearizabilityIT {
    /**
 * The default is shorter than one round, so exactly one round runs.
 */
    private static final int SECONDS = Integer.getInteger("seconds", 20);

    private static final int INSTANCES = 3;
    private static final int CLIENTS = 5;
    private static final int KEYS = 6;
    private static final long OPERATIONS_MIN = 100;
    private static final String BUCKET = "register";

    /**
 * Longest allowed outage after a metadata instance fails. Broker faults have their own limit.
 */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);
    private static final Logger LOG = LoggerFactory.getLogger(LinearizabilityIT.class);

    private final RegisterHistory history = new RegisterHistory(KEYS);
    private final CountDownLatch over = new CountDownLatch(1);
    private final AtomicReference<@Nullable Throwable> died = new AtomicReference<>();
    private final List<String> silences = new ArrayList<>();
    private long longestSilenceNs;

    @Test
    void metadataIsLinearizableWhateverIsKilledOrPaused(@TempDir Path folder) throws Exception {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("LinearizabilityIT seed: " + seed);
        Random random = new Random(seed);
        try (TestCluster cluster =
                        TestCluster.start(
                                folder.resolve("data"),
                                "dev.brokers=3",
                                "dev.placements=" + INSTANCES,
                                "dev.gateways=2",
                                "dev.restart=false",
                                "placement.sessionTimeout=3s");
                PlacementGroup group = new PlacementGroup(cluster.roles(), RECOVERY_MAX)) {
            List<S3AsyncClient> gateways =
                    cluster.roles().ports().gateways().stream()
                            .map(port -> client(cluster, port))
                            .toList();
            gateways.getFirst().createBucket(b -> b.bucket(BUCKET)).join();
            List<Thread> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                RegisterClient client =
                        new RegisterClient(i, gateways, BUCKET, history, random.nextLong());
                clients.add(
                        Thread.ofPlatform()
                                .uncaughtExceptionHandler(
                                        (_, failure) -> died.compareAndSet(null, failure))
                                .start(() -> work(client)));
            }
            try {
                disturb(new ProcessFaults(cluster.roles(), random), group, random);
            } finally {
                over.countDown();
                for (Thread client : clients) {
                    client.join();
                }
            }
            new RegisterClient(CLIENTS, gateways, BUCKET, history, seed).readAll();
            gateways.forEach(S3AsyncClient::close);
        }
        assertThat(died.get()).as("uncaught client failure").isNull();
        check(seed);
    }

    private void work(RegisterClient client) {
        while (over.getCount() > 0) {
            client.step();
        }
    }

    /**
 * Injects faults into one instance and one broker at a time, until the time is up.
 */
    private void disturb(ProcessFaults faults, PlacementGroup group, Random random)
            throws Exception {
        long endNs = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
        pass(3);
        for (int round = 0; ; round++) {
            String killed = faults.anyOf(RoleKind.PLACEMENT);
            killAnInstance(faults, killed);
            // The other instances own all partitions until the restarted one has warmed up.
            String owner = faults.anyOtherThan(killed, RoleKind.PLACEMENT);
            pauseAnInstance(faults, owner, pauseSeconds(round, random));
            if (round % 2 == 0) {
                loseTheCoordinatorSilently(faults, group);
            } else {
                pauseABroker(faults, 1 + random.nextInt(15));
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
 * Returns the pause length. The second round, reached only in longer runs, pauses for ten session timeouts.
 */
    private static int pauseSeconds(int round, Random random) {
        return switch (round) {
            case 0 -> 10;
            case 1 -> 30;
            default -> 1 + random.nextInt(20);
        };
    }

    private void killAnInstance(ProcessFaults faults, String victim) throws Exception {
        long atNs = System.nanoTime();
        faults.kill(victim);
        faults.start(victim);
        pass(10);
        silence("killed " + victim, atNs);
    }

    /**
 * Pauses an instance beyond its session timeout, so that it has lost its partitions when it resumes.
 */
    private void pauseAnInstance(ProcessFaults faults, String victim, int seconds)
            throws Exception {
        long atNs = System.nanoTime();
        faults.pause(victim);
        pass(seconds);
        faults.wake(victim);
        pass(2);
        silence("paused " + victim + " for " + seconds + " s", atNs);
    }

    /**
 * Freezes the group coordinator at the worst time: while a rejoining instance waits for a response that another instance is delaying. The coordinator closes no connections and resumes only after the group has recovered without it.
 */
    private void loseTheCoordinatorSilently(ProcessFaults faults, PlacementGroup group)
            throws Exception {
        String joining = faults.anyOf(RoleKind.PLACEMENT);
        String late = faults.anyOtherThan(joining, RoleKind.PLACEMENT);
        group.awaitStable(INSTANCES);
        faults.pause(joining);
        group.awaitStable(INSTANCES - 1);
        faults.pause(late);
        faults.wake(joining);
        String victim = group.awaitRebalance();
        faults.pause(victim);
        try {
            faults.wake(late);
            awaitWrites("lost " + victim);
            group.awaitStable(INSTANCES);
        } finally {
            faults.wake(victim);
        }
        awaitWrites("woke " + victim);
    }

    private void pauseABroker(ProcessFaults faults, int seconds) throws Exception {
        String victim = faults.anyOf(RoleKind.BROKER);
        faults.pause(victim);
        pass(seconds);
        faults.wake(victim);
        awaitWrites("woke " + victim + " after " + seconds + " s");
    }

    /**
 * Waits for a write to every key. Reads are not enough, because they succeed while writes are impossible.
 */
    private void awaitWrites(String after) {
        long fromNs = System.nanoTime();
        Awaitility.await(after + ": a write of every key")
                .atMost(RECOVERY_MAX)
                .until(() -> history.keys().stream().allMatch(key -> isWritten(key, fromNs)));
        note(after, System.nanoTime() - fromNs);
    }

    private boolean isWritten(String key, long fromNs) {
        return history.of(key).stream()
                .anyMatch(one -> one.startNs() > fromNs && one.answer() instanceof Answer.Done);
    }

    private void pass(int seconds) throws InterruptedException {
        if (over.await(seconds, TimeUnit.SECONDS)) {
            throw new IllegalStateException("over");
        }
    }

    private void silence(String what, long fromNs) {
        long silenceNs = history.longestSilenceNs(fromNs, System.nanoTime());
        longestSilenceNs = Math.max(longestSilenceNs, silenceNs);
        note(what, silenceNs);
    }

    private void note(String what, long silenceNs) {
        silences.add("%s: %.1f s".formatted(what, silenceNs / 1e9));
        LOG.info("{}", silences.getLast());
    }

    private void check(long seed) throws Exception {
        System.out.println(
                "%d responses, %d unknown outcomes; longest outage of any key: %s".formatted(history.count() - history.unknownCount(), history.unknownCount(), silences));
        Path file = Path.of("target", "linearizability-" + seed + ".txt");
        history.write(file);
        for (String key : history.keys()) {
            Collection<Operation> operations = history.of(key);
            if (!Checker.isLinearizable(operations)) {
                StringBuilder anomaly = new StringBuilder();
                Checker.shortestAnomaly(operations)
                        .forEach(one -> anomaly.append("\n  ").append(one));
                throw new AssertionError(
                        "seed %d, %s is not linearizable, all in %s:%s"
                                .formatted(seed, key, file, anomaly));
            }
        }
        assertThat(Duration.ofNanos(longestSilenceNs)).as("seed %d", seed).isLessThan(SILENCE_MAX);
        assertThat(history.count()).as("operations").isGreaterThan(OPERATIONS_MIN);
    }

    /**
 * Returns a client that does not retry, so that every response is recorded.
 */
    private static S3AsyncClient client(TestCluster cluster, int port) {
        return S3AsyncClient.builder()
                .httpClientBuilder(TestCluster.httpClient())
                .endpointOverride(URI.create("http://127.0.0.1:" + port))
                .region(Region.US_EAST_1)
                .credentialsProvider(cluster.credentials())
                .forcePathStyle(true)
                .overrideConfiguration(c -> c.retryStrategy(s -> s.maxAttempts(1)))
                .build();
    }
}
