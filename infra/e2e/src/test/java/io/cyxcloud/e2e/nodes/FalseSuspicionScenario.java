package io.cyxcloud.e2e.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.ProcessFaults;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.node.NodeEvent.NodeFailed;
import io.cyxcloud.events.node.NodeEvent.NodeSuspected;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** Checks that harmless process pauses do not cause any node to be suspected. */
final class FalseSuspicionScenario {
    private static final int NODE_SECONDS = 3;
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(60);

    private final TestCluster cluster;
    private final ProcessFaults faults;
    private final CountDownLatch never = new CountDownLatch(1);

    FalseSuspicionScenario(TestCluster cluster, ProcessFaults faults) {
        this.cluster = cluster;
        this.faults = faults;
    }

    /** Pauses a node for three seconds. */
    void pauseNode(String node) throws Exception {
        assertNoSuspicion(node, NODE_SECONDS);
    }

    /** Pauses the broker, so that heartbeats are delayed or lost. */
    void pauseBroker(int seconds) throws Exception {
        assertNoSuspicion("broker", seconds);
    }

    private void assertNoSuspicion(String role, int seconds) throws Exception {
        int before = events().size();
        faults.pause(role);
        var _ = never.await(seconds, TimeUnit.SECONDS);
        faults.resume(role);
        long wokenMs = System.currentTimeMillis();
        Awaitility.await("heartbeats after the pause of " + role)
                .atMost(HEARTBEAT_TIMEOUT)
                .until(() -> allSentHeartbeats(wokenMs));
        assertThat(events().stream().skip(before))
                .as("alarms for a pause of %d s of %s", seconds, role)
                .noneMatch(event -> event instanceof NodeSuspected || event instanceof NodeFailed);
    }

    /** Returns whether every node has sent a heartbeat a few seconds after the given time. */
    private boolean allSentHeartbeats(long sinceMs) {
        List<String> observed = new ArrayList<>();
        EventTail<Heartbeat> tail =
                new EventTail<>(log(), Topics.HEARTBEATS, EventTail.From.BEGINNING);
        try {
            tail.drain((_, atMs, heartbeat) -> {
                if (atMs > sinceMs + 1_000L * NODE_SECONDS) {
                    observed.add(heartbeat.node().value());
                }
            });
        } finally {
            tail.closeIdle();
        }
        return observed.containsAll(cluster.nodeNames());
    }

    private List<NodeEvent> events() {
        List<NodeEvent> events = new ArrayList<>();
        EventTail<NodeEvent> tail =
                new EventTail<>(log(), Topics.NODE_EVENTS, EventTail.From.BEGINNING);
        try {
            tail.drain((_, _, event) -> events.add(event));
        } finally {
            tail.closeIdle();
        }
        return events;
    }

    private KafkaAccess log() {
        return cluster.kafka();
    }
}
