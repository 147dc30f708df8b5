package io.cyxcloud.e2e.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.ConditionalCounter;
import io.cyxcloud.e2e.support.ProcessFaults;
import io.cyxcloud.e2e.support.ShortLivedJvmFlags;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each role in its own process and kills each with SIGKILL while clients write and checkpoints
 * are taken. Every write acknowledged with 200 must survive byte for byte, and no partial object
 * may be listed. Nodes then fail permanently; see {@link NodeLossScenario}.
 *
 * <p>The default is seven nodes and class COMPACT, because each process costs seconds of CPU. Use
 * {@code -Dnodes=18} for class STANDARD. With {@code -Dprocesses=false}, nodes are stopped and
 * nothing is killed.
 */
@Tag("faults")
class KillIT {
    private static final int NODES = Integer.getInteger("nodes", 7);
    private static final StorageClass CLASS =
            NODES < StorageClass.STANDARD.scheme().totalShards()
                    ? StorageClass.COMPACT
                    : StorageClass.STANDARD;
    private static final boolean PROCESSES =
            Boolean.parseBoolean(System.getProperty("processes", "true"));
    private static final int BROKER_SECONDS = 20;
    private static final String BUCKET = "kills";
    private static final String COUNTER = "counter";
    private static final int WRITERS = 4;
    private static final int COUNTERS = 2;

    /** The SDK backs off longer before each attempt. */
    private static final int ATTEMPTS_MAX = 4;

    private static final int WRITES_BETWEEN_KILLS = 12;
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(90);

    private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, Integer> attempted = new ConcurrentHashMap<>();
    private final AtomicInteger names = new AtomicInteger();
    private final AtomicInteger failedCount = new AtomicInteger();
    private final AtomicBoolean done = new AtomicBoolean();

    @Test
    void acknowledgedWritesSurviveEveryKill(@TempDir Path directory) throws Exception {
        long seed = Seeds.next();
        Random random = new Random(seed);
        Path data = directory.resolve("data");
        try (TestCluster cluster =
                        TestCluster.start(
                                data,
                                "dev.processes=" + PROCESSES,
                                "dev.javaFlags=" + String.join(",", ShortLivedJvmFlags.FLAGS),
                                "dev.restart=false",
                                "dev.nodes=" + NODES,
                                "log.checkpoints=true",
                                "log.backupEvery=2s",
                                "log.checkpointEvery=10s",
                                // A kill may interrupt a shard push. Uncommitted data is deleted
                                // after the lease; a committed chunk reports the missing shard
                                // after the history window.
                                "ingest.lease=60s",
                                "placement.horizon=10s",
                                "repair.grace=" + NodeLossScenario.GRACE_MS + "ms");
                TestBucketClient objects = new TestBucketClient(cluster, BUCKET, ATTEMPTS_MAX);
                TestBucketClient once = new TestBucketClient(cluster, BUCKET)) {
            objects.createBucket();
            cluster.awaitHealthy(NODES);
            List<String> nodes = cluster.nodeNames();
            String node = nodes.get(random.nextInt(nodes.size()));
            ConditionalCounter counter = new ConditionalCounter(objects, COUNTER, CLASS.name());
            Stream<Runnable> work =
                    Stream.concat(
                            IntStream.range(0, WRITERS)
                                    .<Runnable>mapToObj(w -> () -> write(objects, w)),
                            Stream.<Runnable>generate(() -> () -> count(counter, objects, once))
                                    .limit(COUNTERS));
            try (ExecutorService writers = Executors.newCachedThreadPool()) {
                List<? extends Future<?>> running = work.map(writers::submit).toList();
                try {
                    awaitMoreWrites();
                    for (String victim : victims(node)) {
                        cluster.roles().stop(victim);
                        cluster.roles().start(victim);
                        awaitMoreWrites();
                    }
                } finally {
                    done.set(true);
                }
                for (Future<?> one : running) {
                    one.get();
                }
            }
            cluster.awaitHealthy(NODES);
            System.out.println(
                    acknowledged.size()
                            + " writes acknowledged, "
                            + failedCount
                            + " rejected or interrupted");
            counter.check(objects);
            objects.delete(COUNTER);
            check(objects);
            if (PROCESSES) {
                assertNoFalseSuspicion(cluster, node, random);
            }
            try (NodeLossScenario lost =
                    new NodeLossScenario(cluster, data, BUCKET, Map.copyOf(acknowledged))) {
                lost.failPermanently(CLASS, random);
            }
        }
    }

    private static List<String> victims(String node) {
        return PROCESSES ? List.of("gateway", "broker", node, "placement") : List.of();
    }

    private static void assertNoFalseSuspicion(TestCluster cluster, String node, Random random)
            throws Exception {
        FalseSuspicionScenario alarms =
                new FalseSuspicionScenario(cluster, new ProcessFaults(cluster.roles(), random));
        alarms.pauseNode(node);
        if (CLASS.equals(StorageClass.STANDARD)) {
            alarms.pauseBroker(BROKER_SECONDS);
        }
    }

    private void check(TestBucketClient objects) {
        List<String> listed = // Some partitions may recover later than those that were written to.
                Awaitility.await("all partitions respond")
                        .atMost(RECOVERY_MAX)
                        .ignoreExceptions()
                        .until(objects::keys, keys -> !keys.isEmpty());
        assertThat(listed).containsAll(acknowledged.keySet());
        assertThat(Set.copyOf(attempted.keySet())).containsAll(listed);
        for (String key : listed) {
            assertThat(objects.get(key))
                    .as(key)
                    .isEqualTo(TestBucketClient.content(key, attempted.getOrDefault(key, -1)));
        }
    }

    private void awaitMoreWrites() {
        int before = acknowledged.size();
        Awaitility.await("writes continue")
                .atMost(RECOVERY_MAX)
                .until(() -> acknowledged.size() >= before + WRITES_BETWEEN_KILLS);
    }

    /**
     * Waits for the gateway, because immediate retries would take CPU from the restarting process.
     */
    private void awaitGatewayAfterFailure(TestBucketClient client) {
        failedCount.incrementAndGet();
        Awaitility.await("a gateway").atMost(RECOVERY_MAX).until(client::isGatewayListening);
    }

    private void count(
            ConditionalCounter counter, TestBucketClient reader, TestBucketClient writer) {
        while (!done.get()) {
            try {
                counter.increment(reader, writer);
            } catch (CompletionException unreadable) {
                awaitGatewayAfterFailure(reader);
            }
        }
    }

    private void write(TestBucketClient objects, int writer) {
        Random random = new Random(writer);
        while (!done.get()) {
            String key = "w" + writer + "/" + names.incrementAndGet();
            int size = random.nextInt(4) == 0 ? random.nextInt(16_384) : random.nextInt(6 << 20);
            attempted.put(key, size);
            try {
                objects.put(key, size, CLASS.name());
                acknowledged.put(key, size);
            } catch (CompletionException failed) {
                // The write may still have succeeded, in which case it must be complete.
                awaitGatewayAfterFailure(objects);
            }
        }
    }
}
