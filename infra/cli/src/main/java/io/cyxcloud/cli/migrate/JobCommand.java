package io.cyxcloud.cli.migrate;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows and controls jobs of every kind. */
@Command(
        name = "job",
        description = "List and control jobs, such as migrations and restores.",
        footer = {
            "Examples:",
            "  cyxcloud job replication",
            "  cyxcloud job throttle migration/photos 50MiB"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class JobCommand implements Callable<Integer> {
    private static final String ID = "Job id, such as migration/photos.";

    @Spec private CommandSpec spec;
    @Mixin private AdminOptions admin;

    @Parameters(
            arity = "0..1",
            paramLabel = "PREFIX",
            description = "List only the jobs whose ids start with this.")
    private @Nullable String prefix;

    @Option(
            names = "--json",
            description = "Print one JSON object per line, with the first problems.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        // Reports, such as audits, have random ids.
        if (prefix != null && !prefix.matches("[0-9a-f-]+")) {
            requireKnownKind(prefix);
        }
        try (AdminClient client = admin.open("job")) {
            String after = "";
            while (after != null) {
                JobApi.JobList page =
                        client.call(JobApi.LIST, new JobApi.JobsRequest(prefix, after));
                if (after.isEmpty() && page.jobs().isEmpty() && !json) {
                    Terminal.print(spec, "no jobs");
                }
                page.jobs()
                        .forEach(job ->
                                Terminal.print(
                                        spec, json ? Json.text(job) : AdminJobs.describe(job)));
                after = page.next();
            }
        }
        return 0;
    }

    /** Without this check, a mistyped subcommand would be a prefix, and report "no jobs". */
    private void requireKnownKind(String start) {
        List<String> kinds = JobKind.RUNNABLE.stream().map(kind -> kind.id("")).toList();
        if (kinds.stream().noneMatch(kind -> kind.startsWith(start) || start.startsWith(kind))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "'%s' is not a subcommand, and job ids are hexadecimal or start with one of %s"
                            .formatted(start, String.join(", ", kinds)));
        }
    }

    @Command(name = "pause", description = "Pause a job.")
    void pause(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "JOB", description = ID) String id)
            throws IOException, InterruptedException {
        update(admin, new JobApi.JobUpdate(id, true, null));
    }

    @Command(name = "resume", description = "Continue a paused job.")
    void resume(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "JOB", description = ID) String id)
            throws IOException, InterruptedException {
        update(admin, new JobApi.JobUpdate(id, false, null));
    }

    @Command(name = "throttle", description = "Change the rate limit of a job.")
    void throttle(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "JOB", description = ID) String id,
            @Parameters(
                            index = "1",
                            paramLabel = "RATE",
                            description =
                                    "Per second: bytes for a migration or replication, such as 50MiB, and otherwise objects. 0 is no limit.")
                    String rate)
            throws IOException, InterruptedException {
        update(admin, new JobApi.JobUpdate(id, null, RunOptions.parseRate(rate)));
    }

    @Command(
            name = "cancel",
            description = "End a job. Its changes so far stay.",
            footer = "A migration also stops reading through, so only the copied objects stay.")
    void cancel(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "JOB", description = ID) String id)
            throws IOException, InterruptedException {
        JobApi.Job job = admin.call(JobApi.CANCEL, new JobApi.JobId(id));
        if (job.state().hasEnded() && job.state() != JobState.CANCELLED) {
            throw new OperatorException(
                    "nothing was cancelled, because the job has already ended. "
                            + AdminJobs.describe(job));
        }
        Terminal.print(spec, AdminJobs.describe(job));
    }

    private void update(AdminOptions admin, JobApi.JobUpdate change)
            throws IOException, InterruptedException {
        Terminal.print(spec, AdminJobs.describe(admin.call(JobApi.UPDATE, change)));
    }
}
