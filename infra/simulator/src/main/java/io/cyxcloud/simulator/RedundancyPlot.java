package io.cyxcloud.simulator;

import java.util.Formatter;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * Plots redundancy over time as SVG. The upper panel shows the fewest available shards of any
 * chunk, according to the log and to the disks. The lower panel shows the number of chunks by
 * available shards, on a logarithmic scale. Pure.
 */
final class RedundancyPlot {
    private static final int WIDTH = 1_000;
    private static final int LEFT = 70;
    private static final int RIGHT = 130;
    private static final int PANEL = 220;
    private static final int GAP = 60;
    private static final int TOP = 50;
    private static final double DAY_MS = 86_400_000;
    private static final int DAY_MARKS = 10;
    private static final List<String> COLOURS =
            List.of("#2c7fb8", "#7fcdbb", "#fec44f", "#f03b20", "#7a0177");

    private final SimulationOutcome outcome;
    private final int total;
    private final int needed;
    private final StringBuilder out = new StringBuilder();
    private final Formatter svg = new Formatter(out, Locale.ROOT);
    private final double endMs;

    private RedundancyPlot(SimulationOutcome outcome) {
        this.outcome = outcome;
        total = outcome.plan().total();
        needed = outcome.plan().storageClass().scheme().readQuorum();
        RedundancyTimeline reported = outcome.measured().reported;
        endMs = Math.max(1, reported.spans().getLast().beginMs - reported.beginMs());
    }

    static String svg(SimulationOutcome outcome) {
        return new RedundancyPlot(outcome).draw();
    }

    private String draw() {
        int height = TOP + 2 * PANEL + GAP + 50;
        svg.format(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\""
                        + " font-family=\"sans-serif\" font-size=\"12\">\n",
                WIDTH, height);
        svg.format("<rect width=\"%d\" height=\"%d\" fill=\"white\"/>\n", WIDTH, height);
        SimulationPlan plan = outcome.plan();
        text(
                LEFT,
                24,
                String.format(
                        Locale.ROOT,
                        "%s: %,d chunks on %,d machines in %d datacenters, seed %d",
                        plan.storageClass().name(),
                        plan.chunks(),
                        plan.nodes(),
                        plan.datacenters(),
                        plan.seed()));
        lowest();
        counts();
        svg.format("</svg>\n");
        return out.toString();
    }

    private void lowest() {
        frame(TOP, "fewest available shards of any chunk");
        int floor = Math.max(0, needed - 2);
        for (int available = floor; available <= total; available++) {
            double y = y(TOP, (double) (available - floor) / (total - floor));
            text(LEFT - 24, y + 4, Integer.toString(available));
            String dash =
                    available == needed
                            ? "stroke-dasharray=\"6 3\" stroke=\"#d00\""
                            : "stroke=\"#eee\"";
            svg.format("<path d=\"M%d %.1fH%d\" %s/>\n", LEFT, y, WIDTH - RIGHT, dash);
        }
        text(
                WIDTH - RIGHT + 8,
                y(TOP, (double) (needed - floor) / (total - floor)) + 4,
                "readable");
        SimMeasurements measured = outcome.measured();
        ToDoubleFunction<RedundancyTimeline.Span> fraction =
                span -> (double) (Math.max(floor, span.lowest()) - floor) / (total - floor);
        steps(TOP, measured.reported, fraction, "#2c7fb8");
        steps(TOP, measured.onDisks, fraction, "#000");
        legend(TOP, 0, "#2c7fb8", "in the log");
        legend(TOP, 1, "#000", "on disks");
    }

    private void counts() {
        int top = TOP + PANEL + GAP;
        frame(top, "chunks by available shards, according to the log");
        double decades = Math.max(1, Math.ceil(Math.log10(outcome.plan().chunks())));
        for (int decade = 0; decade <= decades; decade++) {
            double y = y(top, decade / decades);
            text(LEFT - 56, y + 4, String.format(Locale.ROOT, "%,.0f", Math.pow(10, decade)));
            svg.format("<path d=\"M%d %.1fH%d\" stroke=\"#eee\"/>\n", LEFT, y, WIDTH - RIGHT);
        }
        int line = 0;
        for (int available = total - 1; available >= Math.max(0, needed - 1); available--) {
            int shown = available;
            String colour = COLOURS.get(line % COLOURS.size());
            steps(
                    top,
                    outcome.measured().reported,
                    span -> Math.log10(Math.max(1.0, (double) span.peak(shown))) / decades,
                    colour);
            legend(
                    top,
                    line++,
                    colour,
                    available < needed ? available + " (lost)" : available + " available");
        }
    }

    private void frame(int top, String title) {
        text(LEFT, top - 8, title);
        svg.format(
                "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"none\""
                        + " stroke=\"#999\"/>\n",
                LEFT, top, WIDTH - LEFT - RIGHT, PANEL);
        double days = endMs / DAY_MS;
        for (int mark = 0; mark <= DAY_MARKS; mark++) {
            double x = LEFT + (double) (WIDTH - LEFT - RIGHT) * mark / DAY_MARKS;
            String day =
                    days < DAY_MARKS
                            ? String.format(Locale.ROOT, "%.1f d", days * mark / DAY_MARKS)
                            : String.format(Locale.ROOT, "%.0f d", days * mark / DAY_MARKS);
            text(x - 10, top + PANEL + 16, day);
        }
    }

    private void steps(
            int top,
            RedundancyTimeline timeline,
            ToDoubleFunction<RedundancyTimeline.Span> fraction,
            String colour) {
        StringBuilder path = new StringBuilder();
        for (RedundancyTimeline.Span span : timeline.spans()) {
            double x =
                    LEFT
                            + (WIDTH - LEFT - RIGHT)
                                    * Math.min(1, (span.beginMs - timeline.beginMs()) / endMs);
            path.append(
                    String.format(
                            Locale.ROOT,
                            path.isEmpty() ? "M%.1f %.1f" : "H%.1fV%.1f",
                            x,
                            y(top, fraction.applyAsDouble(span))));
        }
        svg.format("<path d=\"%s\" fill=\"none\" stroke=\"%s\"/>\n", path, colour);
    }

    private void legend(int top, int line, String colour, String label) {
        int y = top + 14 + 18 * line;
        int x = WIDTH - RIGHT + 8;
        svg.format("<path d=\"M%d %dh14\" stroke=\"%s\" stroke-width=\"3\"/>\n", x, y, colour);
        text(x + 20, y + 4, label);
    }

    private static double y(int top, double fraction) {
        return top + PANEL * (1 - Math.min(1, fraction));
    }

    private void text(double x, double y, String label) {
        svg.format("<text x=\"%.1f\" y=\"%.1f\">%s</text>\n", x, y, label);
    }
}
