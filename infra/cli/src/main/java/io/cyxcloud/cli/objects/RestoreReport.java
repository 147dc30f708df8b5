package io.cyxcloud.cli.objects;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.history.HistoryApi;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.RestoreStep.Outcome;
import java.io.PrintWriter;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Prints the output of a restore as text or JSON: one line per change, progress once per second,
 * and a summary. Not thread-safe.
 */
final class RestoreReport {
    private static final long PROGRESS_EVERY_NS = TimeUnit.SECONDS.toNanos(1);

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean json;
    private final LongSupplier nowNs;
    private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);

    private long lastProgressNs;

    /**
     * Creates a report.
     *
     * @param err receives the progress lines
     */
    RestoreReport(PrintWriter out, PrintWriter err, boolean json, LongSupplier nowNs) {
        this.out = out;
        this.err = err;
        this.json = json;
        this.nowNs = nowNs;
        this.lastProgressNs = nowNs.getAsLong();
    }

    void print(JobApi.Output output) {
        output.lines().forEach(line -> step(AdminJobs.parse(line, RestoreStep.class)));
        if (!output.job().state().hasEnded()) {
            keysScanned(output.job().done());
        }
    }

    void step(RestoreStep step) {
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
                    step.changes()
                            ? action
                                    + " "
                                    + Terminal.escape(step.key())
                                    + (step.detail().isEmpty() ? "" : ", " + step.detail())
                            : "NOT "
                                    + action
                                    + " "
                                    + Terminal.escape(step.key())
                                    + ": "
                                    + step.detail());
        }
    }

    /** The job counts a page after it has printed it, so its count can be behind the lines. */
    void keysScanned(long doneCount) {
        long changeCount = count(Outcome.MADE) + count(Outcome.PLANNED);
        long keyCount = Math.max(doneCount, stepCount());
        if (keyCount > 0 && nowNs.getAsLong() - lastProgressNs >= PROGRESS_EVERY_NS) {
            lastProgressNs = nowNs.getAsLong();
            err.printf(
                    Locale.ROOT,
                    "%s scanned, %s%n",
                    Plural.of(keyCount, "key"),
                    Plural.of(changeCount, "change"));
            err.flush();
        }
    }

    void printSummary(HistoryApi.RestoreResult result) {
        long unlisted = result.changed() + result.skipped() - stepCount();
        if (unlisted > 0) {
            err.printf(
                    Locale.ROOT,
                    "%s missing from this report. In all: %s%n",
                    Plural.of(unlisted, "key is", "keys are"),
                    result.summary());
            err.flush();
        }
        if (json) {
            ObjectNode line = JsonNodeFactory.instance.objectNode();
            line.put("keys", result.count());
            for (Outcome outcome : Outcome.values()) {
                line.put(name(outcome), count(outcome));
            }
            if (result.resumed()) {
                line.put("resumed", true);
            }
            out.println(line);
        } else {
            Outcome changed = count(Outcome.PLANNED) > 0 ? Outcome.PLANNED : Outcome.MADE;
            out.printf(
                    Locale.ROOT,
                    "%s scanned: %s%s %s, %,d overtaken by writes, %,d impossible%n",
                    Plural.of(result.count(), "key"),
                    result.resumed() ? "the job was resumed, so at least " : "",
                    Plural.of(count(changed), "change"),
                    name(changed),
                    count(Outcome.OVERTAKEN),
                    count(Outcome.IMPOSSIBLE));
        }
        out.flush();
    }

    private long stepCount() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    private long count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    private static String name(Outcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }
}
