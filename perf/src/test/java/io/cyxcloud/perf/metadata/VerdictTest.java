package io.cyxcloud.perf.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.perf.measure.PacedLoad;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerdictTest {
    private static Round round(double perSecond, double p99Ms, long failed) {
        return new Round(
                1, new PacedLoad.Result(perSecond, 0, (long) (p99Ms * 1e6), 0, failed), 1, 1);
    }

    private static boolean met(Load load, Round... rounds) {
        return Verdict.ofSpeed(load, List.of(rounds)).met();
    }

    private static List<Round> using(double instanceCores, double otherCores) {
        return List.of(new Round(1, round(1, 1, 0).result(), instanceCores, otherCores));
    }

    @Test
    void theMiddleRoundDecidesButEveryFailureCounts() {
        Round good = round(4_999, 1.9, 0);
        Round slow = round(4_999, 2, 0);
        assertThat(met(Load.LOOK_UPS, good, slow, good)).isTrue();
        assertThat(met(Load.LOOK_UPS, slow, good, slow)).isFalse();
        assertThat(met(Load.LOOK_UPS, good, good, round(5_000, 1, 1))).isFalse();
    }

    @Test
    void aLighterLoadMeetsNoFloor() {
        assertThat(met(Load.COMMITS, round(2_900, 1, 0))).isFalse();
        assertThat(met(Load.LISTING, round(99_999, 1, 0))).isFalse();
        assertThat(met(Load.LISTING, round(100_000, 50, 0))).isTrue();
    }

    @Test
    void aSlowerInstanceIsGrowthAndASlowerMachineIsNot() {
        assertThat(Verdict.ofGrowth(Load.COMMITS, using(0.5, 0.5), using(0.8, 0.8)).met()).isTrue();
        assertThat(Verdict.ofGrowth(Load.COMMITS, using(0.5, 0.5), using(0.62, 0.5)).line())
                .startsWith("MISSED");
    }
}
