package io.cyxcloud.perf.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.perf.compare.ScaleReport.Cost;
import io.cyxcloud.perf.measure.Svg;
import org.junit.jupiter.api.Test;

class ScaleReportTest {
    private final ScaleReport report = new ScaleReport();

    @Test
    void targetIsMissedIfAnySizeExceedsIt() {
        add(Cost.PUT_CPU, 100, 150, 200);
        add(Cost.PURGE, 10, 25, 12);
        add(Cost.MEMORY, 90, 99, 108);
        add(Cost.OPEN_FILES, 100, 200, 300);

        assertThat(report.table())
                .contains(
                        "| objects | 1,000 | 10,000 | 100,000 | growth |",
                        "| 100 | 150 | 200 | 2 |",
                        "| 10 | 25 | 12 | 2.5, missed |",
                        "| 90 | 99 | 108 | 1.2, missed |",
                        "| 100 | 200 | 300 | 3 |");
        assertThat(report.svg().lines().filter(line -> line.contains("<circle")))
                .hasSize(12)
                .filteredOn(line -> line.contains(Svg.MISSED))
                .hasSize(6);
    }

    @Test
    void interruptedRunReportsWhatItMeasured() {
        assertThat(report.svg()).contains("</svg>");
        add(Cost.STATUS, 3);
        assertThat(report.svg()).doesNotContain("NaN");
        add(Cost.PUT_CPU, 100, 110);
        assertThat(report.table()).contains("| status, s | 3 |  |  |");
    }

    @Test
    void bulkOperationsAreJudgedAgainstMinio() {
        assertThat(new BulkTimes(1, 1, 1, 2).table(new BulkTimes(1, 3, 4, 8), 10))
                .contains("| 3.0 | 3, met |", "| 4.0 | 5, missed |", "| 4.0 | 3, met |");
    }

    private void add(Cost cost, double... values) {
        long size = 100;
        for (double value : values) {
            size *= 10;
            var _ = report.add(size, cost, value);
        }
    }
}
