package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.measure.Svg;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.DoubleToIntFunction;
import java.util.function.LongToDoubleFunction;

/** The costs of one server at several sizes, as a table and as plots. Not thread-safe. */
final class ScaleReport {
    private static final double GROWTH_MAX = 2;

    private static final int COLUMNS = 3;
    private static final int PANEL_WIDTH = 310;
    private static final int PANEL_HEIGHT = 170;
    private static final int TOP = 60;

    /** What is measured at each size. Those with a target may grow at most twofold. */
    enum Cost {
        PUT_CPU("PUT with packing, CPU µs", true),
        GET_CPU("GET, CPU µs", true),
        DELIMITED_PAGE("page with a delimiter, ms", true),
        PAGE_AFTER_DELETES("page after deletes, ms", true),
        STATUS("status, s", true),
        PURGE("purge of one object, s", true),
        RESTART("restart after kill -9, s", true),
        CHECKPOINT("checkpoint bytes per PUT", true),
        MEMORY("peak memory, % of the budget", false),
        FIRST_PAGE("first page after deletes, ms", false),
        OPEN_FILES("open files", false),
        STATE("state bytes per object", false),
        LOG("log bytes per object", false),
        SHARDS("shard bytes per object", false),
        PUT_RATE("PUTs per second", false),
        LIST_RATE("listed keys per second", false),
        DELETE_RATE("deleted keys per second", false);

        private final String label;
        private final boolean hasTarget;

        Cost(String label, boolean hasTarget) {
            this.label = label;
            this.hasTarget = hasTarget;
        }
    }

    private final Map<Cost, NavigableMap<Long, Double>> values = new EnumMap<>(Cost.class);
    private final NavigableSet<Long> sizes = new TreeSet<>();
    private final List<String> remarks = new ArrayList<>();

    /** Records a value, and returns it as a line of text. */
    String add(long objectCount, Cost cost, double value) {
        sizes.add(objectCount);
        values.computeIfAbsent(cost, _ -> new TreeMap<>()).put(objectCount, value);
        return cost.label + ": " + CompareReport.number(value);
    }

    void remark(String sentence) {
        remarks.add(sentence);
    }

    /** Returns Markdown. Growth compares the highest later value with the first one. */
    String table() {
        StringBuilder text = new StringBuilder("| objects |");
        sizes.forEach(size -> text.append(String.format(Locale.ROOT, " %,d |", size)));
        text.append(" growth |\n").repeat("| --- ", sizes.size() + 2).append("|\n");
        values.forEach((cost, series) -> {
            text.append("| ").append(cost.label).append(" | ");
            for (long size : sizes) {
                Double value = series.get(size);
                text.append(value == null ? "" : CompareReport.number(value)).append(" | ");
            }
            text.append(series.size() < 2 ? "" : CompareReport.number(growth(series)));
            text.append(isMissed(cost, series) ? ", missed |\n" : " |\n");
        });
        return text + "\n" + String.join("\n", remarks) + "\n";
    }

    /** Returns one plot for each cost, against the logarithm of the size. */
    String svg() {
        int height = TOP + Math.ceilDiv(values.size(), COLUMNS) * PANEL_HEIGHT;
        Svg svg =
                new Svg(
                        COLUMNS * PANEL_WIDTH,
                        height,
                        "Costs of one server as it fills",
                        "Horizontal: millions of objects. Vertical: from zero. Black line: target.");
        int index = 0;
        for (var one : values.entrySet()) {
            panel(
                    svg,
                    index % COLUMNS * PANEL_WIDTH + 40,
                    TOP + index / COLUMNS * PANEL_HEIGHT,
                    one.getKey(),
                    one.getValue());
            index++;
        }
        return svg.finish();
    }

    private void panel(Svg svg, int left, int top, Cost cost, NavigableMap<Long, Double> series) {
        int width = PANEL_WIDTH - 80;
        int bottom = top + PANEL_HEIGHT - 35;
        OptionalDouble limit = limit(cost, series);
        double highest = Math.max(limit.orElse(0), Collections.max(series.values()));
        DoubleToIntFunction y = value -> bottom - (int) (value / highest * (bottom - top - 45));
        double span = Math.max(1, Math.log((double) sizes.last() / sizes.first()));
        LongToDoubleFunction x =
                size -> left + width * Math.log((double) size / sizes.first()) / span;
        String color =
                isMissed(cost, series) ? Svg.MISSED : limit.isPresent() ? Svg.MET : Svg.NEUTRAL;

        svg.text(left - 15, top + 16, "start", cost.label);
        svg.line(left, bottom, left + width, bottom, Svg.GRID, 2);
        limit.ifPresent(
                at -> svg.line(left, y.applyAsInt(at), left + width, y.applyAsInt(at), "black", 1));
        svg.polyline(
                series.entrySet().stream()
                        .map(point ->
                                new double[] {
                                    x.applyAsDouble(point.getKey()), y.applyAsInt(point.getValue())
                                })
                        .toList(),
                color);
        series.forEach((size, value) -> {
            double atX = x.applyAsDouble(size);
            int atY = y.applyAsInt(value);
            svg.dot(atX, atY, color);
            svg.text(atX, atY - 9, "middle", CompareReport.number(value));
            svg.text(atX, bottom + 16, "middle", CompareReport.number(size / 1e6));
        });
    }

    private static double growth(NavigableMap<Long, Double> series) {
        return Collections.max(series.tailMap(series.firstKey(), false).values())
                / series.firstEntry().getValue();
    }

    private static OptionalDouble limit(Cost cost, NavigableMap<Long, Double> series) {
        if (cost == Cost.MEMORY) {
            return OptionalDouble.of(100);
        }
        return cost.hasTarget
                ? OptionalDouble.of(GROWTH_MAX * series.firstEntry().getValue())
                : OptionalDouble.empty();
    }

    private static boolean isMissed(Cost cost, NavigableMap<Long, Double> series) {
        return Collections.max(series.values()) > limit(cost, series).orElse(Double.MAX_VALUE);
    }
}
