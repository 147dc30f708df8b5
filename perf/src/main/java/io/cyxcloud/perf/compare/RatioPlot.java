package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.compare.Comparison.Ratio;
import io.cyxcloud.perf.measure.Svg;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.DoubleStream;

/**
 * Draws the ratios of a report as SVG, one row per workload. The axis is logarithmic, so a win and
 * a loss by the same factor are equally far from 1.
 */
final class RatioPlot {
    private static final int WIDTH = 780;
    private static final int LEFT = 250;
    private static final int RIGHT = 650;
    private static final int TOP = 60;
    private static final int ROW_HEIGHT = 28;
    private static final int BOTTOM_MARGIN = 36;

    private final Svg svg;

    /** The ends of the axis, as powers of two. */
    private final int exponentMin;

    private final int exponentMax;

    private RatioPlot(String title, List<Comparison> comparisons) {
        this.svg =
                new Svg(
                        WIDTH,
                        TOP + comparisons.size() * ROW_HEIGHT + BOTTOM_MARGIN,
                        title + " (lower is better)",
                        "Dot: median. Line: minimum to maximum. Black mark: target.");
        DoubleSummaryStatistics exponents =
                comparisons.stream()
                        .flatMapToDouble(row ->
                                DoubleStream.of(
                                        0.5,
                                        2,
                                        row.ratio().min(),
                                        row.ratio().max(),
                                        row.workload().target().orElse(1)))
                        .map(RatioPlot::log2)
                        .filter(Double::isFinite)
                        .summaryStatistics();
        this.exponentMin = (int) Math.floor(exponents.getMin());
        this.exponentMax = (int) Math.ceil(exponents.getMax());
    }

    static String svg(CompareReport report) {
        return new RatioPlot(report.title(), report.comparisons()).draw(report);
    }

    private String draw(CompareReport report) {
        int bottom = TOP + report.comparisons().size() * ROW_HEIGHT;
        for (int exponent = exponentMin; exponent <= exponentMax; exponent++) {
            double ratio = Math.scalb(1.0, exponent);
            svg.line(x(ratio), TOP, x(ratio), bottom, exponent == 0 ? Svg.NEUTRAL : Svg.GRID, 1);
            svg.text(
                    x(ratio),
                    bottom + 18,
                    "middle",
                    exponent < 0 ? "1/" + (1L << -exponent) : Long.toString(1L << exponent));
        }
        int y = TOP + ROW_HEIGHT / 2;
        for (Comparison comparison : report.comparisons()) {
            row(comparison, y);
            y += ROW_HEIGHT;
        }
        return svg.finish();
    }

    private void row(Comparison comparison, int y) {
        Workload workload = comparison.workload();
        Ratio ratio = comparison.ratio();
        String color =
                switch (comparison.verdict()) {
                    case MET -> Svg.MET;
                    case MISSED -> Svg.MISSED;
                    case NO_TARGET -> Svg.NEUTRAL;
                };
        svg.text(LEFT - 12, y + 4, "end", workload.name() + ", " + workload.metric().label());
        workload.target()
                .ifPresent(target -> svg.line(x(target), y - 9, x(target), y + 9, "black", 2));
        if (Double.isFinite(log2(ratio.min())) && Double.isFinite(log2(ratio.max()))) {
            svg.line(x(ratio.min()), y, x(ratio.max()), y, color, 2);
            svg.dot(x(ratio.median()), y, color);
        }
        String result = comparison.verdict() == Comparison.Verdict.MISSED ? ", missed" : "";
        svg.text(RIGHT + 16, y + 4, "start", CompareReport.number(ratio.median()) + result);
    }

    private double x(double ratio) {
        return LEFT + (RIGHT - LEFT) * (log2(ratio) - exponentMin) / (exponentMax - exponentMin);
    }

    private static double log2(double value) {
        return Math.log(value) / Math.log(2);
    }
}
