package io.cyxcloud.cli.recovery;

import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.reconcile.BackupLead;
import io.cyxcloud.backup.reconcile.LogReconciliation;
import io.cyxcloud.backup.reconcile.LostChanges;
import io.cyxcloud.cli.options.OutputFiles;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.client.StateCounts;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.process.PinnedFile;
import io.cyxcloud.runtime.process.StartupWatch;
import io.cyxcloud.server.roles.LogGuard;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The recovery of a running cluster whose log has lost records. Blocking and not thread-safe.
 *
 * @param report a new file for the lost changes; null for the default
 * @param force whether to rebuild although no loss was detected
 * @param acceptsLoss whether to discard records that only the backup has
 */
record Reconciliation(
        CyxConfig config,
        @Nullable Path report,
        boolean force,
        boolean acceptsLoss,
        Consumer<String> progress) {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SERVICE_TIMEOUT = Duration.ofMinutes(2);

    /**
     * The outcome of the command.
     *
     * @param report the file with the lost changes; null if there are none
     */
    record Result(boolean rebuilt, long lostChanges, @Nullable String report) {
        @Override
        public String toString() {
            if (!rebuilt) {
                return "No loss was detected in this log, and nothing was changed. --force rebuilds anyway.\nIf it has replaced a lost log, stop all roles, empty the brokers, and give this command the disks' directories.";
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
                    "Next: run 'cyxcloud verify'.");
        }
    }

    /**
     * Inspects the log, and rebuilds the metadata if that is needed and approved.
     *
     * @param approval receives the plan
     * @return empty if the plan was not approved
     */
    Optional<Result> run(Predicate<String> approval) throws IOException, InterruptedException {
        try (LogReconciliation reconciliation = new LogReconciliation(config.kafka(), progress);
                DiskBackup backup = DiskBackup.ofCluster(config)) {
            return reconcile(reconciliation, backup, approval);
        }
    }

    private Optional<Result> reconcile(
            LogReconciliation reconciliation, DiskBackup backup, Predicate<String> approval)
            throws IOException, InterruptedException {
        CyxConfig.Kafka kafka = config.kafka();
        IntegrityState state = reconciliation.state();
        if (state.isIntact() && !force) {
            requireServed();
            return Optional.of(new Result(false, 0, null));
        }
        if (state.finding() != null) {
            progress.accept("detected: " + state.finding());
        }
        if (!acceptsLoss) {
            BackupLead.requireNone(BrokerLink.access(kafka), backup, state.generation(), progress);
        }

        Path file =
                report != null
                        ? report
                        : Path.of(
                                "lost-changes-%tF-%<tH%<tM%<tS.jsonl"
                                        .formatted(Instant.now().atZone(ZoneOffset.UTC)));
        if (!approval.test(
                "save the lost changes in %s, and rebuild all metadata from the log.%n  S3 requests fail meanwhile. No command and no shard is deleted."
                        .formatted(file))) {
            return Optional.empty();
        }
        long lostCount = saveLostChanges(kafka, file);
        if (lostCount == 0) {
            PinnedFile.delete(file);
        }
        try {
            reconciliation.run(backup);
        } catch (IOException e) {
            throw new OperatorException(
                    "the log is truncated, and its checkpoints cannot be read: " + e.getMessage(),
                    e);
        }
        reconciliation.awaitRebuild();
        requireServed();
        return Optional.of(new Result(true, lostCount, lostCount == 0 ? null : file.toString()));
    }

    /** An empty log in place of a lost one looks intact, but no instance serves it. */
    private void requireServed() throws InterruptedException {
        try (StateCounts metadata = ProcessContext.stateCounts(config, QUERY_TIMEOUT)) {
            new StartupWatch(SERVICE_TIMEOUT, "see the log of the metadata instances", progress)
                    .await(() -> unavailability(metadata));
        }
    }

    private static Optional<String> unavailability(StateCounts metadata) {
        try {
            var _ = metadata.alerts(MetadataTable.BUCKETS, 1);
            return Optional.empty();
        } catch (MetadataUnavailableException e) {
            return Optional.of(
                    "the metadata does not respond (%s). %s"
                            .formatted(e.getMessage(), LogGuard.ADVICE));
        }
    }

    /** Saves the lost changes durably, because the rebuild deletes their events. */
    private long saveLostChanges(CyxConfig.Kafka kafka, Path file)
            throws IOException, InterruptedException {
        return OutputFiles.writeNew(
                file,
                channel -> {
                    var lines =
                            new PrintWriter(Channels.newWriter(channel, StandardCharsets.UTF_8));
                    long count = LostChanges.find(kafka, lines::println, progress);
                    if (lines.checkError()) {
                        throw new OperatorException(
                                "cannot write " + file + "; use --report for another file");
                    }
                    return count;
                },
                DurableFiles.OWNER_ONLY);
    }
}
