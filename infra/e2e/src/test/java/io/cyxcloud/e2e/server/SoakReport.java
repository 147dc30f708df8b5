package io.cyxcloud.e2e.server;

import io.cyxcloud.perf.measure.Svg;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The samples of a soak test, with their verdict, table and plot. Does no I/O. For one thread. */
final class SoakReport {
    /** The machine that is never restarted. The processes of the others have random ages. */
    static final int STEADY_MACHINE = 1;

    private static final double GROWTH_MAX = 0.10;
    private static final int SAMPLES_MIN = 3;
    private static final List<String> COLORS = List.of(Svg.MET, "#e69f00", "#009e73");
    private static final int LEFT = 60;
    private static final int WIDTH = 800;
    private static final int HEIGHT = 90;
    private static final int ROW = HEIGHT + 50;

    enum Gauge {
        HEAP("heap after GC (MiB)", 16),
        RESIDENT("resident memory (MiB)", 64),
        THREADS("threads", 16),
        DESCRIPTORS("descriptors", 32),
        SHARDS("shards (MiB)", 16),
        LOG("log (MiB)", 16),
        STATE("state (MiB)", 8);

        private final String label;

        /** The change that a role which moves, or a few segments, can cause. */
        private final int noise;

        Gauge(String label, int noise) {
            this.label = label;
            this.noise = noise;
        }

        private boolean isJudgedOn(int machine) {
            return machine == STEADY_MACHINE || compareTo(SHARDS) >= 0;
        }
    }

    private record Sample(double minute, int machine, Gauge gauge, double value) {}

    private final int minutes;
    private final List<Sample> samples = new ArrayList<>();
    private final List<Double> faultMinutes = new ArrayList<>();

    SoakReport(int minutes) {
        this.minutes = minutes;
    }

    /** Adds a value of the machine 1, 2 or 3, in the order of time. */
    void add(double minute, int machine, Gauge gauge, double value) {
        samples.add(new Sample(minute, machine, gauge, value));
    }

    void addFault(double minute) {
        faultMinutes.add(minute);
    }

    /**
     * Returns what is not flat. It compares the medians of the first and the last third of the
     * second half.
     */
    List<String> problems() {
        return Stream.of(Gauge.values()).flatMap(gauge -> problems(gauge).stream()).toList();
    }

    private List<String> problems(Gauge gauge) {
        List<String> found = new ArrayList<>();
        for (int machine = 1; machine <= COLORS.size(); machine++) {
            double early = median(series(gauge, machine), minutes / 2.0, minutes * 4 / 6.0);
            double late = median(series(gauge, machine), minutes * 5 / 6.0, Double.MAX_VALUE);
            boolean isFlat = late - early <= Math.max(gauge.noise, GROWTH_MAX * early);
            if (!isFlat && gauge.isJudgedOn(machine)) {
                String reason =
                        Double.isNaN(late - early)
                                ? "has too few samples"
                                : "grew from %.0f to %.0f".formatted(early, late);
                found.add("m%d: %s %s".formatted(machine, gauge.label, reason));
            }
        }
        return found;
    }

    String csv() {
        return samples.stream()
                .map(one ->
                        String.format(
                                Locale.ROOT,
                                "%.2f,m%d,%s,%.1f%n",
                                one.minute,
                                one.machine,
                                one.gauge.label,
                                one.value))
                .collect(Collectors.joining("", "minute,machine,gauge,value\n", ""));
    }

    String svg() {
        Svg svg =
                new Svg(
                        LEFT + WIDTH + 40,
                        70 + ROW * Gauge.values().length,
                        "Soak test: three machines, %d faults".formatted(faultMinutes.size()),
                        "Blue: m1, which is never restarted. Orange: m2. Green: m3. Grey lines: faults.");
        int bottom = 85 + HEIGHT;
        for (Gauge gauge : Gauge.values()) {
            draw(svg, gauge, bottom);
            bottom += ROW;
        }
        return svg.finish();
    }

    private void draw(Svg svg, Gauge gauge, int bottom) {
        int top = bottom - HEIGHT;
        double max =
                Math.ceil(
                        samples.stream()
                                .filter(one -> one.gauge == gauge)
                                .mapToDouble(Sample::value)
                                .reduce(1, Math::max));
        svg.text(
                LEFT,
                top - 8,
                "start",
                gauge.label
                        + (problems(gauge).isEmpty()
                                ? ": flat in the second half"
                                : ": not shown to be flat"));
        svg.text(LEFT - 8, top + 5, "end", "%.0f".formatted(max));
        svg.text(LEFT - 8, bottom, "end", "0");
        faultMinutes.forEach(minute -> svg.line(x(minute), top, x(minute), bottom, Svg.GRID, 1));
        svg.line(LEFT, bottom, LEFT + WIDTH, bottom, Svg.NEUTRAL, 1);
        for (int minute = 0; minute <= minutes; minute += Math.ceilDiv(minutes, 6)) {
            svg.text(x(minute), bottom + 16, "middle", minute + " min");
        }
        for (int machine = COLORS.size(); machine >= 1; machine--) {
            List<double[]> points = new ArrayList<>();
            for (Sample one : series(gauge, machine)) {
                points.add(new double[] {x(one.minute), bottom - HEIGHT * one.value / max});
            }
            svg.polyline(points, COLORS.get(machine - 1));
        }
    }

    /** The last fault may outlast the planned time. */
    private double x(double minute) {
        return LEFT
                + WIDTH
                        * minute
                        / Math.max(minutes, samples.isEmpty() ? 0 : samples.getLast().minute);
    }

    private List<Sample> series(Gauge gauge, int machine) {
        return samples.stream()
                .filter(one -> one.gauge == gauge && one.machine == machine)
                .toList();
    }

    private static double median(List<Sample> series, double fromMinute, double toMinute) {
        double[] values =
                series.stream()
                        .filter(one -> one.minute >= fromMinute && one.minute < toMinute)
                        .mapToDouble(Sample::value)
                        .sorted()
                        .toArray();
        return values.length < SAMPLES_MIN ? Double.NaN : values[values.length / 2];
    }
}
