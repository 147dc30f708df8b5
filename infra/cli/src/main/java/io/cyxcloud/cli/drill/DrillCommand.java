package io.cyxcloud.cli.drill;

import io.cyxcloud.cli.options.ConfigOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.runtime.process.LogSetup;
import io.cyxcloud.server.machine.MachineOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs disaster recovery drills. */
@Command(
        name = "drill",
        description = "Rehearse the recovery from a loss of all log replicas.",
        footer = {
            "On a separate cluster, it writes objects, truncates the log, destroys the brokers and state stores, recovers from the disks, and verifies every object.",
            "Exit code: 0 if everything that was backed up is recovered, 1 otherwise.",
            "Examples:",
            "  cyxcloud drill",
            "  cyxcloud drill --objects 2000 --export s3://backup/drill-7"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class DrillCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;

    @Option(
            names = "--objects",
            paramLabel = "N",
            defaultValue = "60",
            description = "Number of objects to write (default: ${DEFAULT-VALUE}).")
    private int objectCount;

    @Option(
            names = "--in",
            paramLabel = "DIR",
            description =
                    "New directory for the cluster, kept after the drill. Default:"
                            + " a temporary directory.")
    private @Nullable Path keptDirectory;

    @Option(
            names = "--export",
            paramLabel = "LOCATION",
            description =
                    "Export the log to this empty location, and recover from there instead"
                            + " of from the disks.")
    private @Nullable String exportLocation;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    @Mixin private ConfigOptions config;

    @Override
    public Integer call() throws Exception {
        Path scratch =
                keptDirectory == null ? Files.createTempDirectory("cyxcloud-drill") : keptDirectory;
        LogSetup.toFile(scratch.resolve("drill.log"));
        try {
            DrillReport report =
                    new DisasterDrill(
                                    MachineOptions.onFreePort(config.loader()),
                                    scratch,
                                    exportLocation,
                                    objectCount,
                                    line -> spec.commandLine().getErr().println(line))
                            .run();
            Terminal.print(spec, json ? EventJson.render(report) : text(report));
            return report.isFullyRecovered() ? 0 : 1;
        } finally {
            if (keptDirectory == null) {
                DirectoryTree.delete(scratch);
            }
        }
    }

    private static String text(DrillReport report) {
        StringBuilder out = new StringBuilder();
        report.wrongObjects()
                .forEach(key -> out.append("not recovered: ").append(key).append('\n'));
        report.differences().forEach(one -> out.append("differs: ").append(one).append('\n'));
        report.salvaged()
                .wrong()
                .forEach(key -> out.append("not salvaged: ").append(key).append('\n'));
        return out.append(
                        String.format(
                                Locale.ROOT,
                                "%s: %s of %s, %s%nrecovery point  %.1f s"
                                        + " before the disaster: %d of %s written since are"
                                        + " lost%nrecovery time   %.1f s: %.1f s to restore, %.1f s to"
                                        + " start all roles%nsalvaged from disks alone: %d of %d"
                                        + " objects",
                                report.isFullyRecovered()
                                        ? "fully recovered"
                                        : "RECOVERY INCOMPLETE",
                                Plural.of(report.objectCount(), "object"),
                                Plural.of(report.objectBytes(), "byte"),
                                Plural.of(report.recordCount(), "record"),
                                report.recoveryPointMs() / 1e3,
                                report.lateObjectCount() - report.lateRecoveredCount(),
                                Plural.of(report.lateObjectCount(), "object"),
                                report.recoveryMs() / 1e3,
                                report.importMs() / 1e3,
                                report.startMs() / 1e3,
                                report.salvaged().objectCount() - report.salvaged().wrong().size(),
                                report.salvaged().objectCount()))
                .toString();
    }
}
