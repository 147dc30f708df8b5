package io.cyxcloud.perf.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.perf.measure.OpenLoopLoad;
import java.util.List;
import org.junit.jupiter.api.Test;

class TargetCheckTest {
    private static MetadataRound round(double perSecond, double p99Ms, long failed) {
        return new MetadataRound(
                1, new OpenLoopLoad.Result(perSecond, 0, (long) (p99Ms * 1e6), 0, failed), 1, 1);
    }

    private static boolean met(MetadataLoad load, MetadataRound... rounds) {
        return TargetCheck.ofSpeed(load, List.of(rounds)).met();
    }

    private static List<MetadataRound> using(double instanceCores, double otherCores) {
        return List.of(new MetadataRound(1, round(1, 1, 0).result(), instanceCores, otherCores));
    }

    @Test
    void usesMedianRoundButCountsEveryFailure() {
        MetadataRound good = round(4_999, 9.9, 0);
        MetadataRound slow = round(4_999, 10, 0);
        assertThat(met(MetadataLoad.LOOK_UPS, good, slow, good)).isTrue();
        assertThat(met(MetadataLoad.LOOK_UPS, slow, good, slow)).isFalse();
        assertThat(met(MetadataLoad.LOOK_UPS, good, good, round(5_000, 1, 1))).isFalse();
    }

    @Test
    void commitsHaveNoLatencyTarget() {
        assertThat(met(MetadataLoad.COMMITS, round(3_000, 500, 0))).isTrue();
    }

    @Test
    void lowerRateMissesTarget() {
        assertThat(met(MetadataLoad.COMMITS, round(2_900, 1, 0))).isFalse();
        assertThat(met(MetadataLoad.LISTING, round(99_999, 1, 0))).isFalse();
        assertThat(met(MetadataLoad.LISTING, round(100_000, 50, 0))).isTrue();
    }

    @Test
    void slowerInstanceCountsAsGrowthButSlowerMachineDoesNot() {
        assertThat(
                        TargetCheck.ofGrowth(MetadataLoad.COMMITS, using(0.5, 0.5), using(0.8, 0.8))
                                .met())
                .isTrue();
        assertThat(
                        TargetCheck.ofGrowth(
                                        MetadataLoad.COMMITS, using(0.5, 0.5), using(0.62, 0.5))
                                .line())
                .startsWith("MISSED");
    }
}
