package io.cyxcloud.cli.log;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.reconcile.BackupLead;
import io.cyxcloud.tools.reconcile.LogReconciliation;
import io.cyxcloud.tools.reconcile.LostChanges;
import io.cyxcloud.tools.restore.NodeBackup;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Recovers from a lost log tail. */
@Command(
        name = "reconcile",
        description = "Rebuild all metadata from the log after the brokers lost records.",
        footer = {
            "Run it when 'cyxcloud status' reports that the event log lost records. It saves the"
                    + " lost changes that it can still identify, then derives all events and state"
                    + " again from the commands in the log. If the log is truncated, it starts from a"
                    + " checkpoint, and needs the key file and the nodes. S3 requests fail with 503 during the"
                    + " rebuild. No command and no shard is deleted. If it is interrupted, run it"
                    + " again.",
            "Examples:",
            "  cyxcloud log reconcile --dry-run",
            "  cyxcloud log reconcile --yes --report lost-changes.jsonl"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ReconcileCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private BrokerOptions broker;

    @Option(
            names = "--dry-run",
            description = "Print the lost changes as JSON lines; change nothing.")
    private boolean dryRun;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description =
                    "Append the lost changes to this file. Default: lost-changes-GENERATION.jsonl"
                            + " in the current directory.")
    private @Nullable Path report;

    @Option(names = "--force", description = "Rebuild even if no loss was detected.")
    private boolean force;

    @Option(
            names = "--accept-loss",
            description = "Rebuild even if the backup has records that the log has lost.")
    private boolean acceptsLoss;

    @Option(names = "--yes", description = "Skip the confirmation.")
    private boolean yes;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    /**
     * The outcome of the command.
     *
     * @param report the file with the lost changes; null if there are none
     */
    private record Result(boolean rebuilt, long lostChanges, @Nullable String report) {
        @Override
        public String toString() {
            if (!rebuilt) {
                return "No loss was detected, and nothing was changed. --force rebuilds anyway.";
            }
            String lost =
                    report == null
                            ? "No lost change could be identified. Changes made just before the"
                                    + " failure may be missing."
                            : "%,d lost changes are listed in %s. Repeat those that matter, above all changes to users, access keys and policies."
                                    .formatted(lostChanges, report);
            return String.join(
                    "\n",
                    "Metadata matches the log again, and shard deletion has resumed.",
                    lost,
                    "Next: run 'cyxcloud verify',"
                            + " and run 'cyxcloud projection reset' if you use the projection.");
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        CyxConfig config = broker.awaitBroker("log");
        CyxConfig.Kafka kafka = config.kafka();
        try (LogReconciliation reconciliation = new LogReconciliation(kafka, this::progress);
                NodeBackup backup = NodeBackup.ofCluster(config)) {
            if (dryRun) {
                PrintWriter out = spec.commandLine().getOut();
                long count = LostChanges.find(kafka, out::println, this::progress);
                out.flush();
                progress("%,d lost changes found".formatted(count));
            } else {
                Terminal.printResult(spec, json, reconcile(kafka, reconciliation, backup));
            }
            return 0;
        } catch (LogUnavailableException | KafkaException e) {
            throw new OperatorException(
                    "the reconciliation did not finish: %s. Run it again when the brokers respond"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    private Result reconcile(
            CyxConfig.Kafka kafka, LogReconciliation reconciliation, NodeBackup backup)
            throws IOException, InterruptedException {
        IntegrityState state = reconciliation.state();
        if (state.isIntact() && !force) {
            return new Result(false, 0, null);
        }
        if (state.finding() != null) {
            progress("detected: " + state.finding());
        }
        if (!acceptsLoss) {
            requireLogCoversBackup(kafka, backup, state.generation());
        }
        if (!yes
                && !Terminal.confirm("S3 requests fail during the rebuild. Rebuild all metadata")) {
            throw new OperatorException("nothing was changed");
        }
        Path file =
                report != null ? report : Path.of("lost-changes-" + state.generation() + ".jsonl");
        long lostCount = saveLostChanges(kafka, file);
        try {
            reconciliation.run(backup);
        } catch (IOException e) {
            throw new OperatorException(
                    "the log is truncated, and its checkpoints cannot be read: " + e.getMessage(),
                    e);
        }
        reconciliation.awaitRebuild();
        return new Result(true, lostCount, lostCount == 0 ? null : file.toString());
    }

    private void requireLogCoversBackup(CyxConfig.Kafka kafka, NodeBackup backup, long generation) {
        List<String> behind;
        try {
            behind = BackupLead.find(BrokerLink.access(kafka), backup, generation, this::progress);
        } catch (IOException e) {
            throw new OperatorException(
                    "the backup may have the lost records, but cannot be read: %s. Provide the key file and start the nodes, or add --accept-loss"
                            .formatted(e.getMessage()),
                    e);
        }
        if (!behind.isEmpty()) {
            throw new OperatorException(
                    "the backup has records that %s lost, so nothing was changed. To keep them, stop all servers and run 'cyxcloud log recover --damaged' with all disks, which combines the backup with the log. With separate brokers, 'cyxcloud log recover' restores only the backup. --accept-loss discards them"
                            .formatted(String.join(", ", behind)));
        }
    }

    /** Saves the lost changes durably, because the rebuild deletes their events. */
    private long saveLostChanges(CyxConfig.Kafka kafka, Path file)
            throws IOException, InterruptedException {
        boolean created = DurableFiles.create(file, new byte[0], DurableFiles.OWNER_ONLY);
        long count;
        try (var lines =
                new PrintWriter(Files.newBufferedWriter(file, StandardOpenOption.APPEND))) {
            count = LostChanges.find(kafka, lines::println, this::progress);
            if (lines.checkError()) {
                throw new OperatorException(
                        "cannot write " + file + "; use --report for another file");
            }
        }
        DurableFiles.sync(file);
        if (created && count == 0) {
            Files.delete(file);
        }
        return count;
    }

    private void progress(String line) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(line);
        err.flush();
    }
}
