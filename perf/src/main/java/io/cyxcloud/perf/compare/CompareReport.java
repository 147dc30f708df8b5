package io.cyxcloud.perf.compare;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.perf.compare.Comparison.Ratio;
import io.cyxcloud.perf.compare.Series.Turn;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The results of a comparison, as Markdown that is also readable in a terminal, and as JSON.
 *
 * @param conditions one line each on the servers, the machine and the plan
 * @param comparisons at least one
 */
record CompareReport(List<String> conditions, List<Comparison> comparisons, List<Figure> figures) {
    /** The CPU time of requests of this size or more is shown per GiB. */
    private static final int LARGE_REQUEST_BYTES = 16 << 20;

    private static final double GIB = 1L << 30;
    private static final MathContext DIGITS = new MathContext(3);

    /** Describes one turn in a progress line. */
    static String summary(Workload workload, Turn turn) {
        var burst = turn.burst();
        return "%s requests/s, p50 %s ms, p99 %s ms, server CPU %s%s"
                .formatted(
                        number(burst.count() / burst.seconds()),
                        number(burst.p50Ms()),
                        number(burst.p99Ms()),
                        cpu(workload, turn.serverCpuSeconds() / burst.count()),
                        burst.errors().isEmpty() ? "" : ", errors " + burst.errors());
    }

    /** Formats a value with three significant digits, or as a dash if it is not finite. */
    static String number(double value) {
        return Double.isFinite(value)
                ? BigDecimal.valueOf(value).round(DIGITS).stripTrailingZeros().toPlainString()
                : "-";
    }

    /** Returns "CyxCloud / MinIO", for example. */
    String title() {
        Comparison any = comparisons.getFirst();
        return any.subject().server() + " / " + any.peer().server();
    }

    String markdown() {
        StringBuilder text = new StringBuilder();
        conditions.forEach(line -> text.append("- ").append(line).append('\n'));
        text.append("\nMedians over the rounds. Server CPU is per request or per GiB and includes");
        text.append(" deferred work.\nFlushes and bytes are per request, as the devices count");
        text.append(" them during a turn, for all processes.\n\n").append(table(medians()));
        text.append("\nRatios ").append(title()).append(": median (minimum to maximum).");
        text.append(" Lower is better, except for throughput.\n\n").append(table(ratios()));
        text.append('\n');
        if (!figures.isEmpty()) {
            text.append(table(figureRows())).append('\n');
        }
        notes().forEach(line -> text.append("- ").append(line).append('\n'));
        return text.toString();
    }

    String json() throws JsonProcessingException {
        ObjectNode root = Json.MAPPER.createObjectNode();
        conditions.forEach(root.putArray("conditions")::add);
        root.putPOJO("figures", figures);
        ArrayNode workloads = root.putArray("workloads");
        for (Comparison comparison : comparisons) {
            Workload workload = comparison.workload();
            ObjectNode node = workloads.addObject();
            node.put("name", workload.name());
            node.put("objectBytes", workload.objectBytes());
            node.put("concurrency", workload.concurrency());
            node.put("metric", workload.metric().name().toLowerCase(Locale.ROOT));
            workload.target().ifPresent(target -> node.put("target", target));
            node.put("verdict", comparison.verdict().name().toLowerCase(Locale.ROOT));
            node.putPOJO("ratio", comparison.ratio());
            node.putPOJO("throughputRatio", comparison.throughputRatio());
            node.putPOJO("subject", comparison.subject());
            node.putPOJO("peer", comparison.peer());
        }
        return Json.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
    }

    private List<List<String>> medians() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of(
                        "workload",
                        "server",
                        "requests/s",
                        "p50 ms",
                        "p99 ms",
                        "server CPU",
                        "deferred",
                        "client CPU",
                        "flushes",
                        "KiB written"));
        for (Comparison comparison : comparisons) {
            Workload workload = comparison.workload();
            for (Series series : comparison.both()) {
                double cpuSeconds = series.median(series::cpuSeconds);
                rows.add(
                        List.of(
                                workload.name(),
                                series.server(),
                                number(series.median(series::perSecond)),
                                number(series.median(round -> series.burst(round).p50Ms())),
                                number(series.median(round -> series.burst(round).p99Ms())),
                                cpu(workload, cpuSeconds),
                                percent(series.deferredCpuSeconds() / cpuSeconds),
                                cpu(workload, series.median(series::clientCpuSeconds)),
                                number(series.median(series::flushes)),
                                number(series.median(series::writtenBytes) / 1024)));
            }
        }
        return rows;
    }

    private List<List<String>> ratios() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("workload", "throughput", "compared", "ratio", "target", "result"));
        for (Comparison comparison : comparisons) {
            Workload workload = comparison.workload();
            rows.add(
                    List.of(
                            workload.name(),
                            range(comparison.throughputRatio()),
                            workload.metric().label(),
                            range(comparison.ratio()),
                            number(workload.target().orElse(Double.NaN)),
                            result(comparison.verdict())));
        }
        return rows;
    }

    private List<List<String>> figureRows() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("figure", title(), "target", "result"));
        for (Figure figure : figures) {
            String both = number(figure.subject()) + " / " + number(figure.peer());
            rows.add(
                    List.of(
                            figure.name(),
                            both,
                            number(figure.target()),
                            result(figure.verdict())));
        }
        return rows;
    }

    private static String result(Comparison.Verdict verdict) {
        return switch (verdict) {
            case MET -> "met";
            case MISSED -> "missed";
            case NO_TARGET -> "-";
        };
    }

    private Set<String> notes() {
        Set<String> notes = new LinkedHashSet<>();
        for (Comparison comparison : comparisons) {
            Workload workload = comparison.workload();
            for (Series series : comparison.both()) {
                if (workload.verb() == Workload.Verb.SYNC) {
                    String seconds = number(series.median(round -> series.burst(round).seconds()));
                    notes.add(
                            "The sync of %d files to %s took %s s."
                                    .formatted(series.burst(0).count(), series.server(), seconds));
                }
                if (!series.errors().isEmpty()) {
                    notes.add(
                            "Failed requests of %s in %s: %s."
                                    .formatted(series.server(), workload.name(), series.errors()));
                }
            }
        }
        return notes;
    }

    private static String cpu(Workload workload, double secondsPerRequest) {
        return workload.objectBytes() >= LARGE_REQUEST_BYTES
                ? number(secondsPerRequest * GIB / workload.objectBytes()) + " s/GiB"
                : number(secondsPerRequest * 1e3) + " ms";
    }

    private static String percent(double share) {
        return Double.isFinite(share) ? String.format(Locale.ROOT, "%.1f%%", share * 100) : "-";
    }

    private static String range(Ratio ratio) {
        return "%s (%s to %s)"
                .formatted(number(ratio.median()), number(ratio.min()), number(ratio.max()));
    }

    /** Formats rows, the first of which is the header, with aligned columns. */
    private static String table(List<List<String>> rows) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        List<List<String>> lines = new ArrayList<>(rows);
        lines.add(1, Arrays.stream(widths).mapToObj("-"::repeat).toList());
        StringBuilder text = new StringBuilder();
        for (List<String> line : lines) {
            for (int column = 0; column < widths.length; column++) {
                String cell = line.get(column);
                text.append("| ").append(cell).repeat(' ', widths[column] - cell.length() + 1);
            }
            text.append("|\n");
        }
        return text.toString();
    }
}
