package io.cyxcloud.cli.objects;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.history.HistoryApi;
import io.cyxcloud.admin.history.HistoryApi.RestoreResult;
import io.cyxcloud.admin.history.Points;
import io.cyxcloud.admin.history.UndeleteApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.cli.options.TimestampArgument;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.runtime.config.ConfigValue;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Brings back deleted objects, or a deleted bucket. */
@Command(
        name = "undelete",
        description = "Bring back deleted objects or a deleted bucket.",
        footer = {
            "It works within the history window, and never removes or overwrites anything. For s3://BUCKET it undoes the last run of deletions, such as that of 'rb --force', including deleted versions. It then prints the commands for earlier deletions.",
            "Exit code: 0 if everything came back (or would, with --dry-run); 1 otherwise, if the history may lack a part of the run, or if a key or prefix has nothing to undelete.",
            "Examples:",
            "  cyxcloud undelete s3://photos/cat.jpg",
            "  cyxcloud undelete --since 2h --dry-run s3://photos/2026/",
            "  cyxcloud undelete s3://photos"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UndeleteCommand implements Callable<Integer> {
    /** Counts up to 100,000 remaining keys, which takes seconds. */
    private static final int COUNTED_PAGES_MAX = 500;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "LOCATION",
            description =
                    "s3://BUCKET, s3://BUCKET/KEY or s3://BUCKET/PREFIX/. Default: list the deleted buckets.")
    private @Nullable String location;

    @Option(
            names = {"-r", "--recursive"},
            description = "Undelete all keys that start with LOCATION, even without a final '/'.")
    private boolean recursive;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description =
                    "Undo the deletions since a time (ISO-8601 or Unix ms), or within a duration such as 2h.")
    private @Nullable String since;

    @Option(
            names = "--bucket-id",
            paramLabel = "ID",
            description = "Choose among the buckets that had the name. Default: the latest.")
    private @Nullable String bucketId;

    @Option(names = "--dry-run", description = "Show what would come back.")
    private boolean dryRun;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Mixin private AdminOptions admin = new AdminOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (location == null && (recursive || dryRun || since != null || bucketId != null)) {
            throw new OperatorException("name what to undelete: s3://BUCKET or s3://BUCKET/KEY");
        }
        UndeleteApi.Request request = location == null ? null : request(location);
        try (AdminClient client = admin.open("undelete")) {
            return request == null ? listBuckets(client) : undelete(client, request);
        }
    }

    private UndeleteApi.Request request(String text) {
        Remote remote = TransferLocation.remote(text);
        boolean isPrefix = recursive || remote.key().endsWith("/");
        return new UndeleteApi.Request(
                remote.bucket(),
                isPrefix || remote.key().isEmpty() ? null : remote.key(),
                isPrefix ? remote.key() : null,
                since == null ? null : Long.valueOf(sinceMs(since)),
                null,
                bucketId,
                dryRun,
                true);
    }

    private static long sinceMs(String text) {
        if (Points.isUnixMs(text) || text.contains(":")) {
            return TimestampArgument.parseMs(text);
        }
        try {
            return System.currentTimeMillis() - ConfigValue.duration(text).toMillis();
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new OperatorException(
                    "invalid --since '%s': expected 2026-11-23T10:15:30Z, Unix ms or a duration such as 2h"
                            .formatted(text),
                    e);
        }
    }

    private int undelete(AdminClient client, UndeleteApi.Request request)
            throws IOException, InterruptedException {
        UndeleteApi.Started started = client.call(UndeleteApi.UNDELETE, request);
        if (started.undeletesBucket()) {
            Terminal.note(
                    spec,
                    "%s the bucket %s with its settings"
                            .formatted(dryRun ? "would undelete" : "undeleted", request.bucket()));
        }
        started.warnings().forEach(warning -> Terminal.note(spec, warning));
        CommandLine line = spec.commandLine();
        var report = new RestoreReport(line.getOut(), line.getErr(), json, System::nanoTime);
        RestoreResult result =
                AdminJobs.result(
                        AdminJobs.requireFinished(
                                AdminJobs.follow(client, started.job(), report::print)),
                        RestoreResult.class);
        report.printSummary(result);
        boolean isBucket = request.key() == null && request.prefix() == null;
        boolean foundNothing = result.changed() + result.skipped() == 0 && !result.resumed();
        Instant start = Instant.ofEpochMilli(started.sinceMs());
        if (!isBucket && foundNothing) {
            throw new OperatorException(
                    "nothing to undelete: no such key is deleted since %s.%s Earlier deletions are beyond --since or the history window, or precede the last change of your access; an administrator can undo the last kind"
                            .formatted(
                                    start, request.key() == null ? "" : " End a prefix with '/'."));
        }
        Terminal.note(spec, "this covers the deletions since " + start);
        boolean leavesKeys =
                isBucket
                        && reportRemaining(client, request.bucket(), started, result.skipped() > 0);
        boolean isPartial = started.isPartial() || (isBucket && reportOvertaken(client, started));
        return result.skipped() > 0 || isPartial || (foundNothing && leavesKeys) ? 1 : 0;
    }

    /** Returns whether the history has lost some of the deletions while the job ran. */
    private boolean reportOvertaken(AdminClient client, UndeleteApi.Started started)
            throws IOException, InterruptedException {
        long fromMs =
                client.call(HistoryApi.WINDOW, new HistoryApi.WindowRequest(null, null)).fromMs();
        if (fromMs > started.sinceMs()) {
            Terminal.note(
                    spec,
                    "objects may be missing: deletions before %s have left the history meanwhile"
                            .formatted(Instant.ofEpochMilli(fromMs)));
        }
        return fromMs > started.sinceMs();
    }

    /** Prints the commands for what stays deleted in a bucket, and returns whether keys do. */
    private boolean reportRemaining(
            AdminClient client, String bucket, UndeleteApi.Started started, boolean hasSkipped)
            throws IOException, InterruptedException {
        Long earlierMs = started.earlierVersionsMs();
        if (earlierMs != null) {
            Terminal.note(
                    spec,
                    "for versions that were deleted earlier, run: "
                            + commandSince(earlierMs, bucket));
        }
        if (dryRun) {
            return false; // All keys are still deleted, and the bucket may be too.
        }
        if (hasSkipped) {
            // --recursive would write new versions, and also undo the deletions that were meant.
            Terminal.note(
                    spec,
                    "for what was skipped, remove the cause, then run: "
                            + commandSince(started.sinceMs(), bucket));
        }
        long count = 0;
        String after = null;
        int pageCount = 0;
        do {
            UndeleteApi.Keys page =
                    client.call(
                            UndeleteApi.KEYS,
                            new UndeleteApi.KeysRequest(bucket, null, null, after));
            count += page.keys().size();
            after = page.next();
        } while (after != null && ++pageCount < COUNTED_PAGES_MAX);
        if (count > 0 || after != null) {
            Terminal.note(
                    spec,
                    String.format(
                            Locale.ROOT,
                            "keys that are still deleted: %,d%s%s",
                            count,
                            after == null ? "" : " or more",
                            hasSkipped
                                    ? ""
                                    : ". To undelete them, run: cyxcloud undelete --recursive s3://"
                                            + bucket));
        }
        return count > 0;
    }

    private String commandSince(long sinceMs, String bucket) {
        return "cyxcloud undelete %s--since %s s3://%s"
                .formatted(
                        bucketId == null ? "" : "--bucket-id " + bucketId + " ",
                        Instant.ofEpochMilli(sinceMs),
                        bucket);
    }

    private int listBuckets(AdminClient client) throws IOException, InterruptedException {
        String after = null;
        do {
            UndeleteApi.Buckets page =
                    client.call(UndeleteApi.BUCKETS, new UndeleteApi.BucketsRequest(null, after));
            for (UndeleteApi.Bucket one : page.buckets()) {
                Instant deleted =
                        Instant.ofEpochMilli(one.deletedMs()).truncatedTo(ChronoUnit.SECONDS);
                Terminal.print(
                        spec,
                        json
                                ? Json.text(one)
                                : "%s  %s  %s".formatted(deleted, one.id(), one.name()));
            }
            if (after == null && page.buckets().isEmpty()) {
                Terminal.note(spec, "the history has no deleted bucket that you may undelete");
            }
            after = page.next();
        } while (after != null);
        return 0;
    }
}
