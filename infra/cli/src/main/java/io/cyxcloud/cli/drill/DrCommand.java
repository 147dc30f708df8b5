package io.cyxcloud.cli.drill;

import io.cyxcloud.cli.options.ConfigOptions;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.json.EventJson;
import io.cyxcloud.server.machine.run.MachineOptions;
import io.cyxcloud.server.process.DirectoryTree;
import io.cyxcloud.server.process.LogSetup;
import io.cyxcloud.tools.archive.ArchiveLocation;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs disaster recovery drills. */
@Command(name = "dr", description = "Run a disaster recovery drill (loss of all brokers).")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class DrCommand {

    @Spec private CommandSpec spec;

    @Command(
            name = "drill",
            description =
                    "On a separate cluster, write objects, truncate the log, destroy the brokers and"
                            + " state stores, recover from the nodes, and verify every object.",
            footer = {
                "Exit code: 0 if everything that was backed up is recovered, 1 otherwise.",
                "Examples:",
                "  cyxcloud dr drill",
                "  cyxcloud dr drill --objects 2000 --export s3://backup/drill-7"
            })
    int drill(
            @Option(
                            names = "--objects",
                            paramLabel = "N",
                            defaultValue = "60",
                            description = "Number of objects to write (default: ${DEFAULT-VALUE}).")
                    int objectCount,
            @Option(
                            names = "--in",
                            paramLabel = "DIR",
                            description =
                                    "New directory for the cluster, kept after the drill. Default:"
                                            + " a temporary directory.")
                    @Nullable Path keptDirectory,
            @Option(
                            names = "--export",
                            paramLabel = "LOCATION",
                            description =
                                    "Export the log to this empty location, and recover from there instead"
                                            + " of from the nodes.")
                    @Nullable String exportLocation,
            @Option(names = "--json", description = "Print the result as JSON.") boolean json,
            @Mixin ConfigOptions config)
            throws Exception {
        Path scratch =
                keptDirectory == null ? Files.createTempDirectory("cyxcloud-drill") : keptDirectory;
        LogSetup.toFile(scratch.resolve("drill.log"));
        try {
            BackupStore archive =
                    ArchiveLocation.open(
                            exportLocation == null
                                    ? scratch.resolve("export").toString()
                                    : exportLocation);
            DrillReport report =
                    new DisasterDrill(
                                    MachineOptions.onFreePort(config.loader()),
                                    scratch,
                                    archive,
                                    exportLocation != null,
                                    objectCount,
                                    line -> spec.commandLine().getErr().println(line))
                            .run();
            PrintWriter out = spec.commandLine().getOut();
            out.println(json ? EventJson.render(report).toString() : text(report));
            out.flush();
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
                                "%s: %d objects of %,d bytes, %,d records%nrecovery point  %.1f s"
                                        + " before the disaster: %d of %d objects written since are"
                                        + " lost%nrecovery time   %.1f s: %.1f s to restore, %.1f s to"
                                        + " start all roles%nsalvaged from node disks alone: %d of %d"
                                        + " objects",
                                report.isFullyRecovered()
                                        ? "fully recovered"
                                        : "RECOVERY INCOMPLETE",
                                report.objectCount(),
                                report.objectBytes(),
                                report.recordCount(),
                                report.recoveryPointMs() / 1e3,
                                report.lateObjectCount() - report.lateRecoveredCount(),
                                report.lateObjectCount(),
                                report.recoveryMs() / 1e3,
                                report.importMs() / 1e3,
                                report.startMs() / 1e3,
                                report.salvaged().objectCount() - report.salvaged().wrong().size(),
                                report.salvaged().objectCount()))
                .toString();
    }
}
