package io.cyxcloud.placement.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.node.MembershipCommand.NoteUnreached;
import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.node.NodeEvent.NodeDegraded;
import io.cyxcloud.events.node.NodeEvent.NodeFailed;
import io.cyxcloud.events.node.NodeEvent.NodeReturned;
import io.cyxcloud.events.node.NodeEvent.NodeSuspected;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests how quickly node problems are detected, and that harmless conditions are ignored.
 */
class DetectionTest {
    private static final int NODES = 14;
    private static final long USUAL_US = 8_000;
    private static final long TICK_MS = 250;

    private final Map<Integer, Long> writeUs = new HashMap<>();
    private final Map<Integer, String> says = new HashMap<>();
    private final Map<Integer, Long> startedMs = new HashMap<>();
    private final Set<Integer> silent = new HashSet<>();
    private final Map<String, Set<Integer>> misses = new HashMap<>();
    private Membership membership = new Membership(ClusterMap.EMPTY, MembershipLimits.DEFAULT, 1);
    private long beatMs = 1_000;
    private long nowMs = 1_000_000;

    private static NodeId id(int number) {
        return new NodeId("n%02d".formatted(number));
    }

    private Heartbeat beat(int number) {
        return new Heartbeat(
                id(number),
                new NodeLocation("dc" + number % 4, "r"),
                new NodeEndpoint("localhost", 9000 + number),
                1L << 40,
                0,
                0,
                startedMs.getOrDefault(number, 5L),
                1,
                says.getOrDefault(number, ""),
                "test",
                0,
                "",
                0,
                writeUs.getOrDefault(number, USUAL_US),
                0,
                0);
    }

    private List<NodeEvent> run(long durationMs) {
        List<NodeEvent> events = new ArrayList<>();
        for (long endMs = nowMs + durationMs; nowMs < endMs; nowMs += TICK_MS) {
            if (nowMs % 1_000 == 0) {
                misses.forEach((reporter, nodes) ->
                        nodes.forEach(node ->
                                membership.noted(
                                        new NoteUnreached(id(node), reporter, nowMs), nowMs)));
            }
            IntStream.range(0, NODES)
                    .filter(i -> !silent.contains(i) && (nowMs + i * TICK_MS) % beatMs == 0)
                    .forEach(i -> events.addAll(membership.heard(beat(i), nowMs)));
            events.addAll(membership.tick(nowMs));
        }
        return events;
    }

    /**
 * Runs until the first event of the given type and returns the elapsed time.
 */
    private long msUntil(Class<? extends NodeEvent> type) {
        long beginMs = nowMs;
        while (run(TICK_MS).stream().noneMatch(type::isInstance)) {
            assertThat(nowMs - beginMs).as("until %s", type).isLessThan(60_000);
        }
        return nowMs - beginMs;
    }

    @Test
    void whatANodeSaysOfItselfIsKnownWithItsNextHeartbeat() {
        var _ = run(3_000);
        says.put(3, "disk full: 0 bytes left");
        assertThat(msUntil(NodeDegraded.class)).isLessThanOrEqualTo(1_000);
    }

    @Test
    void aNodeThatSlowsDownIsKnownInFiveSecondsAndForgivenWhenItIsFast() {
        var _ = run(3_000);
        writeUs.put(3, 900_000L);
        assertThat(msUntil(NodeDegraded.class)).isBetween(2_000L, 5_000L);
        assertThat(membership.map().healthyCount()).isEqualTo(NODES - 1);
        assertThat(run(10_000)).isEmpty();
        writeUs.put(3, USUAL_US);
        assertThat(msUntil(NodeReturned.class)).isLessThanOrEqualTo(5_000);
    }

    @Test
    void aSlowNodeThatGetsNothingToDoIsTriedAgain() {
        var _ = run(3_000);
        writeUs.put(3, 900_000L);
        assertThat(msUntil(NodeDegraded.class)).isLessThan(10_000);
        writeUs.put(3, 0L);
        assertThat(run(50_000)).isEmpty();
        assertThat(msUntil(NodeReturned.class)).isLessThan(15_000);
    }

    @Test
    void oneSlowMomentOrALoadOnAllIsNoFault() {
        var _ = run(3_000);
        writeUs.put(3, 900_000L);
        assertThat(run(2_000)).isEmpty();
        writeUs.put(3, USUAL_US);
        assertThat(run(5_000)).isEmpty();
        IntStream.range(0, NODES).forEach(i -> writeUs.put(i, 700_000L + i * 100_000L));
        assertThat(run(20_000)).isEmpty();
    }

    @Test
    void noMoreThanOneInEightIsLeftOutForSlowness() {
        var _ = run(3_000);
        IntStream.range(0, 5).forEach(i -> writeUs.put(i, 900_000L));
        assertThat(run(20_000)).hasSizeLessThanOrEqualTo(1);
    }

    @Test
    void aNodeThatIsHeardAndNotReachedIsKnownInFourSeconds() {
        var _ = run(3_000);
        misses.put("gateway 1", Set.of(3));
        assertThat(msUntil(NodeDegraded.class)).isBetween(2_000L, 4_000L);
        misses.clear();
        assertThat(msUntil(NodeReturned.class)).isLessThanOrEqualTo(6_000);
        misses.put("gateway 1", Set.of(3));
        misses.put("repair 2", Set.of(3));
        assertThat(msUntil(NodeDegraded.class)).as("two reporters").isLessThanOrEqualTo(2_000);
    }

    @Test
    void whoMissedANodeBeforeItsRestartSaysNothingOfItNow() {
        var _ = run(3_000);
        silent.add(3);
        misses.put("gateway 1", Set.of(3));
        misses.put("repair 2", Set.of(3));
        assertThat(run(3_000)).isEmpty();
        silent.clear();
        misses.clear();
        startedMs.put(3, nowMs);
        assertThat(run(10_000)).isEmpty();
    }

    @Test
    void whoReachesFewNodesIsCutOffItself() {
        var _ = run(3_000);
        misses.put("gateway 1", Set.of(0, 1, 2, 3, 4, 5));
        assertThat(run(20_000)).isEmpty();
        misses.put("gateway 2", Set.of(5));
        assertThat(run(20_000))
                .singleElement()
                .isInstanceOfSatisfying(
                        NodeDegraded.class,
                        degraded -> {
                            assertThat(degraded.node()).isEqualTo(id(5));
                            assertThat(degraded.reason()).contains("gateway 2");
                        });
    }

    @Test
    void aSilentNodeIsFailedInTenSecondsAndInThreeWithTheFastProfile() {
        var _ = run(3_000);
        silent.add(3);
        assertThat(msUntil(NodeFailed.class)).isLessThan(10_000);

        membership = new Membership(ClusterMap.EMPTY, MembershipLimits.FAST, 1);
        beatMs = 250;
        silent.clear();
        var _ = run(3_000);
        silent.add(3);
        assertThat(msUntil(NodeFailed.class)).isLessThan(3_000);
        assertThat(run(500)).isEmpty();
        silent.clear();
        assertThat(run(3_000)).singleElement().isInstanceOf(NodeReturned.class);
        silent.add(4);
        assertThat(run(1_000)).as("a pause of a second").isEmpty();
        silent.clear();
        assertThat(run(3_000)).doesNotHaveAnyElementsOfTypes(NodeSuspected.class);
        silent.addAll(Set.of(0, 1, 2, 3, 4));
        assertThat(run(20_000)).as("many at once").doesNotHaveAnyElementsOfTypes(NodeFailed.class);
    }
}
