package io.cyxcloud.cli.objects;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.bucket.BucketApi;
import io.cyxcloud.admin.history.HistoryApi;
import io.cyxcloud.admin.history.HistoryApi.RestoreResult;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.snapshot.SnapshotApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.QuotaOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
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
    private static final String POINT = "TIME|SNAPSHOT";

    @Spec private CommandSpec spec;

    /** The parameters that a comparison and a restore share. */
    static final class Scope {
        @Parameters(paramLabel = "BUCKET", description = "Bucket name.")
        String bucket = "";

        @Option(names = "--prefix", paramLabel = "P", description = "Only keys with this prefix.")
        @Nullable String prefix;

        @Option(names = "--json", description = "Print one JSON object per line.")
        boolean json;
    }

    @Command(
            name = "diff",
            description =
                    "List the keys that were added, changed or deleted since a time or a snapshot.")
    void diff(
            @Mixin AdminOptions admin,
            @Mixin Scope scope,
            @Option(
                            names = "--from",
                            required = true,
                            paramLabel = POINT,
                            description = "A time (ISO-8601 or Unix ms) or a snapshot's name.")
                    String from,
            @Option(
                            names = "--to",
                            paramLabel = POINT,
                            description = "Another of the same kind. Default: now.")
                    @Nullable String to)
            throws IOException, InterruptedException {
        try (AdminClient client = admin.open("bucket")) {
            String after = "";
            while (after != null) {
                var request =
                        new HistoryApi.DiffRequest(scope.bucket, scope.prefix, from, to, after);
                HistoryApi.Diff page = client.call(HistoryApi.DIFF, request);
                page.changes()
                        .forEach(one ->
                                Terminal.print(spec, scope.json ? Json.text(one) : describe(one)));
                after = page.next();
            }
        }
    }

    private static String describe(HistoryApi.Change one) {
        String kind =
                one.before() == null ? "added  " : one.after() == null ? "deleted" : "changed";
        return kind + " " + Terminal.escape(one.key());
    }

    @Command(
            name = "restore",
            description = "Restore a bucket's objects to a time or a snapshot.",
            footer = {
                "Deleted or overwritten objects are written again as new versions with the same data, metadata and tags. Objects added since then are deleted. Keys that are written or deleted during the restore are left alone. Ctrl-C cancels it, and it is safe to repeat.",
                "Exit code: 0 if everything was restored (or would be, with --dry-run); 1 if the restore failed or is incomplete."
            })
    int restore(
            @Mixin AdminOptions admin,
            @Mixin Scope scope,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = POINT,
                            description = "A time (ISO-8601 or Unix ms) or a snapshot's name.")
                    String to,
            @Option(
                            names = "--rate",
                            paramLabel = "N",
                            defaultValue = "0",
                            description = "Keys to change per second. 0 is no limit.")
                    int rate,
            @Option(names = "--dry-run", description = "Show the changes without applying them.")
                    boolean dryRun,
            @Option(names = "--no-wait", description = "Return once the restore has started.")
                    boolean noWait)
            throws IOException, InterruptedException {
        if (dryRun && noWait) {
            throw new OperatorException("give --dry-run or --no-wait, not both");
        }
        var request =
                new HistoryApi.RestoreRequest(
                        scope.bucket, scope.prefix, null, to, rate, dryRun, !noWait);
        if (noWait) {
            JobApi.Job job = admin.call(HistoryApi.RESTORE, request);
            Terminal.print(spec, scope.json ? Json.text(job) : AdminJobs.describe(job));
            return 0;
        }
        CommandLine line = spec.commandLine();
        var report = new RestoreReport(line.getOut(), line.getErr(), scope.json, System::nanoTime);
        RestoreResult result =
                AdminJobs.run(
                        admin, HistoryApi.RESTORE, request, RestoreResult.class, report::print);
        report.printSummary(result);
        return result.skipped() == 0 ? 0 : 1;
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
                "%s: %s; it has %d bytes in %s%n",
                name,
                QuotaOptions.text(new Quota(usage.quotaBytes(), usage.quotaObjects(), 0)),
                usage.sizeBytes(),
                Plural.of(usage.objects(), "object"));
        out.flush();
        return 0;
    }

    @Command(
            name = "fork",
            description = "Create a writable bucket that shares the objects of another.",
            footer =
                    "No data is copied. Writes to either bucket are invisible to the other, and either can be deleted first. The fork has the source's owner and the Deny statements of its policy, but no versioning or locks. Policies of users that name only the source do not restrict the fork.")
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
        Terminal.print(spec, "created " + name + ", a fork of " + source);
    }
}
