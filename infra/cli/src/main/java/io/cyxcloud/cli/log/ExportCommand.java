package io.cyxcloud.cli.log;

import io.cyxcloud.backup.checkpoint.ExportSession;
import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.log.Readers;
import io.cyxcloud.tools.archive.ArchiveLocation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Copies the event log to another system. */
@Command(
        name = "export",
        description =
                "Export the event log, continuing from the previous export to the same location.",
        footer = {
            "The export is encrypted, so it needs the key file. It copies the cluster's newest"
                    + " checkpoint, and keeps the last two and the records since. An interrupted"
                    + " export is safe: the next run resumes it. To verify it, run 'cyxcloud recover"
                    + " --from LOCATION --dry-run'.",
            "Examples:",
            "  cyxcloud log export --to /backup/log",
            "  cyxcloud log export --to s3://backup/log --follow --every 10",
            "A bucket's endpoint, region and credentials are read from AWS_ENDPOINT_URL,"
                    + " AWS_REGION, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or"
                    + " AWS_SHARED_CREDENTIALS_FILE."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ExportCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "LOCATION",
            description =
                    "Directory or s3://BUCKET/PREFIX outside the cluster. Use one location per cluster.")
    private String location;

    @Option(names = "--follow", description = "Keep exporting new records until Ctrl-C.")
    private boolean follow;

    @Option(
            names = "--every",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description =
                    "Interval between export steps with --follow. This bounds the data lost in a"
                            + " disaster (default: ${DEFAULT-VALUE}).")
    private int everySeconds;

    @Option(
            names = "--verify-every",
            paramLabel = "SECONDS",
            defaultValue = "3600",
            description =
                    "Interval at which --follow reads the whole export back, and repairs it (default: ${DEFAULT-VALUE}).")
    private int verifySeconds;

    @Option(names = "--json", description = "Print each step as JSON.")
    private boolean json;

    @Mixin private BrokerOptions broker;

    @Override
    public Integer call() throws InterruptedException {
        var given = spec.commandLine().getParseResult();
        if (!follow
                && (given.hasMatchedOption("--every")
                        || given.hasMatchedOption("--verify-every"))) {
            throw new ParameterException(
                    spec.commandLine(), "--every and --verify-every need --follow");
        }
        if (everySeconds < 1 || verifySeconds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--every and --verify-every must be at least 1");
        }
        CyxConfig config = broker.awaitCluster("log");
        BackupStore target = ArchiveLocation.open(location, config);
        try (DiskBackup cluster = DiskBackup.ofCluster(config);
                var _ = follow ? Readers.join(BrokerLink.access(config.kafka()), "export") : null) {
            boolean isPrepared = false;
            do {
                try {
                    if (!isPrepared) {
                        ArchiveLocation.prepare(location, config);
                        isPrepared = true;
                    }
                    export(config, cluster, target);
                } catch (LogUnavailableException | KafkaException | IOException e) {
                    if (!follow) {
                        throw new OperatorException(
                                "the export failed: " + OperatorException.describe(e), e);
                    }
                    Terminal.note(spec, "waiting: " + e.getMessage());
                    Thread.sleep(Duration.ofSeconds(everySeconds));
                }
            } while (follow && !spec.commandLine().getOut().checkError());
        }
        return 0;
    }

    /**
     * Returns when the export is complete, the log has a new generation, or it is time for a new
     * session, which reads the export back.
     */
    private void export(CyxConfig config, BackupStore cluster, BackupStore target)
            throws IOException, InterruptedException {
        try (ExportSession session =
                new ExportSession(
                        BrokerLink.access(config.kafka()),
                        cluster,
                        target,
                        step -> Terminal.print(spec, json ? EventJson.render(step) : text(step)),
                        line -> Terminal.note(spec, line))) {
            if (!advance(session, false) && !follow && !json) {
                Terminal.print(spec, "nothing new since the last export");
            }
            long dueNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(verifySeconds);
            while (follow && !spec.commandLine().getOut().checkError()) {
                Thread.sleep(Duration.ofSeconds(everySeconds));
                if (!session.isCurrent() || System.nanoTime() - dueNs >= 0) {
                    return;
                }
                var _ = advance(session, true);
            }
        }
    }

    /** Returns whether there was anything new. Only a run that ends has verified the export. */
    private boolean advance(ExportSession session, boolean skipIdle)
            throws IOException, InterruptedException {
        Optional<StepManifest> last = session.run(skipIdle);
        if (last.isPresent() && !json) {
            Terminal.print(spec, "complete as of " + Instant.ofEpochMilli(last.get().createdMs()));
        }
        return last.isPresent();
    }

    private static String text(StepManifest step) {
        return String.format(
                Locale.ROOT, "step %d: %s", step.number(), Plural.of(step.recordCount(), "record"));
    }
}
