package io.cyxcloud.cli.migrate;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.OutageWait;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.migration.MigrationApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.jobs.migration.MigrationJob;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs the steps of a migration for several buckets. One that fails is a problem, and the others go
 * on.
 */
final class MigrationRuns {

    private interface Step {
        void run(String bucket) throws IOException, InterruptedException;
    }

    private final AdminClient client;
    private final RemoteStore source;
    private final long rate;
    private final boolean delete;
    private final MigrationReport report;
    private final Set<String> buckets;
    private final Map<String, JobApi.Job> started = new HashMap<>();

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
        JobApi.checkRate(JobKind.MIGRATION, rate);
        forEach(bucket -> {
            JobApi.Job job =
                    client.call(
                            MigrationApi.START,
                            new MigrationApi.StartRequest(
                                    source, bucket, delete, rate, readThrough, mode));
            started.put(bucket, job);
            report.print(bucket + ": started; 'cyxcloud job' shows its progress");
        });
    }

    void await() throws IOException, InterruptedException {
        forEach(bucket -> {
            JobApi.Job ended =
                    AdminJobs.follow(
                            client,
                            Objects.requireNonNull(started.get(bucket)),
                            output -> report.progress(AdminJobs.describe(output.job())));
            MigrationProgress reached =
                    AdminJobs.result(ended, MigrationJob.Position.class).progress();
            report.print(AdminJobs.describe(ended));
            report.addProblems(reached);
            if (ended.state() != JobState.FINISHED) {
                throw new OperatorException("the migration did not finish");
            }
            reached.findings().stream()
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
                            output -> report.addComparison(bucket, output));
            report.finish(bucket, mode, summary.totals());
        });
    }

    private void forEach(Step step) throws IOException, InterruptedException {
        for (String bucket : List.copyOf(buckets)) {
            try {
                step.run(bucket);
            } catch (OutageWait.ExpiredException e) {
                throw e; // Each other bucket would wait as long.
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
