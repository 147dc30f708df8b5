package io.cyxcloud.cli.migrate;

import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.server.admin.api.AdminClient;
import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.admin.migration.MigrationApi;
import io.cyxcloud.server.background.core.JobState;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.migration.RemoteStore;
import io.cyxcloud.server.migration.core.MigrationFinding;
import io.cyxcloud.server.migration.core.RunMode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs the steps of a migration for several buckets. One that fails is a problem, and the others go
 * on.
 */
final class MigrationRuns {
    private static final Duration POLL = Duration.ofMillis(500);

    private interface Step {
        void run(String bucket) throws IOException, InterruptedException;
    }

    private final AdminClient client;
    private final RemoteStore source;
    private final long rate;
    private final boolean delete;
    private final MigrationReport report;
    private final Set<String> buckets;

    MigrationRuns(AdminClient client, RunOptions options, boolean delete, MigrationReport report)
            throws IOException, InterruptedException {
        this.client = client;
        this.source = options.source.forMigration();
        this.rate = RunOptions.parseRate(options.rate);
        this.delete = delete;
        this.report = report;
        this.buckets =
                new TreeSet<>(
                        options.buckets.isEmpty()
                                ? client.call(
                                                MigrationApi.SOURCE_BUCKETS,
                                                new MigrationApi.SourceRequest(source))
                                        .buckets()
                                : options.buckets);
        if (buckets.isEmpty()) {
            throw new OperatorException(source + " lists no buckets for this key pair; name them");
        }
    }

    String deletionPrompt() {
        return Terminal.escape(
                "Delete everything in %s that %s does not have"
                        .formatted(String.join(", ", buckets), source));
    }

    void start(RunMode mode, boolean readThrough) throws IOException, InterruptedException {
        forEach(bucket -> {
            var _ =
                    client.call(
                            MigrationApi.START,
                            new MigrationApi.StartRequest(
                                    source, bucket, delete, rate, readThrough, mode));
            report.print(bucket + ": started; 'cyxcloud migrate status' shows its progress");
        });
    }

    void await() throws IOException, InterruptedException {
        forEach(bucket -> {
            MigrationApi.Status ended = awaitEnd(bucket);
            report.printWithProblems(ended);
            if (ended.state() != JobState.FINISHED) {
                throw new OperatorException("the migration did not finish");
            }
            ended.summary().findings().stream()
                    .filter(one -> one.level() == MigrationFinding.Level.NOTE)
                    .forEach(report::add);
        });
    }

    void check(RunMode mode) throws IOException, InterruptedException {
        forEach(bucket -> {
            var request = new MigrationApi.CheckRequest(source, bucket, mode, delete, rate, true);
            MigrationApi.Summary summary =
                    AdminJobs.run(
                            client,
                            MigrationApi.CHECK,
                            request,
                            MigrationApi.Summary.class,
                            output -> {
                                output.lines()
                                        .forEach(line ->
                                                report.add(
                                                        AdminJobs.parse(
                                                                line, MigrationFinding.class)));
                                report.progress(
                                        "%s: %,d keys compared"
                                                .formatted(bucket, output.job().done()));
                            });
            report.finish(bucket, mode, summary.totals());
        });
    }

    private MigrationApi.Status awaitEnd(String bucket) throws IOException, InterruptedException {
        while (true) {
            try {
                MigrationApi.Status status =
                        client.call(MigrationApi.GET, new MigrationApi.ShowRequest(bucket));
                if (status.state().hasEnded()) {
                    return status;
                }
                report.progress(MigrationReport.line(status));
            } catch (AdminException e) {
                if (e.status() != 503) {
                    throw e;
                }
                report.progress("waiting for the cluster to respond");
            }
            Thread.sleep(POLL);
        }
    }

    private void forEach(Step step) throws IOException, InterruptedException {
        for (String bucket : List.copyOf(buckets)) {
            try {
                step.run(bucket);
            } catch (OperatorException e) {
                report.add(
                        new MigrationFinding(
                                MigrationFinding.Level.PROBLEM,
                                bucket,
                                "",
                                String.valueOf(e.getMessage())));
                buckets.remove(bucket);
            }
        }
    }
}
