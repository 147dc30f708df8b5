package io.cyxcloud.placement.membership.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.node.NodeEvent.NodeDegraded;
import io.cyxcloud.events.node.NodeEvent.NodeFailed;
import io.cyxcloud.events.node.NodeEvent.NodeJoined;
import io.cyxcloud.events.node.NodeEvent.NodeReturned;
import io.cyxcloud.events.node.NodeEvent.NodeSuspected;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MembershipDeciderTest {
    private static final int NODES = 14;

    private MembershipDecider membership =
            new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.DEFAULT, 1);
    private long nowMs = 1_000_000;

    private static NodeId id(int number) {
        return new NodeId("n%02d".formatted(number));
    }

    private static Heartbeat heartbeat(int number, String degraded) {
        return heartbeat(number, degraded, 9000 + number, 5);
    }

    private static Heartbeat heartbeat(int number, String degraded, int port, long startedMs) {
        return new Heartbeat(
                id(number),
                new NodeLocation("dc" + number % 4, "r" + number % 2),
                new NodeEndpoint("localhost", port),
                1L << 40,
                0,
                0,
                startedMs,
                1,
                degraded,
                "test",
                0,
                "",
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                -1);
    }

    /** Ticks every 250 ms. Live nodes send a heartbeat once per second. */
    private List<NodeEvent> run(long durationMs, Predicate<Integer> isAlive) {
        List<NodeEvent> events = new ArrayList<>();
        for (long endMs = nowMs + durationMs; nowMs < endMs; nowMs += 250) {
            IntStream.range(0, NODES)
                    .filter(i -> nowMs % 1_000 == i % 4 * 250L)
                    .filter(isAlive::test)
                    .forEach(i -> events.addAll(membership.onHeartbeat(heartbeat(i, ""), nowMs)));
            events.addAll(membership.tick(nowMs));
        }
        return events;
    }

    private static Set<NodeId> nodes(List<NodeEvent> events, Class<? extends NodeEvent> type) {
        return events.stream()
                .filter(type::isInstance)
                .map(NodeEvent::node)
                .collect(Collectors.toSet());
    }

    @Test
    void nodesJoinOnceAndEachEventAdvancesEpoch() {
        List<NodeEvent> events = run(5_000, _ -> true);
        assertThat(events).hasSize(NODES).allMatch(NodeJoined.class::isInstance);
        assertThat(membership.map().epoch()).isEqualTo(NODES);
        assertThat(membership.map().healthyCount()).isEqualTo(NODES);
    }

    @Test
    void shortLivedDuplicateDoesNotHideOriginalProcess() {
        var _ = run(3_000, _ -> true);
        assertThat(membership.onHeartbeat(heartbeat(3, "", 7, 6), nowMs))
                .singleElement()
                .isInstanceOf(NodeJoined.class);
        var _ = run(20_000, _ -> true);
        assertThat(membership.map().node(id(3)).orElseThrow().health())
                .isEqualTo(NodeHealth.HEALTHY);
        assertThat(membership.map().node(id(3)).orElseThrow().endpoint().port()).isEqualTo(9003);
        assertThat(membership.onHeartbeat(heartbeat(3, "", 7, 4), nowMs)).isEmpty();
    }

    @Test
    void toleratesThreeSecondPause() {
        var _ = run(3_000, _ -> true);
        assertThat(run(3_000, i -> i != 3)).isEmpty();
        assertThat(run(3_000, _ -> true)).isEmpty();
    }

    @Test
    void toleratesPauseJustBeforeHeartbeatWithSlowLog() {
        var _ = run(3_000, _ -> true);
        int pauseAndHeartbeatMs = 3_000 + 1_000;
        assertThat(run(pauseAndHeartbeatMs + 500, i -> i != 3)).isEmpty();
        assertThat(run(3_000, _ -> true)).isEmpty();
    }

    @Test
    void aSilentNodeIsSuspectedThenFailedThenReturns() {
        var _ = run(3_000, _ -> true);
        List<NodeEvent> silent = run(10_000, i -> i != 3);
        assertThat(silent).hasSize(2);
        assertThat(silent.get(0)).isInstanceOf(NodeSuspected.class);
        assertThat(silent.get(1))
                .isInstanceOfSatisfying(
                        NodeFailed.class, failed -> assertThat(failed.node()).isEqualTo(id(3)));
        assertThat(membership.map().node(id(3)).orElseThrow().health())
                .isEqualTo(NodeHealth.FAILED);
        assertThat(run(1_000, _ -> true)).singleElement().isInstanceOf(NodeReturned.class);
        assertThat(membership.map().healthyCount()).isEqualTo(NODES);
    }

    @Test
    void fourOfFourteenFailButFiveAtOnceAreOnlySuspected() {
        var _ = run(3_000, _ -> true);
        assertThat(nodes(run(10_000, i -> i >= 4), NodeFailed.class)).hasSize(4);
        var _ = run(3_000, _ -> true);
        List<NodeEvent> five = run(20_000, i -> i >= 5);
        assertThat(nodes(five, NodeSuspected.class)).hasSize(5);
        assertThat(nodes(five, NodeFailed.class)).isEmpty();
        assertThat(membership.deferredFailureCount()).isEqualTo(5);
        assertThat(membership.map().healthyCount()).isEqualTo(9);
        assertThat(nodes(run(2_000, i -> i != 0), NodeReturned.class)).hasSize(4);
        assertThat(nodes(run(1_000, i -> i != 0), NodeFailed.class))
                .as("the last silent node is still within its grace period")
                .isEmpty();
    }

    @Test
    void gradualDatacenterOutageCountsAsMassSilence() {
        var _ = run(3_000, _ -> true);
        List<NodeEvent> events = new ArrayList<>();
        for (int gone = 1; gone <= 5; gone++) {
            int lost = gone;
            events.addAll(run(1_000, i -> i >= lost));
        }
        events.addAll(run(20_000, i -> i >= 5));
        assertThat(nodes(events, NodeSuspected.class)).hasSize(5);
        assertThat(nodes(events, NodeFailed.class)).isEmpty();
    }

    @Test
    void doesNotFailLastNodesToReturnFromMassSilence() {
        var _ = run(3_000, _ -> true);
        assertThat(nodes(run(20_000, i -> i >= 6), NodeFailed.class)).isEmpty();
        List<NodeEvent> returning = new ArrayList<>(run(1_000, i -> i >= 3));
        returning.addAll(run(1_000, i -> i >= 1));
        returning.addAll(run(1_000, _ -> true));
        assertThat(nodes(returning, NodeFailed.class)).isEmpty();
        assertThat(nodes(returning, NodeReturned.class)).hasSize(6);
    }

    @Test
    void failsNodeThatStaysSilentAfterMassSilence() {
        var _ = run(3_000, _ -> true);
        assertThat(nodes(run(20_000, i -> i >= 6), NodeFailed.class)).isEmpty();
        assertThat(nodes(run(3_000, i -> i != 0), NodeFailed.class)).isEmpty();
        assertThat(nodes(run(3_000, i -> i != 0), NodeFailed.class)).containsExactly(id(0));
    }

    @Test
    void treatsSilenceOfAllNodesAsOwnIsolation() {
        var _ = run(3_000, _ -> true);
        assertThat(run(20_000, _ -> false)).as("broker failover of 20 s").isEmpty();
        assertThat(run(10_000, _ -> true)).isEmpty();
    }

    @Test
    void doesNotSuspectNodesAfterOwnPause() {
        var _ = run(3_000, _ -> true);
        nowMs += 30_000;
        assertThat(run(10_000, _ -> true)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1_100, 2_500, 6_000})
    void failsDeadNodeWithinThirtySecondsDespiteRepeatedPauses(long pauseMs) {
        var _ = run(3_000, _ -> true);
        List<NodeEvent> events = new ArrayList<>();
        for (long endMs = nowMs + 30_000; nowMs + pauseMs <= endMs; ) {
            nowMs += pauseMs;
            for (int live = 1; live < NODES; live++) {
                events.addAll(membership.onHeartbeat(heartbeat(live, ""), nowMs));
                events.addAll(membership.tick(nowMs));
            }
        }
        assertThat(nodes(events, NodeSuspected.class)).containsExactly(id(0));
        assertThat(nodes(events, NodeFailed.class)).containsExactly(id(0));
    }

    @Test
    void aDeadNodeFailsAlthoughTheTaskIsRecreatedRepeatedly() {
        var _ = run(3_000, _ -> true);
        ListeningClock listening = new ListeningClock();
        List<NodeEvent> events = new ArrayList<>();
        for (int task = 0; task < 8; task++) {
            membership =
                    new MembershipDecider(membership.map(), MembershipLimits.DEFAULT, 1, listening);
            nowMs += 10_000;
            events.addAll(run(3_000, i -> i != 3));
        }
        assertThat(nodes(events, NodeSuspected.class)).containsExactly(id(3));
        assertThat(nodes(events, NodeFailed.class)).containsExactly(id(3));

        // The node returns while another instance has the task.
        membership = new MembershipDecider(membership.map(), MembershipLimits.DEFAULT, 1);
        var _ = run(3_000, _ -> true);
        membership =
                new MembershipDecider(membership.map(), MembershipLimits.DEFAULT, 1, listening);
        assertThat(run(3_000, _ -> true)).isEmpty();
    }

    @Test
    void restartResetsAllTimeouts() {
        var _ = run(3_000, _ -> true);
        membership = new MembershipDecider(membership.map(), MembershipLimits.DEFAULT, 1);
        nowMs += 60_000;
        List<NodeEvent> events = run(20_000, i -> i != 3);
        assertThat(nodes(events, NodeSuspected.class)).containsExactly(id(3));
        assertThat(nodes(events, NodeFailed.class)).containsExactly(id(3));
    }

    @Test
    void nodeWithDiskErrorsDegradesAndRecovers() {
        var _ = run(1_000, _ -> true);
        assertThat(membership.onHeartbeat(heartbeat(3, "read errors"), nowMs))
                .containsExactly(new NodeDegraded(id(3), "read errors", nowMs, false));
        assertThat(membership.onHeartbeat(heartbeat(3, "read errors"), nowMs)).isEmpty();
        assertThat(membership.onHeartbeat(heartbeat(3, ""), nowMs))
                .containsExactly(new NodeReturned(id(3), nowMs));
    }

    @Test
    void theMapIsTheFoldOfTheEvents() {
        List<NodeEvent> events = new ArrayList<>(run(3_000, _ -> true));
        events.addAll(run(10_000, i -> i % 5 != 0));
        events.addAll(run(3_000, _ -> true));
        ClusterMap folded = ClusterMap.EMPTY;
        for (NodeEvent event : events) {
            folded = NodeFold.apply(folded, event);
        }
        assertThat(folded).isEqualTo(membership.map());
    }
}
