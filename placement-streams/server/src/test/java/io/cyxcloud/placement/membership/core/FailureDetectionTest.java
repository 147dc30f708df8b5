package io.cyxcloud.placement.membership.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.DiskDegraded;
import io.cyxcloud.events.disk.DiskEvent.DiskFailed;
import io.cyxcloud.events.disk.DiskEvent.DiskReturned;
import io.cyxcloud.events.disk.DiskEvent.DiskSuspected;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.disk.MembershipCommand.ReportUnreachable;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how quickly disk problems are detected, and that harmless conditions are ignored. */
class FailureDetectionTest {
    private static final int DISKS = 14;
    private static final long USUAL_US = 8_000;
    private static final long TICK_MS = 250;

    private final Map<Integer, Long> writeUs = new HashMap<>();
    private final Map<Integer, String> selfReportedReasons = new HashMap<>();
    private final Map<Integer, Long> startedMs = new HashMap<>();
    private final Set<Integer> silent = new HashSet<>();
    private final Map<String, Set<Integer>> unreachableByReporter = new HashMap<>();
    private MembershipDecider membership =
            new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.DEFAULT, 1);
    private IntFunction<DiskLocation> location = number -> new DiskLocation("dc" + number % 4, "r");
    private long heartbeatIntervalMs = 1_000;
    private long nowMs = 1_000_000;

    private static DiskId id(int number) {
        return new DiskId("n%02d".formatted(number));
    }

    private Heartbeat heartbeat(int number) {
        return new Heartbeat(
                id(number),
                location.apply(number),
                new DiskEndpoint("localhost", 9000 + number),
                1L << 40,
                0,
                0,
                startedMs.getOrDefault(number, 5L),
                1,
                selfReportedReasons.getOrDefault(number, ""),
                "test",
                0,
                "",
                0,
                writeUs.getOrDefault(number, USUAL_US),
                0,
                0,
                0,
                0,
                0,
                0,
                -1,
                0,
                0);
    }

    private List<DiskEvent> run(long durationMs) {
        List<DiskEvent> events = new ArrayList<>();
        for (long endMs = nowMs + durationMs; nowMs < endMs; nowMs += TICK_MS) {
            if (nowMs % 1_000 == 0) {
                unreachableByReporter.forEach((reporter, disks) ->
                        disks.forEach(disk ->
                                membership.onReport(
                                        new ReportUnreachable(id(disk), reporter, nowMs), nowMs)));
            }
            IntStream.range(0, DISKS)
                    .filter(i ->
                            !silent.contains(i) && (nowMs + i * TICK_MS) % heartbeatIntervalMs == 0)
                    .forEach(i -> events.addAll(membership.onHeartbeat(heartbeat(i), nowMs)));
            events.addAll(membership.tick(nowMs));
        }
        return events;
    }

    /** Runs until the first event of the given type and returns the elapsed time. */
    private long msUntil(Class<? extends DiskEvent> type) {
        long beginMs = nowMs;
        while (run(TICK_MS).stream().noneMatch(type::isInstance)) {
            assertThat(nowMs - beginMs).as("until %s", type).isLessThan(60_000);
        }
        return nowMs - beginMs;
    }

    @Test
    void detectsSelfReportedProblemOnNextHeartbeat() {
        var _ = run(3_000);
        selfReportedReasons.put(3, "disk full: 0 bytes left");
        assertThat(msUntil(DiskDegraded.class)).isLessThanOrEqualTo(1_000);
    }

    @Test
    void detectsSlowDiskWithinFiveSecondsAndRestoresItWhenFast() {
        var _ = run(3_000);
        writeUs.put(3, 900_000L);
        assertThat(msUntil(DiskDegraded.class)).isBetween(2_000L, 5_000L);
        assertThat(membership.map().healthyCount()).isEqualTo(DISKS - 1);
        assertThat(run(10_000)).isEmpty();
        writeUs.put(3, USUAL_US);
        assertThat(msUntil(DiskReturned.class)).isLessThanOrEqualTo(5_000);
    }

    @Test
    void keepsASlowDiskThatWritesNeedToSurviveAnotherLoss() {
        var _ = run(3_000);
        writeUs.put(3, 900_000L);
        for (int healthyCount : new int[] {12, 11}) {
            IntStream.range(healthyCount, DISKS)
                    .forEach(i -> selfReportedReasons.put(i, "disk failed"));
            var _ = run(3_000);
            assertThat(run(20_000)).isEmpty();
            assertThat(membership.map().healthyCount()).isEqualTo(healthyCount);
        }
    }

    @Test
    void theDisksOfOneHostFailTogether() {
        location = number -> new DiskLocation("dc", "r", "m" + number % 2, "");
        var _ = run(3_000);
        IntStream.range(0, DISKS).filter(i -> i % 2 == 0).forEach(silent::add);
        assertThat(run(20_000))
                .filteredOn(DiskEvent.DiskFailed.class::isInstance)
                .hasSameSizeAs(silent);
    }

    @Test
    void retriesIdleSlowDisk() {
        var _ = run(3_000);
        writeUs.put(3, 900_000L);
        assertThat(msUntil(DiskDegraded.class)).isLessThan(10_000);
        writeUs.put(3, 0L);
        assertThat(run(50_000)).isEmpty();
        assertThat(msUntil(DiskReturned.class)).isLessThan(15_000);
    }

    @Test
    void ignoresLatencySpikeAndClusterWideLoad() {
        var _ = run(3_000);
        writeUs.put(3, 900_000L);
        assertThat(run(2_000)).isEmpty();
        writeUs.put(3, USUAL_US);
        assertThat(run(5_000)).isEmpty();
        IntStream.range(0, DISKS).forEach(i -> writeUs.put(i, 700_000L + i * 100_000L));
        assertThat(run(20_000)).isEmpty();
    }

    @Test
    void marksAtMostOneInEightDisksSlow() {
        var _ = run(3_000);
        IntStream.range(0, 5).forEach(i -> writeUs.put(i, 900_000L));
        assertThat(run(20_000)).hasSizeLessThanOrEqualTo(1);
    }

    @Test
    void detectsUnreachableDiskWithinFourSeconds() {
        var _ = run(3_000);
        unreachableByReporter.put("gateway 1", Set.of(3));
        assertThat(msUntil(DiskDegraded.class)).isBetween(2_000L, 4_000L);
        unreachableByReporter.clear();
        assertThat(msUntil(DiskReturned.class)).isLessThanOrEqualTo(6_000);
        unreachableByReporter.put("gateway 1", Set.of(3));
        unreachableByReporter.put("repair 2", Set.of(3));
        assertThat(msUntil(DiskDegraded.class)).as("two reporters").isLessThanOrEqualTo(2_000);
    }

    @Test
    void discardsReportsFromBeforeDiskRestart() {
        var _ = run(3_000);
        silent.add(3);
        unreachableByReporter.put("gateway 1", Set.of(3));
        unreachableByReporter.put("repair 2", Set.of(3));
        assertThat(run(3_000)).isEmpty();
        silent.clear();
        unreachableByReporter.clear();
        startedMs.put(3, nowMs);
        assertThat(run(10_000)).isEmpty();
    }

    @Test
    void ignoresIsolatedReporter() {
        var _ = run(3_000);
        unreachableByReporter.put("gateway 1", Set.of(0, 1, 2, 3, 4, 5));
        assertThat(run(20_000)).isEmpty();
        unreachableByReporter.put("gateway 2", Set.of(5));
        assertThat(run(20_000))
                .singleElement()
                .isInstanceOfSatisfying(
                        DiskDegraded.class,
                        degraded -> {
                            assertThat(degraded.disk()).isEqualTo(id(5));
                            assertThat(degraded.reason()).contains("gateway 2");
                        });
    }

    @Test
    void failsSilentDiskInTenSecondsOrThreeWithFastProfile() {
        var _ = run(3_000);
        silent.add(3);
        assertThat(msUntil(DiskFailed.class)).isLessThan(10_000);

        membership = new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.FAST, 1);
        heartbeatIntervalMs = 250;
        silent.clear();
        var _ = run(3_000);
        silent.add(3);
        assertThat(msUntil(DiskFailed.class)).isLessThan(3_000);
        assertThat(run(500)).isEmpty();
        silent.clear();
        assertThat(run(3_000)).singleElement().isInstanceOf(DiskReturned.class);
        silent.add(4);
        assertThat(run(1_000)).as("a pause of a second").isEmpty();
        silent.clear();
        assertThat(run(3_000)).doesNotHaveAnyElementsOfTypes(DiskSuspected.class);
        silent.addAll(Set.of(0, 1, 2, 3, 4));
        assertThat(run(20_000)).as("many at once").doesNotHaveAnyElementsOfTypes(DiskFailed.class);
    }
}
