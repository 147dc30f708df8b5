package io.cyxcloud.cli.migrate;

import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.TargetOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.server.admin.api.AdminClient;
import io.cyxcloud.server.admin.api.Documents;
import io.cyxcloud.server.admin.api.Endpoint;
import io.cyxcloud.server.admin.replication.ReplicationApi;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.replication.ReplicationProgress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Registers replication targets, and controls their replication. */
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
    private static final Duration POLL = Duration.ofMillis(500);
    private static final int POLLS_PER_REPORT = 6;
    private static final int EXIT_FAILED = 3;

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
        print(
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
        var _ = call(admin, ReplicationApi.REMOVE, new ReplicationApi.TargetName(bucket));
        print(bucket + " is no longer replicated");
    }

    @Command(name = "status", description = "Show each bucket's recovery point and backlog.")
    void status(
            @Mixin AdminOptions admin,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws IOException, InterruptedException {
        try (AdminClient client = admin.openConsole()) {
            List<ReplicationProgress> all = list(client);
            all.forEach(one ->
                    print(
                            json
                                    ? Documents.toJson(one).toString()
                                    : Terminal.escape(one.describe())));
            if (all.isEmpty() && !json) {
                print("no targets; 'cyxcloud replication add' registers one");
            }
        }
    }

    @Command(
            name = "wait",
            description = "Wait until the target has every write so far.",
            footer =
                    "Exit code: 0 if it has, 1 if the command failed, 3 after the timeout or if the replication is not running.")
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
                ReplicationProgress now =
                        list(client).stream()
                                .filter(one -> one.bucket().equals(bucket))
                                .findFirst()
                                .orElseThrow(() ->
                                        new OperatorException(
                                                bucket + " has no replication target"));
                startMs = Math.min(startMs, now.atMs());
                boolean isReached = now.recoveryPointMs() >= startMs;
                if (isReached
                        || now.atMs() - startMs >= 1_000L * timeoutSeconds
                        || now.state() == ReplicationProgress.State.PAUSED
                        || now.state() == ReplicationProgress.State.NO_RULES) {
                    print(now);
                    return isReached ? 0 : EXIT_FAILED;
                }
                if (poll % POLLS_PER_REPORT == 0) {
                    print(now);
                }
                Thread.sleep(POLL);
            }
        }
    }

    @Command(name = "pause", description = "Pause a replication. New versions are queued.")
    void pause(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket)
            throws IOException, InterruptedException {
        print(
                call(
                        admin,
                        ReplicationApi.UPDATE,
                        new ReplicationApi.UpdateTarget(bucket, true, null, false, false)));
    }

    @Command(name = "resume", description = "Continue a paused replication.")
    void resume(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket)
            throws IOException, InterruptedException {
        print(
                call(
                        admin,
                        ReplicationApi.UPDATE,
                        new ReplicationApi.UpdateTarget(bucket, false, null, false, false)));
    }

    @Command(name = "throttle", description = "Change the rate limit of a replication.")
    void throttle(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket,
            @Parameters(index = "1", paramLabel = "RATE", description = RunOptions.RATE)
                    String rate)
            throws IOException, InterruptedException {
        print(
                call(
                        admin,
                        ReplicationApi.UPDATE,
                        new ReplicationApi.UpdateTarget(
                                bucket, null, RunOptions.parseRate(rate), false, false)));
    }

    @Command(
            name = "resync",
            description = "Compare every version with the target, and send those that it lacks.")
    void resync(
            @Option(
                            names = "--replicas",
                            description =
                                    "Also send replicas, to refill the cluster that they came from. Versions that were deleted or erased only there come back.")
                    boolean replicas,
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket)
            throws IOException, InterruptedException {
        print(
                call(
                        admin,
                        ReplicationApi.UPDATE,
                        new ReplicationApi.UpdateTarget(bucket, null, null, true, replicas)));
    }

    private static List<ReplicationProgress> list(AdminClient client)
            throws IOException, InterruptedException {
        List<ReplicationProgress> all = new ArrayList<>();
        String after = "";
        while (after != null) {
            ReplicationApi.Targets page =
                    client.call(ReplicationApi.LIST, new ReplicationApi.TargetsRequest(after));
            all.addAll(page.targets());
            after = page.next();
        }
        return all;
    }

    private static <Q extends Record, R> R call(
            AdminOptions admin, Endpoint<Q, R> endpoint, Q request)
            throws IOException, InterruptedException {
        try (AdminClient client = admin.openConsole()) {
            return client.call(endpoint, request);
        }
    }

    private void print(ReplicationProgress progress) {
        print(Terminal.escape(progress.describe()));
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }
}
