package io.cyxcloud.perf.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.perf.compare.Comparison.Ratio;
import io.cyxcloud.perf.compare.Comparison.Verdict;
import io.cyxcloud.perf.compare.Series.Turn;
import io.cyxcloud.perf.compare.Workload.Metric;
import io.cyxcloud.perf.s3.S3Load.Burst;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;

class CompareReportTest {
    private static final Workload PUT = Workload.of("put-4kib-x8");
    private static final Series SUBJECT = series("A", turn(100, 1), turn(100, 4), turn(200, 4));
    private static final Series PEER = series("B", turn(50, 2), turn(50, 1), turn(50, 2));
    private static final Turn FAILED =
            new Turn(new Burst(0, 2, 0, 0, Map.of("timeout", 8L)), 1, 1, DeviceWork.UNKNOWN);

    private static Turn turn(long count, double cpuSeconds) {
        return new Turn(
                new Burst(count, 2, 10, 30, Map.of()),
                cpuSeconds,
                0.1,
                new DeviceWork(800, 409_600));
    }

    private static Series series(String name, Turn... turns) {
        return new Series(name, List.of(turns), Usage.NONE, 0);
    }

    private static Comparison compare(Metric metric, double target) {
        return new Comparison(PUT.expect(metric, target), SUBJECT, PEER);
    }

    @Test
    void ratiosAreTakenWithinEachRound() {
        assertThat(compare(Metric.CPU, 1).ratio()).isEqualTo(new Ratio(0.5, 0.25, 2));
        assertThat(compare(Metric.TIME, 1).ratio()).isEqualTo(new Ratio(0.5, 0.25, 0.5));
        assertThat(compare(Metric.LATENCY, 3).ratio()).isEqualTo(new Ratio(1, 1, 1));
        assertThat(compare(Metric.CPU, 1).throughputRatio()).isEqualTo(new Ratio(2, 2, 4));
    }

    @Test
    void workBetweenTurnsIsChargedExceptForIdling() {
        Series busy = new Series("A", SUBJECT.turns(), new Usage(9, 100), 0.05);
        assertThat(busy.deferredCpuSeconds()).isCloseTo(4.0 / 400, within(1e-9));
        assertThat(busy.cpuSeconds(0)).isCloseTo(0.02, within(1e-9));
        Series idle = new Series("A", SUBJECT.turns(), new Usage(4, 100), 0.05);
        assertThat(idle.deferredCpuSeconds()).isZero();
    }

    @Test
    void aTargetIsMetOnlyByAValidMeasurement() {
        assertThat(compare(Metric.CPU, 0.5).verdict()).isEqualTo(Verdict.MET);
        assertThat(compare(Metric.CPU, 0.49).verdict()).isEqualTo(Verdict.MISSED);
        assertThat(new Comparison(PUT, SUBJECT, PEER).verdict()).isEqualTo(Verdict.NO_TARGET);
        Series failing = series("C", turn(100, 1), turn(100, 1), FAILED);
        Workload easy = PUT.expect(Metric.CPU, 100);
        assertThat(new Comparison(easy, failing, PEER).verdict()).isEqualTo(Verdict.MISSED);
        assertThat(new Comparison(easy, SUBJECT, failing).verdict()).isEqualTo(Verdict.MISSED);
    }

    @Test
    void everyFormatShowsLossesAndSurvivesFailedTurns() throws Exception {
        Comparison broken = new Comparison(PUT, series("A", FAILED, FAILED, FAILED), PEER);
        Idle own = new Idle(0.13, 0.1, new DeviceWork(1, 1e5), 150, 1 << 30);
        Idle other = new Idle(0.02, 0, new DeviceWork(1.2, 1e4), 39, 1 << 20);
        CompareReport report =
                new CompareReport(
                        List.of("A: 1.0"),
                        List.of(compare(Metric.CPU, 0.4), broken),
                        own.against(other));

        assertThat(report.markdown().replaceAll(" +", " "))
                .contains(
                        "- A: 1.0\n",
                        "| put-4kib-x8 | A | 50 | 10 | 30 | 20 ms | 0.0% | 1 ms | 8 | 4 |",
                        "| put-4kib-x8 | 2 (2 to 4) | CPU time | 0.5 (0.25 to 2) | 0.4 | missed |",
                        "| idle: flushes/s | 1 / 1.2 | 1.2 | met |",
                        "| idle: GB written/day | 8.64 / 0.864 | 0.864 | missed |",
                        "| idle: % of a core | 13 / 2 | 4 | missed |",
                        "| idle: threads | 150 / 39 | 150 | met |",
                        "| idle: resident MiB | 1020 / 1 | - | - |",
                        "Failed requests of A in put-4kib-x8: {timeout=24}.");
        JsonNode first = Json.MAPPER.readTree(report.json()).at("/workloads/0");
        assertThat(first.at("/ratio/median").asDouble()).isEqualTo(0.5);
        assertThat(first.at("/subject/turns/2/burst/count").asLong()).isEqualTo(200);
        String svg = RatioPlot.svg(report);
        assertThat(svg).contains("0.5, missed").doesNotContain("NaN", "Infinity");
        var plot =
                DocumentBuilderFactory.newDefaultInstance()
                        .newDocumentBuilder()
                        .parse(new ByteArrayInputStream(svg.getBytes(UTF_8)));
        assertThat(plot.getElementsByTagName("circle").getLength()).isEqualTo(1);
    }
}
