package io.cyxcloud.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.SimulatedCluster.Fault;
import io.cyxcloud.ingest.shards.WatchedTransport;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatchedTransportTest {
    private static final ShardId SHARD =
            new ShardId(new ChunkId(new StreamId(new UUID(1, 1)), 0), 0);

    private final SimulatedCluster cluster = new SimulatedCluster(3, new Random(1));
    private final List<NodeId> told = new CopyOnWriteArrayList<>();
    private volatile boolean needed = true;
    private volatile long toldNanos;
    private final WatchedTransport transport =
            new WatchedTransport(
                    cluster,
                    node -> {
                        told.add(node);
                        toldNanos = System.nanoTime();
                        return needed;
                    },
                    Duration.ofMillis(20),
                    Duration.ofMillis(200));

    @AfterEach
    void close() {
        transport.close();
        cluster.close();
    }

    private void ask(int node) {
        var _ = transport.stat(cluster.nodes.get(node), SHARD);
    }

    private NodeId id(int node) {
        return cluster.nodes.get(node).id();
    }

    @Test
    void aNodeThatDoesNotAnswerIsToldOfUntilItDoes() {
        cluster.faults.put(id(1), Fault.DOWN);
        ask(0);
        ask(1);
        await().atMost(Duration.ofSeconds(5)).until(() -> told.size() > 3);
        assertThat(told).containsOnly(id(1));
        cluster.faults.clear();
        await().atMost(Duration.ofSeconds(5)).until(this::isQuiet);
    }

    @Test
    void oneThatTakesRequestsAndSaysNothingAsWell() {
        cluster.faults.put(id(2), Fault.HANGS);
        ask(0);
        ask(2);
        await().atMost(Duration.ofSeconds(5)).until(() -> told.size() > 3);
        assertThat(told).containsOnly(id(2));
        cluster.letGo();
        await().atMost(Duration.ofSeconds(5)).until(this::isQuiet);
    }

    @Test
    void oneThatNobodyNeedsIsForgotten() {
        needed = false;
        cluster.faults.put(id(1), Fault.DOWN);
        ask(1);
        await().atMost(Duration.ofSeconds(5)).until(() -> told.size() == 1);
        await().atMost(Duration.ofSeconds(5)).until(this::isQuiet);
        assertThat(told).hasSize(1);
    }

    /**
 * Returns whether no node was reported for fifteen periods.
 */
    private boolean isQuiet() {
        return System.nanoTime() - toldNanos > Duration.ofMillis(300).toNanos();
    }
}
