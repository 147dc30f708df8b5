package io.cyxcloud.e2e.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.e2e.support.VerifyRunner;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Injects rounds of mixed faults into at most four nodes, the number that a chunk can lose.
 * Acknowledged objects must stay readable during each round. Afterwards the cluster must recover on
 * its own until a deep audit finds no differences and {@code cyxcloud status} reports healthy. One
 * victim in each round joined later and runs in its own process.
 *
 * <p>Use {@code -Dseconds=1800} for a longer run and {@code -Dseed=N} to repeat the same rounds.
 */
@Tag("faults")
@Tag("long")
class FaultRoundsIT {
    private static final Logger LOG = LoggerFactory.getLogger(FaultRoundsIT.class);

    /** The default is shorter than one round, so exactly one round runs. */
    private static final long SECONDS = Long.getLong("seconds", 15);

    private static final int VICTIMS_MAX = 4;
    private static final List<NodeFaults.Kind> KINDS = List.of(NodeFaults.Kind.values());

    /** A complete drain takes most of a minute. */
    private static final boolean LONG_RUN = SECONDS >= 120;

    private static final List<JoinedNodeFaults.Kind> JOINED_KINDS =
            Arrays.stream(JoinedNodeFaults.Kind.values())
                    .filter(kind -> LONG_RUN || kind != JoinedNodeFaults.Kind.REPLACED)
                    .toList();
    private static final int JOINED = LONG_RUN ? 2 : 1;

    /** Number of unavailable nodes with which STANDARD is still writable. */
    private static final int WRITABLE_MAX = 3;

    private static final String REPAIR = "repair";
    private static final int INLINE = 3_000;
    private static final int SEVERAL_STRIPES = 9_000_001;
    private static final List<String> CLASSES = List.of("STANDARD", "GEO");
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);

    private final Map<String, Integer> written = new LinkedHashMap<>();
    private int names;

    @Test
    void auditIsCleanAfterEachFaultRound(@TempDir Path directory) throws Exception {
        long seed = Seeds.next();
        Random random = new Random(seed);
        Path data = directory.resolve("data");
        try (TestCluster cluster =
                        TestCluster.start(
                                data,
                                "node.reconcileEvery=10s",
                                "repair.grace=5s",
                                // An unacknowledged shard counts as missing after this time.
                                "placement.horizon=8s");
                TestBucketClient objects = new TestBucketClient(cluster, "rounds");
                JoinedNodeFaults joined = new JoinedNodeFaults(cluster, data, random)) {
            objects.createBucket();
            cluster.awaitHealthy(cluster.nodeNames().size());
            NodeFaults faults = new NodeFaults(cluster, random);
            StatusCommandRunner status = new StatusCommandRunner(data);
            long endNs = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
            int rounds = 0;
            while (System.nanoTime() - endNs < 0) {
                rounds++;
                LOG.info("round {}", rounds);
                write(objects, random);
                if (joined.count() < JOINED) {
                    joined.add();
                    cluster.awaitHealthy(cluster.nodeNames().size() + joined.count());
                }
                round(cluster, objects, faults, joined, random);
                awaitCleanAudit(data);
                assertFullyRedundant(status.fetch());
                assertThat(objects.keys()).containsExactlyInAnyOrderElementsOf(written.keySet());
                readAll(objects);
            }
            System.out.println(rounds + " rounds, " + written.size() + " objects left");
        }
    }

    private void round(
            TestCluster cluster,
            TestBucketClient objects,
            NodeFaults faults,
            JoinedNodeFaults joined,
            Random random)
            throws Exception {
        JoinedNodeFaults.Recovery end =
                joined.inject(JOINED_KINDS.get(random.nextInt(JOINED_KINDS.size())));
        List<String> nodes = new ArrayList<>(cluster.nodeNames());
        Collections.shuffle(nodes, random);
        List<String> victims = nodes.subList(0, random.nextInt(VICTIMS_MAX));
        List<String> stopped = new ArrayList<>();
        for (String victim : victims) {
            if (faults.inject(victim, KINDS.get(random.nextInt(KINDS.size())))) {
                stopped.add(victim);
            }
        }
        boolean noRepair = random.nextBoolean();
        if (noRepair) {
            cluster.roles().stop(REPAIR);
        }
        readAll(objects);
        if (victims.size() < WRITABLE_MAX) {
            write(objects, random);
        }
        delete(objects, random);
        end.run();
        for (String victim : stopped) {
            cluster.startNode(victim);
        }
        if (noRepair) {
            cluster.roles().start(REPAIR);
        }
        cluster.awaitHealthy(nodes.size() + joined.count());
    }

    private static void assertFullyRedundant(JsonNode status) {
        assertThat(status.get("state").asText()).as(status.toString()).isEqualTo("healthy");
        assertThat(status.get("redundancy").get("fullyRedundant").asInt())
                .as(status.toString())
                .isEqualTo(status.get("redundancy").get("chunks").asInt());
    }

    private void awaitCleanAudit(Path data) {
        VerifyRunner audit = new VerifyRunner(data);
        List<String> last = new ArrayList<>();
        Awaitility.await("no difference")
                .atMost(RECOVERY_TIMEOUT)
                .conditionEvaluationListener(condition -> LOG.info("differences: {}", last))
                .until(() -> {
                    last.clear();
                    last.addAll(audit.differences("--deep"));
                    return last.isEmpty();
                });
    }

    private void write(TestBucketClient objects, Random random) {
        for (int size : new int[] {INLINE, 1 + random.nextInt(1 << 20), SEVERAL_STRIPES}) {
            String key = "o" + ++names;
            objects.put(key, size, CLASSES.get(random.nextInt(CLASSES.size())));
            written.put(key, size);
        }
    }

    private void delete(TestBucketClient objects, Random random) {
        List<String> keys = List.copyOf(written.keySet());
        String key = keys.get(random.nextInt(keys.size()));
        objects.delete(key);
        written.remove(key);
    }

    private void readAll(TestBucketClient objects) {
        written.forEach((key, size) ->
                assertThat(objects.get(key))
                        .as(key)
                        .isEqualTo(TestBucketClient.content(key, size)));
    }
}
