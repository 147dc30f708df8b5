package io.cyxcloud.repair.core.pace;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.testkit.Seeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Simulates disks whose noisy read latency rises with the budget fraction that background work
 * uses.
 */
class LatencyThrottlerTest {
    private static final int DISKS = 14;
    private static final long BASELINE_US = 4_000;
    private static final int MINUTE_S = 60;

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    private final LatencyThrottler foreground = new LatencyThrottler(ThrottleLimits.DEFAULT);
    private boolean writesOnly;
    private long nowMs = 1_700_000_000_000L;

    /** Mean read latency and mean throttle fraction over a period. */
    private record Measurement(double us, double fraction) {}

    /**
     * Simulates a period of heartbeats.
     *
     * @param reads reads per disk and second
     * @param rise relative latency increase at the full budget; 1 doubles the latency
     */
    private Measurement simulate(int seconds, int reads, double rise) {
        return simulate(seconds, reads, rise, 1);
    }

    private Measurement simulate(int seconds, int reads, double rise, double factorOfFirst) {
        double us = 0;
        double fraction = 0;
        for (int second = 0; second < seconds; second++) {
            nowMs += 1_000;
            for (int disk = 0; disk < DISKS; disk++) {
                BackgroundThrottle throttle = foreground.throttle();
                double noise = Math.exp(random.nextGaussian() * 0.3 - 0.045);
                double latencyUs =
                        BASELINE_US
                                * (1 + rise * throttle.ofCluster())
                                * (disk == 0 ? factorOfFirst : 1);
                us += latencyUs;
                foreground.onHeartbeat(heartbeat(disk, reads, (long) (latencyUs * noise)), nowMs);
            }
            fraction += foreground.throttle().ofCluster();
        }
        return new Measurement(us / seconds / DISKS, fraction / seconds);
    }

    private Heartbeat heartbeat(int disk, long reads, long p99Us) {
        return new Heartbeat(
                new DiskId("n" + disk),
                new DiskLocation("dc", "r"),
                new DiskEndpoint("localhost", 1),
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
                writesOnly ? 0 : reads,
                p99Us,
                0,
                -1,
                writesOnly ? reads : 0,
                p99Us);
    }

    @Test
    void yieldsToWritesUntilTheyEnd() {
        writesOnly = true;
        throttleToTheFloor();
        simulate(20, 0, 0);
        assertThat(foreground.throttle()).isEqualTo(BackgroundThrottle.FULL);
    }

    @Test
    void throttlesWorkUntilReadLatencyIsNearBaseline() {
        simulate(2 * MINUTE_S, 100, 0);
        simulate(MINUTE_S, 100, 1);
        Measurement measured = simulate(5 * MINUTE_S, 100, 1);
        assertThat(measured.us() / BASELINE_US).as("-Dseed=" + seed).isLessThan(1.3);
        assertThat(measured.fraction()).as("-Dseed=" + seed).isBetween(0.125, 0.35);
    }

    @Test
    void harmlessWorkUsesItsFullBudget() {
        simulate(2 * MINUTE_S, 100, 0);
        Measurement measured = simulate(15 * MINUTE_S, 100, 0.02);
        assertThat(measured.fraction()).as("-Dseed=" + seed).isGreaterThan(0.9);
    }

    @Test
    void doesNotThrottleWithoutReads() {
        simulate(2 * MINUTE_S, 100, 0);
        assertThat(simulate(MINUTE_S, 100, 20).fraction()).isLessThan(0.6);
        simulate(10, 0, 20);
        assertThat(foreground.throttle()).isEqualTo(BackgroundThrottle.FULL);
    }

    @Test
    void neverThrottlesBelowTheFloor() {
        throttleToTheFloor();
    }

    private void throttleToTheFloor() {
        simulate(2 * MINUTE_S, 100, 0);
        simulate(2 * MINUTE_S, 100, 1_000);
        assertThat(foreground.throttle().ofCluster()).isEqualTo(ThrottleLimits.DEFAULT.floor());
    }

    @Test
    void lastingLoadBecomesBaselineAfterTenMinutes() {
        simulate(2 * MINUTE_S, 100, 0);
        for (int minute = 0; minute < 12; minute++) {
            for (int second = 0; second < MINUTE_S; second++) {
                nowMs += 1_000;
                for (int disk = 0; disk < DISKS; disk++) {
                    foreground.onHeartbeat(heartbeat(disk, 100, 3 * BASELINE_US), nowMs);
                }
            }
            if (minute == 5) {
                assertThat(foreground.throttle().ofCluster())
                        .isEqualTo(ThrottleLimits.DEFAULT.floor());
            }
        }
        assertThat(foreground.throttle().ofCluster()).isEqualTo(1);
    }

    @Test
    void throttlesOnlyTheSlowDisk() {
        simulate(2 * MINUTE_S, 100, 0);
        simulate(MINUTE_S, 100, 0, 2.9);
        BackgroundThrottle throttle = foreground.throttle();
        assertThat(throttle.of(new DiskId("n0"))).isLessThan(0.2);
        assertThat(throttle.of(new DiskId("n5"))).as("-Dseed=" + seed).isGreaterThan(0.5);
    }

    @Test
    void yieldsToInlineWritesThatNoDiskSees() {
        assertThat(report(100, BASELINE_US)).isEqualTo(1);
        assertThat(report(100, 3 * BASELINE_US)).isEqualTo(ThrottleLimits.DEFAULT.floor());
        assertThat(report(0, 0)).isEqualTo(1);
    }

    /** Returns the fraction after two minutes of a gateway's reports, with idle disks. */
    private double report(long writeCount, long p99Us) {
        for (int i = 0; i < MINUTE_S; i++) {
            simulate(2, 0, 0);
            foreground.onReport(
                    new RoleReport("m1", List.of(), writeCount, p99Us, null, List.of()), nowMs);
        }
        return foreground.throttle().ofCluster();
    }
}
