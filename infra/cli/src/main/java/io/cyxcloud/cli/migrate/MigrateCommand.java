package io.cyxcloud.cli.migrate;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.migration.MigrationApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.migration.IdentityImport;
import io.cyxcloud.tools.migration.IdentityPlan;
import io.cyxcloud.tools.migration.MinioExport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Starts and verifies migrations. */
@Command(
        name = "migrate",
        description = "Move buckets and users in from MinIO or another S3 store.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "Examples:",
            "  cyxcloud migrate start --source-profile old --dry-run",
            "  cyxcloud migrate start --source-profile old --report report.jsonl",
            "  cyxcloud migrate iam old-iam-info.zip --root-user minioadmin"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class MigrateCommand {
    private static final String EXIT_CODES =
            "Exit code: 0 if there are no problems, 1 if the command failed, 3 if something differs or is not carried over.";

    @Spec private CommandSpec spec;

    @Command(
            name = "start",
            description =
                    "Copy buckets with their versions, times, ETags and settings, then verify them.",
            footer = {
                "The cluster does the copying, and continues after Ctrl-C or a restart. A second run copies only the difference. Unless the bucket reads through, do not run it after applications have begun to write here: it would bring back keys that they have deleted.",
                EXIT_CODES
            })
    int start(
            @Mixin AdminOptions admin,
            @Mixin RunOptions options,
            @Option(
                            names = "--dry-run",
                            description =
                                    "List what would be copied, and what cannot be. Changes nothing.")
                    boolean dryRun,
            @Option(
                            names = "--delete",
                            description =
                                    "Also delete the keys and versions that the source does not have.")
                    boolean delete,
            @Option(names = "--yes", description = "Do not prompt for confirmation of --delete.")
                    boolean yes,
            @Option(
                            names = "--no-wait",
                            description =
                                    "Return once the migrations have started, without verifying.")
                    boolean noWait,
            @Option(
                            names = "--read-through",
                            description =
                                    "Serve keys from the source until they are copied, so that applications can switch at once.")
                    boolean readThrough)
            throws IOException, InterruptedException {
        if (noWait && (dryRun || options.report != null || options.quick)) {
            throw new OperatorException(
                    "--no-wait cannot be combined with --dry-run, --report or --quick");
        }
        try (AdminClient client = admin.openConsole();
                MigrationReport report = report(options.report)) {
            MigrationRuns runs = new MigrationRuns(client, options, delete, report);
            if (dryRun) {
                runs.check(RunMode.DRY_RUN);
                return report.exitCode();
            }
            if (delete && !yes && !Terminal.confirm(runs.deletionPrompt())) {
                throw new OperatorException("nothing was migrated");
            }
            runs.start(RunMode.COPY, readThrough);
            if (!noWait) {
                runs.await();
                runs.check(options.verification());
            }
            return report.exitCode();
        }
    }

    @Command(
            name = "verify",
            description = "Compare buckets with their source, and list every difference.",
            footer = EXIT_CODES)
    int verify(
            @Mixin AdminOptions admin,
            @Mixin RunOptions options,
            @Option(
                            names = "--no-wait",
                            description =
                                    "Let the cluster verify, and continue after a restart. 'cyxcloud job --json' shows the totals and the first differences.")
                    boolean noWait)
            throws IOException, InterruptedException {
        if (noWait && options.report != null) {
            throw new OperatorException("--no-wait cannot be combined with --report");
        }
        try (AdminClient client = admin.openConsole();
                MigrationReport report = report(options.report)) {
            MigrationRuns runs = new MigrationRuns(client, options, false, report);
            if (noWait) {
                runs.start(options.verification(), false);
            } else {
                runs.check(options.verification());
            }
            return report.exitCode();
        }
    }

    @Command(
            name = "iam",
            description =
                    "Import MinIO's users with their secrets, groups, policies and service accounts.",
            footer = {
                "It only adds, so it is safe to repeat. An account whose restrictions cannot be kept gets no access key.",
                EXIT_CODES
            })
    int iam(
            @Mixin AdminOptions admin,
            @Parameters(
                            paramLabel = "FILE",
                            description = "Zip file from 'mc admin cluster iam export'.")
                    Path file,
            @Option(
                            names = "--root-user",
                            paramLabel = "NAME",
                            description = "MinIO's root user, to import its service accounts.")
                    @Nullable String rootUser,
            @Option(
                            names = "--missing-keys",
                            description =
                                    "Give the users of earlier runs the keys that they lack, even those that were deleted here.")
                    boolean missingKeys,
            @Option(
                            names = "--dry-run",
                            description = "List what would be imported, and what cannot be.")
                    boolean dryRun)
            throws IOException, InterruptedException {
        try (AdminClient client = admin.open("migrate");
                MigrationReport report = report(null)) {
            IdentityPlan plan = MinioExport.read(file, rootUser, report::add);
            int count = new IdentityImport(client, dryRun, missingKeys, report::add).run(plan);
            report.print(
                    "%s %s"
                            .formatted(
                                    Plural.of(count, "account"),
                                    dryRun ? "can be imported" : "imported"));
            return report.exitCode();
        }
    }

    @Command(
            name = "detach",
            description =
                    "Compare buckets with their source again, and stop reading through to it.",
            footer = {
                "A bucket with problems stays attached. Each problem is listed: it names what the bucket would lack, or show differently, without its source.",
                EXIT_CODES
            })
    int detach(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "BUCKET", arity = "1..*", description = "Bucket names.")
                    List<String> buckets,
            @Option(names = "--quick", description = RunOptions.QUICK) boolean quick,
            @Option(
                            names = "--accept-problems",
                            paramLabel = "COUNT",
                            description =
                                    "Detach one bucket although it has exactly this many problems, and give up what they name.")
                    long accepted)
            throws IOException, InterruptedException {
        if (accepted < 0 || (accepted > 0 && buckets.size() > 1)) {
            throw new OperatorException("--accept-problems takes a positive count, and one bucket");
        }
        try (AdminClient client = admin.openConsole();
                MigrationReport report = report(null)) {
            for (String bucket : buckets) {
                MigrationApi.Detachment result =
                        AdminJobs.run(
                                client,
                                MigrationApi.DETACH,
                                new MigrationApi.DetachRequest(bucket, quick, accepted, true),
                                MigrationApi.Detachment.class,
                                output -> report.addComparison(bucket, output));
                report.print(bucket + ": " + describe(result));
            }
            return report.exitCode();
        }
    }

    private static String describe(MigrationApi.Detachment result) {
        long problems = result.comparison().totals().problems();
        if (!result.detached()) {
            return "not detached, because of the %s above. Correct each and run 'cyxcloud migrate start' again, or give up what is named with --accept-problems %d"
                    .formatted(Plural.of(problems, "problem"), problems);
        }
        return problems == 0
                ? "detached"
                : "detached; what is named by the %s above is given up"
                        .formatted(Plural.of(problems, "problem"));
    }

    private MigrationReport report(@Nullable Path file) throws IOException {
        return new MigrationReport(spec.commandLine().getOut(), spec.commandLine().getErr(), file);
    }
}
