package io.cyxcloud.repair.core.pace;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeLocation;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Simulates nodes whose noisy read latency rises with the budget fraction that background work uses.
 */
class ForegroundPaceTest {
    private static final int NODES = 14;
    private static final long QUIET_US = 4_000;
    private static final int MINUTE_S = 60;

    private final long seed = Long.getLong("seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final ForegroundPace foreground = new ForegroundPace(PaceLimits.DEFAULT);
    private long nowMs = 1_700_000_000_000L;

    /**
 * Mean read latency and mean throttle fraction over a period.
 */
    private record Seen(double us, double share) {}

    /**
 * Simulates a period of heartbeats.
 * @param reads reads per node and second
 * @param rise relative latency increase at the full budget; 1 doubles the latency
 */
    private Seen pass(int seconds, int reads, double rise) {
        return pass(seconds, reads, rise, 1);
    }

    private Seen pass(int seconds, int reads, double rise, double factorOfFirst) {
        double us = 0;
        double share = 0;
        for (int second = 0; second < seconds; second++) {
            nowMs += 1_000;
            for (int node = 0; node < NODES; node++) {
                Pace pace = foreground.pace();
                double noise = Math.exp(random.nextGaussian() * 0.3 - 0.045);
                double took =
                        QUIET_US * (1 + rise * pace.ofCluster()) * (node == 0 ? factorOfFirst : 1);
                us += took;
                foreground.heard(beat(node, reads, (long) (took * noise)), nowMs);
            }
            share += foreground.pace().ofCluster();
        }
        return new Seen(us / seconds / NODES, share / seconds);
    }

    private Heartbeat beat(int node, long reads, long p99Us) {
        return new Heartbeat(
                new NodeId("n" + node),
                new NodeLocation("dc", "r"),
                new NodeEndpoint("localhost", 1),
                1,
                0,
                0,
                1,
                1,
                "",
                "test",
                nowMs,
                "",
                0,
                0,
                0,
                0,
                0,
                reads,
                p99Us,
                0,
                -1);
    }

    @Test
    void workThatHurtsReadsGivesWayUntilTheyRiseByLessThanAFifth() {
        pass(2 * MINUTE_S, 100, 0);
        pass(MINUTE_S, 100, 1);
        Seen seen = pass(5 * MINUTE_S, 100, 1);
        assertThat(seen.us() / QUIET_US).as("-Dseed=" + seed).isLessThan(1.3);
        assertThat(seen.share()).as("-Dseed=" + seed).isBetween(0.125, 0.35);
    }

    @Test
    void workThatHurtsNobodyUsesItsBudget() {
        pass(2 * MINUTE_S, 100, 0);
        Seen seen = pass(15 * MINUTE_S, 100, 0.02);
        assertThat(seen.share()).as("-Dseed=" + seed).isGreaterThan(0.9);
    }

    @Test
    void withoutReadsThereIsNobodyToHeed() {
        pass(2 * MINUTE_S, 100, 0);
        assertThat(pass(MINUTE_S, 100, 20).share()).isLessThan(0.6);
        pass(10, 0, 20);
        assertThat(foreground.pace()).isEqualTo(Pace.FULL);
    }

    @Test
    void someOfTheBudgetIsUsedHoweverLongReadsTake() {
        pass(2 * MINUTE_S, 100, 0);
        pass(2 * MINUTE_S, 100, 1_000);
        assertThat(foreground.pace().ofCluster()).isEqualTo(PaceLimits.DEFAULT.floor());
    }

    @Test
    void aLoadThatStaysIsTheNewMeasureAfterTenMinutes() {
        pass(2 * MINUTE_S, 100, 0);
        for (int minute = 0; minute < 12; minute++) {
            for (int second = 0; second < MINUTE_S; second++) {
                nowMs += 1_000;
                for (int node = 0; node < NODES; node++) {
                    foreground.heard(beat(node, 100, 3 * QUIET_US), nowMs);
                }
            }
            if (minute == 5) {
                assertThat(foreground.pace().ofCluster()).isEqualTo(PaceLimits.DEFAULT.floor());
            }
        }
        assertThat(foreground.pace().ofCluster()).isEqualTo(1);
    }

    @Test
    void aNodeThatSuffersAloneIsSparedAlone() {
        pass(2 * MINUTE_S, 100, 0);
        pass(MINUTE_S, 100, 0, 2.9);
        Pace pace = foreground.pace();
        assertThat(pace.of(new NodeId("n0"))).isLessThan(0.2);
        assertThat(pace.of(new NodeId("n5"))).as("-Dseed=" + seed).isGreaterThan(0.5);
    }
}
