package io.cyxcloud.cli.log;

import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.server.json.EventJson;
import io.cyxcloud.tools.restore.LogRestore;
import io.cyxcloud.tools.restore.ReplicaTail;
import io.cyxcloud.tools.restore.RestorePlan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;

/** Formats and prints the results of log exports and restores, as text or JSON. */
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

    /** Formats the result of a recovery or an import. */
    static String restored(LogRestore.Result result, boolean json) {
        return json
                ? EventJson.render(result).toString()
                : String.format(
                        Locale.ROOT,
                        "restored %,d rows and %,d records of log %s%nrecovery point: %s; %s",
                        result.rowCount(),
                        result.recordCount(),
                        result.log(),
                        result.recoveryPointMs() == 0
                                ? "none, because there was no backup"
                                : Instant.ofEpochMilli(result.recoveryPointMs()),
                        later(result.replicas()));
    }

    private static String later(ReplicaTail.Result tail) {
        List<String> lines = new ArrayList<>();
        if (tail.used().isEmpty()) {
            lines.add("later changes are lost");
        } else {
            lines.add(
                    "added %d later records from %s"
                            .formatted(tail.recordCount(), String.join(", ", tail.used())));
            if (tail.movedCount() > 0) {
                lines.add(
                        "%d of them were written after the log had lost records, and are decided again"
                                .formatted(tail.movedCount()));
            }
            lines.add(
                    tail.losses().isEmpty()
                            ? "no record is missing up to the end of these replicas"
                            : "lost:");
            tail.losses().forEach(loss -> lines.add("  " + loss));
        }
        tail.unused()
                .forEach(one ->
                        lines.add(
                                "not restored: "
                                        + one
                                        + " is not recognized as a replica of this log"));
        return String.join("\n", lines);
    }

    /** Formats the result of a successful verification. */
    static String verified(RestorePlan plan, boolean json) {
        LogRestore.Result result = LogRestore.Result.of(plan);
        return json
                ? EventJson.render(result).toString()
                : String.format(
                        Locale.ROOT,
                        "intact: %s%d steps, %,d records, complete as of %s",
                        result.checkpoint() == 0 ? "" : "a checkpoint and ",
                        result.stepCount(),
                        result.recordCount(),
                        Instant.ofEpochMilli(result.recoveryPointMs()));
    }

    /** Prints a result on standard output. */
    static void print(CommandSpec spec, String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }

    /** Prints a line on standard error. */
    static void progress(CommandSpec spec, String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }

    private static Instant time(StepManifest manifest) {
        return Instant.ofEpochMilli(manifest.createdMs());
    }
}
