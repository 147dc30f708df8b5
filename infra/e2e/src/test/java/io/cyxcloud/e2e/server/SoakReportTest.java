package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.server.SoakReport.Gauge;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SoakReportTest {
    @ParameterizedTest
    @EnumSource
    void findsSteadyGrowthOfAnyGauge(Gauge gauge) {
        SoakReport report = report(120, 1, gauge, minute -> 400 + 2 * minute);
        assertThat(report.problems()).singleElement().asString().endsWith("grew from 540 to 620");
        assertThat(report.svg()).containsOnlyOnce("not shown to be flat");
    }

    @Test
    void acceptsWarmUpSawtoothAndSpike() {
        assertThat(report(120, 1, Gauge.LOG, minute -> 9 * Math.min(minute, 60)).problems())
                .isEmpty();
        assertThat(report(120, 1, Gauge.LOG, minute -> 50 * (minute % 5)).problems()).isEmpty();
        assertThat(report(120, 1, Gauge.LOG, minute -> minute > 115 ? 900 : 9).problems())
                .isEmpty();
    }

    @Test
    void judgesOnlyTheDisksOfRestartedMachines() {
        assertThat(report(120, 3, Gauge.HEAP, minute -> minute).problems()).isEmpty();
        assertThat(report(120, 3, Gauge.SHARDS, minute -> minute).problems()).hasSize(1);
    }

    @Test
    void runThatEndedEarlyIsNotFlat() {
        SoakReport report = report(101, 1, Gauge.HEAP, _ -> 7);
        assertThat(report.problems()).isNotEmpty().allMatch(one -> one.endsWith("too few samples"));
        assertThat(report.csv()).contains("101.00,m1,heap after GC (MiB),7.0");
    }

    private static SoakReport report(
            int lastMinute, int changingMachine, Gauge changing, IntToDoubleFunction values) {
        SoakReport report = new SoakReport(120);
        for (int minute = 0; minute <= lastMinute; minute++) {
            for (int machine = 1; machine <= 3; machine++) {
                for (Gauge gauge : Gauge.values()) {
                    boolean changes = machine == changingMachine && gauge == changing;
                    report.add(
                            minute, machine, gauge, changes ? values.applyAsDouble(minute) : 100);
                }
            }
        }
        return report;
    }
}
