package io.cyxcloud.cli.objects;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.placement.restore.PointInTimeRestore.Outcome;
import io.cyxcloud.server.admin.api.Documents;
import io.cyxcloud.server.admin.history.HistoryApi;
import io.cyxcloud.server.admin.job.JobApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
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
        for (String line : output.lines()) {
            try {
                step(
                        Documents.fromResponse(
                                HistoryApi.RestoreStep.class,
                                line.getBytes(StandardCharsets.UTF_8)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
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
                            ? action + " " + escape(step.key())
                            : "NOT " + action + " " + escape(step.key()) + ": " + step.detail());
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

    /** Escapes control characters so that a key always occupies one line. */
    private static String escape(String key) {
        StringBuilder escape = new StringBuilder(key.length());
        key.codePoints()
                .forEach(point -> {
                    if (point == '\\') {
                        escape.append("\\\\");
                    } else if (Character.isISOControl(point)) {
                        escape.append("\\u%04x".formatted(point));
                    } else {
                        escape.appendCodePoint(point);
                    }
                });
        return escape.toString();
    }

    private static String name(Outcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }
}
