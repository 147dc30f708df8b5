package io.cyxcloud.cli.log;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.LogExport;
import io.cyxcloud.server.backup.ManifestChain;
import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.archive.ArchiveLocation;
import io.cyxcloud.tools.archive.LogImport;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Exports the event log to files and imports it again, for recovery from the loss of all brokers.
 */
@Command(
        name = "log",
        description = "Checkpoint, export, import and recover the event log.",
        subcommands = {CheckpointCommand.class, LogStatusCommand.class, ReconcileCommand.class})
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class LogCommand {
    private static final long MS = 1_000;

    @Spec private CommandSpec spec;

    @Command(
            name = "export",
            description =
                    "Export the event log, continuing from the previous export to the same"
                            + " location.",
            footer = {
                "Only topics with unlimited retention are exported. An interrupted export is safe:"
                        + " the next run resumes it.",
                "Examples:",
                "  cyxcloud log export --to /backup/log",
                "  cyxcloud log export --to s3://backup/log --follow --every 10",
                "A bucket's endpoint, region and credentials are read from AWS_ENDPOINT_URL,"
                        + " AWS_REGION, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or"
                        + " AWS_SHARED_CREDENTIALS_FILE."
            })
    int export(
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "LOCATION",
                            description =
                                    "Directory or s3://BUCKET/PREFIX. Each location holds the"
                                            + " export of one log.")
                    String location,
            @Option(names = "--follow", description = "Keep exporting new records until Ctrl-C.")
                    boolean follow,
            @Option(
                            names = "--every",
                            paramLabel = "SECONDS",
                            defaultValue = "10",
                            description =
                                    "Interval between export steps with --follow. This bounds the"
                                            + " data lost in a disaster (default: ${DEFAULT-VALUE}).")
                    int everySeconds,
            @Option(names = "--json", description = "Print each step as JSON.") boolean json,
            @Mixin BrokerOptions broker)
            throws IOException, InterruptedException {
        KafkaAccess kafka = BrokerLink.access(broker.awaitKafka("log"));
        BackupStore archive = archive(location);
        PrintWriter out = spec.commandLine().getOut();
        while (true) {
            try (LogExport export =
                    new LogExport(
                            kafka, archive, manifest -> print(LogReport.step(manifest, json)))) {
                Optional<StepManifest> manifest = export.run();
                if (manifest.isEmpty() && !follow && !json) {
                    print("nothing new since the last export");
                }
                while (follow && !out.checkError()) {
                    Thread.sleep(everySeconds * MS);
                    var _ = export.runIfChanged();
                }
                return 0;
            } catch (LogUnavailableException | KafkaException | IOException e) {
                if (!follow) {
                    throw new OperatorException("the export failed: " + e.getMessage(), e);
                }
                spec.commandLine().getErr().println("waiting: " + e.getMessage());
                Thread.sleep(everySeconds * MS);
            }
        }
    }

    @Command(
            name = "import",
            description = "Import an exported log into new, empty brokers.",
            footer = {
                "Stop all other roles first. If an import is interrupted, start again with new"
                        + " brokers.",
                "Example:",
                "  cyxcloud log import --from /backup/log --bootstrap 10.0.0.21:9092"
            })
    int importLog(
            @Option(
                            names = "--from",
                            required = true,
                            paramLabel = "LOCATION",
                            description = "Location that 'log export' wrote to.")
                    String location,
            @Option(names = "--json", description = "Print each step as JSON.") boolean json,
            @Mixin BrokerOptions broker)
            throws IOException, InterruptedException {
        try {
            StepManifest last =
                    new LogImport(
                                    broker.awaitBroker("log").kafka(),
                                    archive(location),
                                    progress -> print(LogReport.progress(progress, json)))
                            .run();
            if (!json) {
                print(LogReport.imported(last));
            }
            return 0;
        } catch (LogUnavailableException | KafkaException | IOException e) {
            throw new OperatorException("the import failed: " + e.getMessage(), e);
        }
    }

    @Command(
            name = "verify",
            description = "Verify an export against its digests.",
            footer = "Exit code: 0 if the export can be imported, 1 otherwise.")
    int verify(
            @Option(
                            names = "--from",
                            required = true,
                            paramLabel = "LOCATION",
                            description = "Location that 'log export' wrote to.")
                    String location,
            @Option(names = "--json", description = "Print the last step as JSON.") boolean json)
            throws IOException {
        ManifestChain chain = new ManifestChain(archive(location));
        StepManifest last = chain.lastConsistent();
        chain.scan(
                last,
                (manifest, records) -> {
                    if (records.size() != manifest.recordCount()) {
                        throw new OperatorException(
                                "%s has %d records, not %d"
                                        .formatted(
                                                manifest.file(),
                                                records.size(),
                                                manifest.recordCount()));
                    }
                });
        print(json ? LogReport.step(last, true) : LogReport.verified(last));
        return 0;
    }

    /** Opens the archive at a location given on the command line. */
    public static BackupStore archive(String location) {
        return ArchiveLocation.open(location);
    }

    private void print(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
