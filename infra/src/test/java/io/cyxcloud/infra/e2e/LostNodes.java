package io.cyxcloud.infra.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.value.StorageClass;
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
 * Fails nodes permanently. All objects must stay readable by a client that does not retry, the log must report the missing shards, and repair must restore full redundancy. When {@code cyxcloud status} reports that, a deep audit must agree.
 */
final class LostNodes implements AutoCloseable {
    static final int GRACE_MS = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(LostNodes.class);
    private static final Duration WHOLE_MAX = Duration.ofMinutes(5);

    /**
 * Nodes that fail together in each step, for totals of one, two and four.
 */
    private static final int[] DEATHS = {1, 1, 2};

    private final TestCluster cluster;
    private final AuditCommand audit;
    private final StatusScreen status;
    private final ChunkWords words;
    private final Objects objects;
    private final Map<String, Integer> written;
    private final List<String> dead = new ArrayList<>();

    /**
 * Creates the scenario.
 * @param written the sizes of the bucket's objects, by key
 */
    LostNodes(TestCluster cluster, Path data, String bucket, Map<String, Integer> written) {
        this.cluster = cluster;
        this.audit = new AuditCommand(data);
        this.status = new StatusScreen(data);
        this.words = new ChunkWords(cluster);
        this.objects = new Objects(cluster, bucket);
        this.written = Map.copyOf(written);
    }

    /**
 * Fails nodes as long as enough remain to place all shards of a chunk.
 */
    void dieForGood(StorageClass stored, Random random) throws Exception {
        List<String> nodes = new ArrayList<>(cluster.nodeNames());
        Collections.shuffle(nodes, random);
        for (int count : DEATHS) {
            int left = nodes.size() - dead.size() - count;
            if (left < stored.scheme().totalShards()) {
                break;
            }
            die(nodes.subList(dead.size(), dead.size() + count), stored);
        }
        assertThat(dead).as("more nodes than a chunk has shards").isNotEmpty();
    }

    private void die(List<String> victims, StorageClass stored) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicInteger reads = new AtomicInteger();
        CompletableFuture<?> reader =
                CompletableFuture.runAsync(
                        () -> {
                            while (!isOver.get()) {
                                readAll(reads);
                            }
                        },
                        Thread::startVirtualThread);
        try {
            for (String victim : victims) {
                cluster.stopNode(victim);
            }
            dead.addAll(victims);
            long diedNs = System.nanoTime();
            words.awaitAny(
                    words.placed(stored.name()),
                    "degraded chunks after losing " + victims,
                    ChunkDegraded.class::isInstance);
            awaitWhole(victims);
            assertThat(differences()).as("status reports full redundancy").isEmpty();
            LOG.info(
                    "{} failed: {} reads, fully redundant again after {} s",
                    victims,
                    reads,
                    Duration.ofNanos(System.nanoTime() - diedNs).toSeconds());
        } finally {
            isOver.set(true);
        }
        reader.join();
        readAll(reads);
        assertThat(differences("--deep")).isEmpty();
    }

    private void awaitWhole(List<String> victims) throws Exception {
        try {
            Awaitility.await("full redundancy without " + victims)
                    .atMost(WHOLE_MAX)
                    .until(this::isWhole);
        } catch (ConditionTimeoutException e) {
            JsonNode counted = status.look().get("redundancy");
            throw new AssertionError(
                    "%s %s%n%s".formatted(e.getMessage(), counted, words.whyNotWhole()), e);
        }
    }

    /**
 * Returns whether status reports full redundancy, and asserts that the rest of the report is accurate.
 */
    private boolean isWhole() throws Exception {
        JsonNode told = status.look();
        assertThat(told.get("state").asText()).as(told.toString()).isNotEqualTo("healthy");
        assertThat(nodes(told, "healthy")).as("healthy nodes").doesNotContainAnyElementsOf(dead);
        assertThat(dead).as("failed nodes").containsAll(nodes(told, "failed"));
        JsonNode redundancy = told.get("redundancy");
        assertThat(redundancy.get("lost").asInt()).as(told.toString()).isZero();
        return nodes(told, "failed").size() == dead.size()
                && redundancy.get("fullyRedundant").asInt() == redundancy.get("chunks").asInt();
    }

    private static List<String> nodes(JsonNode status, String health) {
        return StreamSupport.stream(status.get("nodes").spliterator(), false)
                .filter(node -> node.get("health").asText().equals(health))
                .map(node -> node.get("id").asText())
                .toList();
    }

    private void readAll(AtomicInteger reads) {
        written.forEach((key, size) -> {
            assertThat(objects.get(key)).as(key).isEqualTo(Objects.content(key, size));
            reads.incrementAndGet();
        });
    }

    /**
 * Returns the audit's findings, except those about the failed nodes.
 */
    private List<String> differences(String... options) throws Exception {
        return audit.differences(options).stream()
                .filter(line -> dead.stream().noneMatch(node -> line.endsWith(" on " + node)))
                .toList();
    }

    @Override
    public void close() {
        objects.close();
    }
}
