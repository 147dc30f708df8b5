package io.cyxcloud.cli.log;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.archive.ArchiveLocation;
import io.cyxcloud.tools.archive.ExportSession;
import io.cyxcloud.tools.restore.NodeBackup;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Copies the event log to another system. */
@Command(
        name = "export",
        description =
                "Export the event log, continuing from the previous export to the same location.",
        footer = {
            "If the log is truncated beyond the last step, the export starts from a copy of the"
                    + " newest checkpoint and the archive. That needs the key file and the nodes. An"
                    + " interrupted export is safe: the next run resumes it.",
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
            description = "Directory or s3://BUCKET/PREFIX. Use one location per cluster.")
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

    @Option(names = "--json", description = "Print each step as JSON.")
    private boolean json;

    @Mixin private BrokerOptions broker;

    @Override
    public Integer call() throws InterruptedException {
        CyxConfig config = broker.awaitCluster("log");
        BackupStore target = ArchiveLocation.open(location);
        try (NodeBackup cluster = NodeBackup.ofCluster(config)) {
            do {
                try {
                    export(config, cluster, target);
                } catch (LogUnavailableException | KafkaException | IOException e) {
                    if (!follow) {
                        throw new OperatorException("the export failed: " + e.getMessage(), e);
                    }
                    LogReport.progress(spec, "waiting: " + e.getMessage());
                    Thread.sleep(Duration.ofSeconds(everySeconds));
                }
            } while (follow && !spec.commandLine().getOut().checkError());
        }
        return 0;
    }

    /** Returns when the export is complete, or the log has a new generation. */
    private void export(CyxConfig config, BackupStore cluster, BackupStore target)
            throws IOException, InterruptedException {
        try (ExportSession session =
                new ExportSession(
                        BrokerLink.access(config.kafka()),
                        cluster,
                        target,
                        step -> LogReport.print(spec, LogReport.step(step, json)),
                        line -> LogReport.progress(spec, line))) {
            if (session.run(false).isEmpty() && !follow && !json) {
                LogReport.print(spec, "nothing new since the last export");
            }
            while (follow && !spec.commandLine().getOut().checkError()) {
                Thread.sleep(Duration.ofSeconds(everySeconds));
                if (!session.isCurrent()) {
                    return;
                }
                var _ = session.run(true);
            }
        }
    }
}
