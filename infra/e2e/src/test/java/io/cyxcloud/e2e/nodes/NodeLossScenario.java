package io.cyxcloud.e2e.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.e2e.support.VerifyRunner;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails nodes permanently. All objects must stay readable by a client that does not retry, the log
 * must report the missing shards, and repair must restore full redundancy. When {@code cyxcloud
 * status} reports that, a deep audit must agree.
 *
 * <p>In a small cluster, a backup file has a shard on every node, so a lost one has no repair
 * target. Such a file must have a shard on every remaining node.
 */
final class NodeLossScenario implements AutoCloseable {
    static final int GRACE_MS = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(NodeLossScenario.class);
    private static final Duration REPAIR_TIMEOUT = Duration.ofMinutes(5);

    /** The beginning of a backup file's stream id in a finding. */
    private static final String BACKUP_STREAM = " " + Long.toHexString(SystemBucket.STREAM_PREFIX);

    /** Nodes that fail together in each step, for totals of one, two and four. */
    private static final int[] DEATHS = {1, 1, 2};

    private final TestCluster cluster;
    private final VerifyRunner audit;
    private final StatusCommandRunner status;
    private final ChunkEventLog chunkEvents;
    private final TestBucketClient objects;
    private final Map<String, Integer> written;
    private final List<String> dead = new ArrayList<>();

    /**
     * Creates the scenario.
     *
     * @param written the sizes of the bucket's objects, by key
     */
    NodeLossScenario(TestCluster cluster, Path data, String bucket, Map<String, Integer> written) {
        this.cluster = cluster;
        this.audit = new VerifyRunner(data);
        this.status = new StatusCommandRunner(data);
        this.chunkEvents = new ChunkEventLog(cluster);
        this.objects = new TestBucketClient(cluster, bucket);
        this.written = Map.copyOf(written);
    }

    /** Fails nodes as long as enough remain to place all shards of a chunk. */
    void failPermanently(StorageClass stored, Random random) throws Exception {
        List<String> nodes = new ArrayList<>(cluster.nodeNames());
        Collections.shuffle(nodes, random);
        for (int count : DEATHS) {
            int remaining = nodes.size() - dead.size() - count;
            if (remaining < stored.scheme().totalShards()) {
                break;
            }
            failNodes(nodes.subList(dead.size(), dead.size() + count));
        }
        assertThat(dead).as("more nodes than a chunk has shards").isNotEmpty();
    }

    private void failNodes(List<String> victims) throws Exception {
        AtomicBoolean finished = new AtomicBoolean();
        AtomicInteger reads = new AtomicInteger();
        CompletableFuture<?> reader =
                CompletableFuture.runAsync(
                        () -> {
                            while (!finished.get()) {
                                readAll(reads);
                            }
                        },
                        Thread::startVirtualThread);
        try {
            long degraded = chunkEvents.degradedEventCount();
            for (String victim : victims) {
                cluster.stopNode(victim);
            }
            dead.addAll(victims);
            long diedNs = System.nanoTime();
            chunkEvents.awaitMoreDegradedEvents(
                    degraded, "degraded chunks after losing " + victims);
            awaitFullRedundancy(victims);
            assertAuditAgrees();
            LOG.info(
                    "{} failed: {} reads, fully redundant again after {} s",
                    victims,
                    reads,
                    Duration.ofNanos(System.nanoTime() - diedNs).toSeconds());
        } finally {
            finished.set(true);
        }
        reader.join();
        readAll(reads);
        assertAuditAgrees("--deep");
    }

    /** Clients' objects must agree at once. Backup files are written and deleted meanwhile. */
    private void assertAuditAgrees(String... options) {
        Awaitility.await("an audit without differences in the backup")
                .atMost(REPAIR_TIMEOUT)
                .pollInSameThread()
                .until(
                        () -> {
                            List<String> found = differences(options);
                            assertThat(found)
                                    .as("status reports full redundancy")
                                    .allMatch(line -> line.contains(BACKUP_STREAM));
                            return found;
                        },
                        List::isEmpty);
    }

    private void awaitFullRedundancy(List<String> victims) throws Exception {
        try {
            Awaitility.await("full redundancy without " + victims)
                    .atMost(REPAIR_TIMEOUT)
                    .until(this::isFullyRedundant);
        } catch (ConditionTimeoutException e) {
            JsonNode counted = status.fetch().get("redundancy");
            throw new AssertionError(
                    "%s %s%n%s"
                            .formatted(
                                    e.getMessage(), counted, chunkEvents.describeIncompleteChunk()),
                    e);
        }
    }

    /**
     * Returns whether status reports full redundancy, and asserts that the rest of the report is
     * accurate.
     */
    private boolean isFullyRedundant() throws Exception {
        JsonNode report = status.fetch();
        assertThat(report.get("state").asText()).as(report.toString()).isNotEqualTo("healthy");
        assertThat(nodes(report, "healthy")).as("healthy nodes").doesNotContainAnyElementsOf(dead);
        assertThat(dead).as("failed nodes").containsAll(nodes(report, "failed"));
        JsonNode redundancy = report.get("redundancy");
        assertThat(redundancy.get("lost").asInt()).as(report.toString()).isZero();
        int incomplete =
                redundancy.get("chunks").asInt()
                        - redundancy.get("fullyRedundant").asInt()
                        - countOnAllRemainingNodes(redundancy);
        // A backup file whose writer was killed stays in flight for its lease of one hour.
        return nodes(report, "failed").size() == dead.size()
                && incomplete == redundancy.get("settling").asInt()
                && incomplete <= chunkEvents.unfinishedBackupChunkCount();
    }

    /** Counts the chunks that lack only shards for which no node is left. */
    private int countOnAllRemainingNodes(JsonNode redundancy) {
        int count = 0;
        for (JsonNode storageClass : redundancy.get("classes")) {
            for (JsonNode level : storageClass.get("levels")) {
                if (!level.get("settling").asBoolean()
                        && level.get("shards").asInt() > remainingCount()
                        && level.get("available").asInt() == remainingCount()) {
                    count += level.get("chunks").asInt();
                }
            }
        }
        return count;
    }

    private int remainingCount() {
        return cluster.nodeNames().size() - dead.size();
    }

    private static List<String> nodes(JsonNode status, String health) {
        return StreamSupport.stream(status.get("nodes").spliterator(), false)
                .filter(node -> node.get("health").asText().equals(health))
                .map(node -> node.get("id").asText())
                .toList();
    }

    private void readAll(AtomicInteger reads) {
        written.forEach((key, size) -> {
            assertThat(objects.get(key)).as(key).isEqualTo(TestBucketClient.content(key, size));
            reads.incrementAndGet();
        });
    }

    /** Returns the audit's findings, except about the failed nodes and shards without a target. */
    private List<String> differences(String... options) throws Exception {
        List<String> found = audit.differences(options);
        List<String> withoutTarget =
                chunkEvents.placements(StorageClass.STANDARD.name()).stream()
                        .filter(placed -> placed.scheme().totalShards() > remainingCount())
                        .map(placed -> "incomplete " + placed.chunk())
                        .toList();
        return found.stream()
                .filter(line -> !withoutTarget.contains(line))
                .filter(line -> dead.stream().noneMatch(node -> line.endsWith(" on " + node)))
                .toList();
    }

    @Override
    public void close() {
        objects.close();
    }
}
