package io.cyxcloud.placement.membership.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.DiskDegraded;
import io.cyxcloud.events.disk.DiskEvent.DiskFailed;
import io.cyxcloud.events.disk.DiskEvent.DiskJoined;
import io.cyxcloud.events.disk.DiskEvent.DiskReturned;
import io.cyxcloud.events.disk.DiskEvent.DiskSuspected;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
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
    private static final int DISKS = 14;

    private MembershipDecider membership =
            new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.DEFAULT, 1);
    private long nowMs = 1_000_000;

    private static DiskId id(int number) {
        return new DiskId("n%02d".formatted(number));
    }

    private static Heartbeat heartbeat(int number, String degraded) {
        return heartbeat(number, degraded, 9000 + number, 5);
    }

    private static Heartbeat heartbeat(int number, String degraded, int port, long startedMs) {
        return new Heartbeat(
                id(number),
                new DiskLocation("dc" + number % 4, "r" + number % 2),
                new DiskEndpoint("localhost", port),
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
                -1,
                0,
                0);
    }

    /** Ticks every 250 ms. Live disks send a heartbeat once per second. */
    private List<DiskEvent> run(long durationMs, Predicate<Integer> isAlive) {
        List<DiskEvent> events = new ArrayList<>();
        for (long endMs = nowMs + durationMs; nowMs < endMs; nowMs += 250) {
            IntStream.range(0, DISKS)
                    .filter(i -> nowMs % 1_000 == i % 4 * 250L)
                    .filter(isAlive::test)
                    .forEach(i -> events.addAll(membership.onHeartbeat(heartbeat(i, ""), nowMs)));
            events.addAll(membership.tick(nowMs));
        }
        return events;
    }

    private static Set<DiskId> disks(List<DiskEvent> events, Class<? extends DiskEvent> type) {
        return events.stream()
                .filter(type::isInstance)
                .map(DiskEvent::disk)
                .collect(Collectors.toSet());
    }

    @Test
    void disksJoinOnceAndEachEventAdvancesEpoch() {
        List<DiskEvent> events = run(5_000, _ -> true);
        assertThat(events).hasSize(DISKS).allMatch(DiskJoined.class::isInstance);
        assertThat(membership.map().epoch()).isEqualTo(DISKS);
        assertThat(membership.map().healthyCount()).isEqualTo(DISKS);
    }

    @Test
    void shortLivedDuplicateDoesNotHideOriginalProcess() {
        var _ = run(3_000, _ -> true);
        assertThat(membership.onHeartbeat(heartbeat(3, "", 7, 6), nowMs))
                .singleElement()
                .isInstanceOf(DiskJoined.class);
        var _ = run(20_000, _ -> true);
        assertThat(membership.map().disk(id(3)).orElseThrow().health())
                .isEqualTo(DiskHealth.HEALTHY);
        assertThat(membership.map().disk(id(3)).orElseThrow().endpoint().port()).isEqualTo(9003);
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
    void aSilentDiskIsSuspectedThenFailedThenReturns() {
        var _ = run(3_000, _ -> true);
        List<DiskEvent> silent = run(10_000, i -> i != 3);
        assertThat(silent).hasSize(2);
        assertThat(silent.get(0)).isInstanceOf(DiskSuspected.class);
        assertThat(silent.get(1))
                .isInstanceOfSatisfying(
                        DiskFailed.class, failed -> assertThat(failed.disk()).isEqualTo(id(3)));
        assertThat(membership.map().disk(id(3)).orElseThrow().health())
                .isEqualTo(DiskHealth.FAILED);
        assertThat(run(1_000, _ -> true)).singleElement().isInstanceOf(DiskReturned.class);
        assertThat(membership.map().healthyCount()).isEqualTo(DISKS);
    }

    @Test
    void fourOfFourteenFailButFiveAtOnceAreOnlySuspected() {
        var _ = run(3_000, _ -> true);
        assertThat(disks(run(10_000, i -> i >= 4), DiskFailed.class)).hasSize(4);
        var _ = run(3_000, _ -> true);
        List<DiskEvent> five = run(20_000, i -> i >= 5);
        assertThat(disks(five, DiskSuspected.class)).hasSize(5);
        assertThat(disks(five, DiskFailed.class)).isEmpty();
        assertThat(membership.deferredFailureCount()).isEqualTo(5);
        assertThat(membership.map().healthyCount()).isEqualTo(9);
        assertThat(disks(run(2_000, i -> i != 0), DiskReturned.class)).hasSize(4);
        assertThat(disks(run(1_000, i -> i != 0), DiskFailed.class))
                .as("the last silent disk is still within its grace period")
                .isEmpty();
    }

    @Test
    void gradualDatacenterOutageCountsAsMassSilence() {
        var _ = run(3_000, _ -> true);
        List<DiskEvent> events = new ArrayList<>();
        for (int gone = 1; gone <= 5; gone++) {
            int lost = gone;
            events.addAll(run(1_000, i -> i >= lost));
        }
        events.addAll(run(20_000, i -> i >= 5));
        assertThat(disks(events, DiskSuspected.class)).hasSize(5);
        assertThat(disks(events, DiskFailed.class)).isEmpty();
    }

    @Test
    void doesNotFailLastDisksToReturnFromMassSilence() {
        var _ = run(3_000, _ -> true);
        assertThat(disks(run(20_000, i -> i >= 6), DiskFailed.class)).isEmpty();
        List<DiskEvent> returning = new ArrayList<>(run(1_000, i -> i >= 3));
        returning.addAll(run(1_000, i -> i >= 1));
        returning.addAll(run(1_000, _ -> true));
        assertThat(disks(returning, DiskFailed.class)).isEmpty();
        assertThat(disks(returning, DiskReturned.class)).hasSize(6);
    }

    @Test
    void failsDiskThatStaysSilentAfterMassSilence() {
        var _ = run(3_000, _ -> true);
        assertThat(disks(run(20_000, i -> i >= 6), DiskFailed.class)).isEmpty();
        assertThat(disks(run(3_000, i -> i != 0), DiskFailed.class)).isEmpty();
        assertThat(disks(run(3_000, i -> i != 0), DiskFailed.class)).containsExactly(id(0));
    }

    @Test
    void treatsSilenceOfAllDisksAsOwnIsolation() {
        var _ = run(3_000, _ -> true);
        assertThat(run(20_000, _ -> false)).as("broker failover of 20 s").isEmpty();
        assertThat(run(10_000, _ -> true)).isEmpty();
    }

    @Test
    void doesNotSuspectDisksAfterOwnPause() {
        var _ = run(3_000, _ -> true);
        nowMs += 30_000;
        assertThat(run(10_000, _ -> true)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1_100, 2_500, 6_000})
    void failsDeadDiskWithinThirtySecondsDespiteRepeatedPauses(long pauseMs) {
        var _ = run(3_000, _ -> true);
        List<DiskEvent> events = new ArrayList<>();
        for (long endMs = nowMs + 30_000; nowMs + pauseMs <= endMs; ) {
            nowMs += pauseMs;
            for (int live = 1; live < DISKS; live++) {
                events.addAll(membership.onHeartbeat(heartbeat(live, ""), nowMs));
                events.addAll(membership.tick(nowMs));
            }
        }
        assertThat(disks(events, DiskSuspected.class)).containsExactly(id(0));
        assertThat(disks(events, DiskFailed.class)).containsExactly(id(0));
    }

    @Test
    void aDeadDiskFailsAlthoughTheTaskIsRecreatedRepeatedly() {
        var _ = run(3_000, _ -> true);
        ListeningClock listening = new ListeningClock();
        List<DiskEvent> events = new ArrayList<>();
        for (int task = 0; task < 8; task++) {
            membership =
                    new MembershipDecider(membership.map(), MembershipLimits.DEFAULT, 1, listening);
            nowMs += 10_000;
            events.addAll(run(3_000, i -> i != 3));
        }
        assertThat(disks(events, DiskSuspected.class)).containsExactly(id(3));
        assertThat(disks(events, DiskFailed.class)).containsExactly(id(3));

        // The disk returns while another instance has the task.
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
        List<DiskEvent> events = run(20_000, i -> i != 3);
        assertThat(disks(events, DiskSuspected.class)).containsExactly(id(3));
        assertThat(disks(events, DiskFailed.class)).containsExactly(id(3));
    }

    @Test
    void diskWithIoErrorsDegradesAndRecovers() {
        var _ = run(1_000, _ -> true);
        assertThat(membership.onHeartbeat(heartbeat(3, "read errors"), nowMs))
                .containsExactly(new DiskDegraded(id(3), "read errors", nowMs, false));
        assertThat(membership.onHeartbeat(heartbeat(3, "read errors"), nowMs)).isEmpty();
        assertThat(membership.onHeartbeat(heartbeat(3, ""), nowMs))
                .containsExactly(new DiskReturned(id(3), nowMs));
    }

    @Test
    void theMapIsTheFoldOfTheEvents() {
        List<DiskEvent> events = new ArrayList<>(run(3_000, _ -> true));
        events.addAll(run(10_000, i -> i % 5 != 0));
        events.addAll(run(3_000, _ -> true));
        ClusterMap folded = ClusterMap.EMPTY;
        for (DiskEvent event : events) {
            folded = DiskFold.apply(folded, event);
        }
        assertThat(folded).isEqualTo(membership.map());
    }
}
