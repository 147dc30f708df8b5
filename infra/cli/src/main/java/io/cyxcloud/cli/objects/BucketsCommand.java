package io.cyxcloud.cli.objects;

import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.QuotaOptions;
import io.cyxcloud.cli.options.TimestampArgument;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.server.admin.api.AdminClient;
import io.cyxcloud.server.admin.api.Endpoint;
import io.cyxcloud.server.admin.bucket.BucketApi;
import io.cyxcloud.server.admin.history.HistoryApi;
import io.cyxcloud.server.admin.job.JobApi;
import io.cyxcloud.server.admin.snapshot.SnapshotApi;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Operator commands for buckets. */
@Command(
        name = "bucket",
        description = "Manage buckets: snapshots, forks, quotas and restores.",
        subcommands = SnapshotCommand.class)
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class BucketsCommand {
    @Spec private CommandSpec spec;

    @Command(
            name = "rewind",
            description =
                    "Restore a bucket's objects to a point in time within the history window.",
            footer = {
                "Deleted or overwritten objects are written again as new versions with the same"
                        + " data, metadata and tags. Objects added since then are deleted. Keys written"
                        + " during the restore are left unchanged. The command is safe to repeat.",
                "Exit code: 0 if everything was restored (or would be, with --dry-run); 1 if the"
                        + " restore failed or is incomplete."
            })
    int rewind(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "BUCKET", description = "Bucket name.") String name,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "T",
                            description = "Time to restore to (ISO-8601 or Unix milliseconds).")
                    String to,
            @Option(
                            names = "--prefix",
                            paramLabel = "P",
                            defaultValue = "",
                            description = "Restore only keys with this prefix.")
                    String prefix,
            @Option(names = "--dry-run", description = "Show the changes without applying them.")
                    boolean dryRun,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws IOException, InterruptedException {
        var request =
                new HistoryApi.RestoreRequest(
                        name, prefix, null, TimestampArgument.parseMs(to), dryRun, true);
        return restore(spec, admin, HistoryApi.RESTORE, request, json);
    }

    /** Runs a restore, prints its steps, and returns the exit code. */
    static <Q extends Record> int restore(
            CommandSpec spec,
            AdminOptions admin,
            Endpoint<Q, JobApi.Job> endpoint,
            Q request,
            boolean json)
            throws IOException, InterruptedException {
        RewindReport report =
                new RewindReport(
                        spec.commandLine().getOut(),
                        spec.commandLine().getErr(),
                        json,
                        System::nanoTime);
        var _ =
                AdminJobs.run(
                        admin, endpoint, request, HistoryApi.RestoreResult.class, report::print);
        report.printSummary();
        return report.isComplete() ? 0 : 1;
    }

    @Command(
            name = "quota",
            description = "Set or show a bucket's quota.",
            footer = "Gateways apply a change within seconds. Existing objects are not removed.")
    int quota(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "BUCKET", description = "Bucket name.") String name,
            @Mixin QuotaOptions options)
            throws IOException, InterruptedException {
        BucketApi.QuotaRequest change = options.forBucket(name);
        BucketApi.Usage usage =
                change.sizeBytes() != null || change.objects() != null
                        ? admin.call(BucketApi.SET_QUOTA, change)
                        : admin
                                .call(BucketApi.USAGE, new BucketApi.UsageRequest(List.of(name)))
                                .buckets()
                                .stream()
                                .findFirst()
                                .orElseThrow(() ->
                                        new OperatorException(
                                                "there is no bucket "
                                                        + name
                                                        + " that you may list"));
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                "%s: %s; it has %d bytes in %d objects%n",
                name,
                QuotaOptions.text(new Quota(usage.quotaBytes(), usage.quotaObjects(), 0)),
                usage.sizeBytes(),
                usage.objects());
        out.flush();
        return 0;
    }

    @Command(
            name = "fork",
            description = "Create a writable bucket that shares the objects of another.",
            footer =
                    "No data is copied. Writes to either bucket are invisible to the other, and either can be deleted first. The fork has the source's owner, and no policy, versioning or locks.")
    void fork(
            @Mixin AdminOptions admin,
            @Parameters(
                            index = "0",
                            paramLabel = "SOURCE[@SNAPSHOT]",
                            description = "A bucket, or one of its snapshots.")
                    String source,
            @Parameters(index = "1", paramLabel = "NEW", description = "Name of the new bucket.")
                    String name)
            throws IOException, InterruptedException {
        String[] parts = source.split("@", 2);
        try (AdminClient client = admin.openConsole()) {
            var _ =
                    client.call(
                            SnapshotApi.FORK,
                            new SnapshotApi.ForkRequest(
                                    parts[0], parts.length == 1 ? null : parts[1], name));
        }
        spec.commandLine().getOut().println("created " + name + ", a fork of " + source);
        spec.commandLine().getOut().flush();
    }
}
