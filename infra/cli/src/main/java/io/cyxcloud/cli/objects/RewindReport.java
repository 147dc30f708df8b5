package io.cyxcloud.cli.objects;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.placement.restore.PointInTimeRestore.Outcome;
import io.cyxcloud.server.admin.history.HistoryApi;
import io.cyxcloud.server.admin.job.JobApi;
import java.io.PrintWriter;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Prints the output of a point-in-time restore as text or JSON: one line per change, progress once
 * per second, and a summary. Not thread-safe.
 */
final class RewindReport {
    private static final long PROGRESS_EVERY_NS = TimeUnit.SECONDS.toNanos(1);

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean json;
    private final LongSupplier nowNs;
    private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);
    private long scannedCount;
    private long lastProgressNs;

    /**
     * Creates a report.
     *
     * @param err receives the progress lines
     */
    RewindReport(PrintWriter out, PrintWriter err, boolean json, LongSupplier nowNs) {
        this.out = out;
        this.err = err;
        this.json = json;
        this.nowNs = nowNs;
        this.lastProgressNs = nowNs.getAsLong();
    }

    void print(JobApi.Output output) {
        output.lines().forEach(line -> step(AdminJobs.parse(line, HistoryApi.RestoreStep.class)));
        keysScanned(output.job().done());
    }

    void step(HistoryApi.RestoreStep step) {
        counts.merge(step.outcome(), 1L, Long::sum);
        String action = step.action();
        if (json) {
            ObjectNode line = JsonNodeFactory.instance.objectNode();
            line.put("key", step.key());
            line.put("action", action);
            line.put("outcome", name(step.outcome()));
            if (!step.detail().isEmpty()) {
                line.put("detail", step.detail());
            }
            out.println(line);
        } else {
            out.println(
                    step.outcome() == Outcome.PLANNED || step.outcome() == Outcome.MADE
                            ? action + " " + Terminal.escape(step.key())
                            : "NOT "
                                    + action
                                    + " "
                                    + Terminal.escape(step.key())
                                    + ": "
                                    + step.detail());
        }
    }

    private void keysScanned(long keyCount) {
        scannedCount = keyCount;
        if (nowNs.getAsLong() - lastProgressNs >= PROGRESS_EVERY_NS) {
            lastProgressNs = nowNs.getAsLong();
            err.printf(
                    Locale.ROOT,
                    "%,d keys scanned, %,d changes%n",
                    keyCount,
                    counts.values().stream().mapToLong(Long::longValue).sum());
            err.flush();
        }
    }

    void printSummary() {
        if (json) {
            ObjectNode line = JsonNodeFactory.instance.objectNode();
            line.put("keys", scannedCount);
            for (Outcome outcome : Outcome.values()) {
                line.put(name(outcome), count(outcome));
            }
            out.println(line);
        } else {
            out.printf(
                    Locale.ROOT,
                    "%,d keys scanned: %,d changes planned, %,d made, %,d overtaken by writes, %,d"
                            + " impossible%n",
                    scannedCount,
                    count(Outcome.PLANNED),
                    count(Outcome.MADE),
                    count(Outcome.OVERTAKEN),
                    count(Outcome.IMPOSSIBLE));
        }
        out.flush();
    }

    /** Returns whether no change was skipped. */
    boolean isComplete() {
        return count(Outcome.OVERTAKEN) + count(Outcome.IMPOSSIBLE) == 0;
    }

    private long count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    private static String name(Outcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }
}
