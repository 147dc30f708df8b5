package io.cyxcloud.cli.objects;

import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.snapshot.SnapshotApi;
import io.cyxcloud.admin.status.StatusReport;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.jobs.snapshot.SnapshotSchedule;
import io.cyxcloud.runtime.config.ConfigValue;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manages the snapshots of a bucket. */
@Command(
        name = "snapshot",
        description = "Keep a bucket's objects as they are now, without copying them.",
        footer = {
            "EXCLUSIVE is the size of the objects that the bucket has replaced or deleted, and that only this snapshot or fork has.",
            "Examples:",
            "  cyxcloud bucket snapshot create photos before-cleanup",
            "  cyxcloud bucket snapshot photos",
            "  cyxcloud ls s3://photos--at--before-cleanup",
            "  cyxcloud bucket restore photos --to before-cleanup",
            "  cyxcloud bucket snapshot schedule photos --every 1d --keep 30 --lock 7d"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SnapshotCommand implements Callable<Integer> {
    private static final String UNTIL =
            "Prevent deletion and purge until this time (ISO-8601), even by root. This cannot be undone.";
    private static final int BUCKET_CHARS_MAX = 63;

    @Spec private CommandSpec spec;
    @Mixin private AdminOptions cluster;

    @Parameters(
            arity = "0..1", // picocli would otherwise require it before a subcommand too
            paramLabel = "BUCKET",
            description = "List this bucket's snapshots and forks.")
    private @Nullable String listed;

    @Option(names = "--quick", description = "Do not compute the exclusive space.")
    private boolean quick;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (listed == null) {
            throw new ParameterException(spec.commandLine(), "Missing required BUCKET or COMMAND");
        }
        SnapshotApi.Snapshots found =
                cluster.call(SnapshotApi.LIST, new SnapshotApi.SnapshotsRequest(listed, quick));
        if (json) {
            found.entries().forEach(one -> Terminal.print(spec, Documents.toJson(one).toString()));
            return 0;
        }
        String format =
                "%-"
                        + Math.max(
                                4,
                                found.entries().stream()
                                        .mapToInt(one -> one.name().length())
                                        .max()
                                        .orElse(0))
                        + "s  %-8s  %-20s  %11s  %10s  %10s  %s";
        Terminal.print(
                spec,
                found.entries().isEmpty()
                        ? "no snapshots; 'cyxcloud bucket snapshot create' takes one"
                        : format.formatted(
                                "NAME",
                                "KIND",
                                "CREATED",
                                "OBJECTS",
                                "SIZE",
                                "EXCLUSIVE",
                                "LOCKED UNTIL"));
        for (SnapshotApi.Entry one : found.entries()) {
            Terminal.print(
                    spec,
                    format.formatted(
                            one.name(),
                            one.fork() ? "fork" : "snapshot",
                            time(one.createdMs()),
                            one.objects(),
                            StatusReport.size(one.sizeBytes()),
                            one.exclusiveBytes() == null
                                    ? "-"
                                    : StatusReport.size(one.exclusiveBytes()),
                            one.lockedUntilMs() == 0 ? "-" : time(one.lockedUntilMs())));
        }
        Terminal.print(spec, describe(found.schedule()));
        return 0;
    }

    @Command(name = "create", description = "Take a snapshot.")
    void create(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket,
            @Parameters(index = "1", paramLabel = "SNAPSHOT", description = "Snapshot name.")
                    String name,
            @Option(names = "--lock-until", paramLabel = "T", description = UNTIL)
                    @Nullable String until)
            throws IOException, InterruptedException {
        String alias =
                admin.call(
                                SnapshotApi.CREATE,
                                new SnapshotApi.SnapshotRequest(
                                        bucket, name, until == null ? 0 : lockEndMs(until)))
                        .alias();
        Terminal.print(spec, "created; S3 clients can read it as the bucket " + alias);
        if (alias.length() > BUCKET_CHARS_MAX) {
            Terminal.print(
                    spec,
                    "some clients reject a name of more than 63 characters; give them a fork instead");
        }
    }

    @Command(name = "lock", description = "Lock a snapshot, or extend its lock.")
    void lock(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket,
            @Parameters(index = "1", paramLabel = "SNAPSHOT", description = "Snapshot name.")
                    String name,
            @Option(names = "--until", required = true, paramLabel = "T", description = UNTIL)
                    String until)
            throws IOException, InterruptedException {
        long untilMs = lockEndMs(until);
        var _ =
                admin.call(
                        SnapshotApi.LOCK, new SnapshotApi.SnapshotRequest(bucket, name, untilMs));
        Terminal.print(spec, name + " is locked until " + time(untilMs));
    }

    @Command(
            name = "delete",
            description = "Delete a snapshot.",
            footer = "Its forks stay. Its exclusive space is freed after the history window.")
    void delete(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket,
            @Parameters(index = "1", paramLabel = "SNAPSHOT", description = "Snapshot name.")
                    String name,
            @Option(names = "--yes", description = "Do not prompt for confirmation.") boolean yes)
            throws IOException, InterruptedException {
        if (!yes && !Terminal.confirm("Delete the snapshot %s of %s".formatted(name, bucket))) {
            throw new OperatorException("nothing was deleted");
        }
        var _ = admin.call(SnapshotApi.DELETE, new SnapshotApi.SnapshotName(bucket, name));
        Terminal.print(spec, "deleted " + name);
    }

    @Command(
            name = "schedule",
            description = "Take snapshots regularly, and delete the oldest of them.")
    void schedule(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
                    String bucket,
            @Option(
                            names = "--every",
                            paramLabel = "DURATION",
                            description = "Interval, such as 1h or 1d.")
                    @Nullable String every,
            @Option(
                            names = "--keep",
                            paramLabel = "N",
                            description = "Number of snapshots to keep, up to 400.")
                    @Nullable Integer keep,
            @Option(
                            names = "--lock",
                            paramLabel = "DURATION",
                            description = "Lock each snapshot for this long.")
                    @Nullable String lock,
            @Option(names = "--off", description = "Remove the schedule. Its snapshots stay.")
                    boolean off)
            throws IOException, InterruptedException {
        if (off ? every != null || keep != null || lock != null : every == null || keep == null) {
            throw new OperatorException("give --every and --keep, or only --off");
        }
        SnapshotSchedule schedule;
        try {
            schedule =
                    every == null || keep == null
                            ? null
                            : new SnapshotSchedule(
                                    minutes(every), keep, lock == null ? 0 : minutes(lock));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new OperatorException("invalid schedule: " + e.getMessage(), e);
        }
        var result =
                admin.call(SnapshotApi.SCHEDULE, new SnapshotApi.ScheduleRequest(bucket, schedule));
        Terminal.print(spec, describe(schedule) + AdminJobs.warning(result.warning()));
    }

    private static long minutes(String text) {
        Duration duration = ConfigValue.duration(text);
        if (!duration.equals(Duration.ofMinutes(duration.toMinutes()))) {
            throw new IllegalArgumentException(text + " is not a whole number of minutes");
        }
        return duration.toMinutes();
    }

    private static long lockEndMs(String text) {
        try {
            return Math.max(
                    1,
                    OffsetDateTime.parse(text.contains("T") ? text : text + "T00:00:00Z")
                            .toInstant()
                            .toEpochMilli());
        } catch (DateTimeException | ArithmeticException e) {
            throw new OperatorException(
                    "invalid time %s: expected a form such as 2030-01-31 or 2030-01-31T12:00:00Z"
                            .formatted(text),
                    e);
        }
    }

    private static String describe(@Nullable SnapshotSchedule schedule) {
        return schedule == null
                ? "schedule: none"
                : "schedule: every %s, keep %d%s"
                        .formatted(
                                duration(schedule.everyMinutes()),
                                schedule.keep(),
                                schedule.lockMinutes() == 0
                                        ? ""
                                        : ", each locked for " + duration(schedule.lockMinutes()));
    }

    private static String duration(long minutes) {
        return minutes % 1_440 == 0
                ? minutes / 1_440 + "d"
                : minutes % 60 == 0 ? minutes / 60 + "h" : minutes + "m";
    }

    private static String time(long ms) {
        return Instant.ofEpochSecond(ms / 1_000).toString();
    }
}
