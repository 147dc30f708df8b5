package io.cyxcloud.perf.compare;

import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * The cost of running a cluster without load.
 *
 * @param restartSeconds from launching a stopped cluster to its first successful PUT
 * @param idlePercent CPU time of all its processes, in percent of one core
 * @param residentMebibytes resident memory of all its processes
 * @param helpSeconds CPU time of {@code --help}
 * @param listSeconds CPU time of {@code ls}
 * @param statusSeconds CPU time of {@code status}
 */
record Footprint(
        double restartSeconds,
        double idlePercent,
        double residentMebibytes,
        double helpSeconds,
        double listSeconds,
        double statusSeconds) {

    /** Returns a Markdown table that compares these figures with the baseline's and the targets. */
    String report(Footprint baseline) {
        return "| | baseline `dev` | `server` | ratio | target |\n| --- | --- | --- | --- | --- |\n"
                + row(
                        "restart until the first PUT",
                        "%.1f s",
                        Footprint::restartSeconds,
                        3,
                        baseline)
                + row("idle CPU", "%.1f%% of a core", Footprint::idlePercent, 8, baseline)
                + row("idle resident memory", "%.0f MiB", Footprint::residentMebibytes, 2, baseline)
                + row("CPU time of `--help`", "%.2f s", Footprint::helpSeconds, 3, baseline)
                + row("CPU time of `ls`", "%.2f s", Footprint::listSeconds, 3, baseline)
                + row("CPU time of `status`", "%.2f s", Footprint::statusSeconds, 3, baseline);
    }

    private String row(
            String label,
            String format,
            ToDoubleFunction<Footprint> figure,
            int divisor,
            Footprint baseline) {
        double own = figure.applyAsDouble(this);
        double other = figure.applyAsDouble(baseline);
        return String.format(
                Locale.ROOT,
                "| %s | %s | %s | %.2f | 1/%d, %s |\n",
                label,
                String.format(Locale.ROOT, format, other),
                String.format(Locale.ROOT, format, own),
                own / other,
                divisor,
                own * divisor <= other ? "met" : "missed");
    }
}
