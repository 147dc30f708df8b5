package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.compare.Comparison.Ratio;
import java.util.DoubleSummaryStatistics;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;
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

    private final Formatter svg = new Formatter(Locale.ROOT);

    /** The ends of the axis, as powers of two. */
    private final int exponentMin;

    private final int exponentMax;

    private RatioPlot(List<Comparison> comparisons) {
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
        return new RatioPlot(report.comparisons()).draw(report);
    }

    private String draw(CompareReport report) {
        int bottom = TOP + report.comparisons().size() * ROW_HEIGHT;
        svg.format(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%1$d' height='%2$d' viewBox='0 0 %1$d %2$d'"
                        + " font-family='sans-serif' font-size='13'>%n",
                WIDTH, bottom + BOTTOM_MARGIN);
        svg.format("<rect width='100%%' height='100%%' fill='white'/>%n");
        svg.format(
                "<text x='12' y='24' font-size='16' font-weight='bold'>%s (lower is better)</text>%n",
                report.title());
        text(12, 44, "start", "Dot: median. Line: minimum to maximum. Black mark: target.");
        for (int exponent = exponentMin; exponent <= exponentMax; exponent++) {
            double ratio = Math.scalb(1.0, exponent);
            line(x(ratio), TOP, x(ratio), bottom, exponent == 0 ? "#666" : "#ddd", 1);
            text(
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
        return svg.format("</svg>%n").toString();
    }

    private void row(Comparison comparison, int y) {
        Workload workload = comparison.workload();
        Ratio ratio = comparison.ratio();
        String color =
                switch (comparison.verdict()) {
                    case MET -> "#0969da";
                    case MISSED -> "#cf222e";
                    case NO_TARGET -> "#666";
                };
        text(LEFT - 12, y + 4, "end", workload.name() + ", " + workload.metric().label());
        workload.target().ifPresent(target -> line(x(target), y - 9, x(target), y + 9, "black", 2));
        if (Double.isFinite(log2(ratio.min())) && Double.isFinite(log2(ratio.max()))) {
            line(x(ratio.min()), y, x(ratio.max()), y, color, 2);
            svg.format(
                    "<circle cx='%.1f' cy='%d' r='5' fill='%s'/>%n", x(ratio.median()), y, color);
        }
        String result = comparison.verdict() == Comparison.Verdict.MISSED ? ", missed" : "";
        text(RIGHT + 16, y + 4, "start", CompareReport.number(ratio.median()) + result);
    }

    private void line(double x1, int y1, double x2, int y2, String color, int width) {
        svg.format(
                "<line x1='%.1f' y1='%d' x2='%.1f' y2='%d' stroke='%s' stroke-width='%d'/>%n",
                x1, y1, x2, y2, color, width);
    }

    /** All labels are names from this package and numbers, so they need no escaping. */
    private void text(double x, int y, String anchor, String label) {
        svg.format("<text x='%.1f' y='%d' text-anchor='%s'>%s</text>%n", x, y, anchor, label);
    }

    private double x(double ratio) {
        return LEFT + (RIGHT - LEFT) * (log2(ratio) - exponentMin) / (exponentMax - exponentMin);
    }

    private static double log2(double value) {
        return Math.log(value) / Math.log(2);
    }
}
