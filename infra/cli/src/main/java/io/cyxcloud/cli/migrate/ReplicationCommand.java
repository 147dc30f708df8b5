package io.cyxcloud.cli.migrate;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.replication.ReplicationApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.TargetOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.jobs.replication.ReplicationProgress;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Registers replication targets, and waits for their replication. */
@Command(
        name = "replication",
        description = "Keep a copy of a bucket in another cluster or S3 store.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "Examples:",
            "  cyxcloud replication add photos --target-profile standby",
            "  cyxcloud replication wait photos"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class ReplicationCommand {

    private static final int POLLS_PER_REPORT = 3;
    private static final int EXIT_FAILED = 3;
    private static final int EXIT_EXCEPTIONS = 4;

    @Spec private CommandSpec spec;

    @Command(
            name = "add",
            description = "Register or replace a bucket's target, and start to replicate.",
            footer =
                    "Both buckets need versioning. Unless the bucket has rules, it gets one for all versions and delete markers, including the existing ones. The cluster stores the target's key pair, encrypted.")
    void add(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket,
            @Mixin TargetOptions target,
            @Option(
                            names = "--target-bucket",
                            paramLabel = "NAME",
                            description = "Bucket at the target. Default: the same name.")
                    @Nullable String targetBucket,
            @Option(names = "--no-rules", description = "Leave the rules to PutBucketReplication.")
                    boolean noRules)
            throws IOException, InterruptedException {
        Terminal.print(
                spec,
                call(
                        admin,
                        ReplicationApi.ADD,
                        new ReplicationApi.AddTarget(
                                bucket,
                                target.store(),
                                Objects.requireNonNullElse(targetBucket, bucket),
                                noRules)));
    }

    @Command(
            name = "remove",
            description = "Remove a bucket's target and rules. The replicas stay.")
    void remove(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket)
            throws IOException, InterruptedException {
        JobApi.Job job = call(admin, ReplicationApi.REMOVE, new ReplicationApi.TargetName(bucket));
        Terminal.print(
                spec, bucket + " is no longer replicated" + AdminJobs.warning(job.warning()));
    }

    @Command(
            name = "wait",
            description = "Wait until the target has every write so far.",
            footer =
                    "Exit code: 0 if it has, 1 if the command failed, 3 after the timeout or if the replication is not running, 4 if it has all but the exceptions that are listed.")
    int await(
            @Option(
                            names = "--timeout",
                            paramLabel = "SECONDS",
                            defaultValue = "3600",
                            description = "Time after which to give up. Default: 3600.")
                    int timeoutSeconds,
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket)
            throws IOException, InterruptedException {
        try (AdminClient client = admin.openConsole()) {
            long startMs = Long.MAX_VALUE;
            for (int poll = 1; ; poll++) {
                JobApi.Job job =
                        client.call(JobApi.GET, new JobApi.JobId(JobKind.REPLICATION.id(bucket)));
                ReplicationProgress now = AdminJobs.result(job, ReplicationProgress.class);
                startMs = Math.min(startMs, now.atMs());
                boolean isReached = now.recoveryPointMs() >= startMs;
                if (isReached
                        || now.atMs() - startMs >= 1_000L * timeoutSeconds
                        || now.state() == ReplicationProgress.State.PAUSED
                        || now.state() == ReplicationProgress.State.NO_RULES) {
                    print(job);
                    return !isReached
                            ? EXIT_FAILED
                            : now.exceptionCount() > 0 ? EXIT_EXCEPTIONS : 0;
                }
                if (poll % POLLS_PER_REPORT == 0) {
                    print(job);
                }
            }
        }
    }

    @Command(
            name = "resync",
            description = "Compare every version with the target, and send those that it lacks.",
            footer =
                    "Exceptions are tried again. A key that was deleted or changed at the target becomes one. A CyxCloud target rejects versions that are older than a purge of their key there.")
    void resync(
            @Option(
                            names = "--replicas",
                            description =
                                    "Also send replicas, to refill the cluster that they came from. Versions that were deleted or purged only there come back.")
                    boolean replicas,
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket)
            throws IOException, InterruptedException {
        print(call(admin, ReplicationApi.RESYNC, new ReplicationApi.Resync(bucket, replicas)));
    }

    private static <Q extends Record, R> R call(
            AdminOptions admin, Endpoint<Q, R> endpoint, Q request)
            throws IOException, InterruptedException {
        try (AdminClient client = admin.openConsole()) {
            return client.call(endpoint, request);
        }
    }

    private void print(JobApi.Job job) {
        Terminal.print(spec, AdminJobs.describe(job));
    }
}
