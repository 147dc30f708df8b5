package io.cyxcloud.cli.log;

import io.cyxcloud.server.json.EventJson;
import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.tools.archive.LogImport;
import java.time.Instant;
import java.util.Locale;

/** Formats the results of log exports and imports as text or JSON. Pure. */
final class LogReport {
    private LogReport() {}

    /** Formats one exported step. */
    static String step(StepManifest manifest, boolean json) {
        return json
                ? EventJson.render(manifest).toString()
                : String.format(
                        Locale.ROOT,
                        "step %d: %,d records, %,d in total; %s",
                        manifest.number(),
                        manifest.recordCount(),
                        manifest.recordsSoFar(),
                        manifest.consistent()
                                ? "complete as of " + time(manifest)
                                : "more to follow");
    }

    /** Formats the progress of an import. */
    static String progress(LogImport.Progress progress, boolean json) {
        return json
                ? EventJson.render(progress).toString()
                : String.format(
                        Locale.ROOT,
                        "%,d of %,d records, %,d per second",
                        progress.manifest().recordsSoFar(),
                        progress.recordTotal(),
                        progress.recordsPerSecond());
    }

    /** Formats the result of an import. */
    static String imported(StepManifest last) {
        return "the log is restored to " + time(last) + "; start the other roles";
    }

    /** Formats the result of a successful verification. */
    static String verified(StepManifest last) {
        return String.format(
                Locale.ROOT,
                "intact: %d steps, %,d records, complete as of %s",
                last.number(),
                last.recordsSoFar(),
                time(last));
    }

    private static Instant time(StepManifest manifest) {
        return Instant.ofEpochMilli(manifest.createdMs());
    }
}
