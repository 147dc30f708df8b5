package io.cyxcloud.infra.command;

import io.cyxcloud.infra.archive.LogImport;
import io.cyxcloud.infra.archive.core.Cut;
import io.cyxcloud.infra.status.EventJson;
import java.time.Instant;
import java.util.Locale;

/**
 * Formats the results of log exports and imports as text or JSON. Pure.
 */
final class LogReport {
    private LogReport() {}

    /**
 * Formats one exported step.
 */
    static String step(Cut cut, boolean json) {
        return json
                ? EventJson.render(cut).toString()
                : String.format(
                        Locale.ROOT,
                        "step %d: %,d records, %,d in total; %s",
                        cut.number(),
                        cut.recordCount(),
                        cut.recordsSoFar(),
                        cut.whole() ? "complete as of " + time(cut) : "more to follow");
    }

    /**
 * Formats the progress of an import.
 */
    static String progress(LogImport.Progress progress, boolean json) {
        return json
                ? EventJson.render(progress).toString()
                : String.format(
                        Locale.ROOT,
                        "%,d of %,d records, %,d per second",
                        progress.cut().recordsSoFar(),
                        progress.recordTotal(),
                        progress.recordsPerSecond());
    }

    /**
 * Formats the result of an import.
 */
    static String imported(Cut last) {
        return "the log is restored to " + time(last) + "; start the other roles";
    }

    /**
 * Formats the result of a successful verification.
 */
    static String sound(Cut last) {
        return String.format(
                Locale.ROOT,
                "intact: %d steps, %,d records, complete as of %s",
                last.number(),
                last.recordsSoFar(),
                time(last));
    }

    private static Instant time(Cut cut) {
        return Instant.ofEpochMilli(cut.madeMs());
    }
}
