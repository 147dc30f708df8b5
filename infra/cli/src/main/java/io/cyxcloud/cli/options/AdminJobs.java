package io.cyxcloud.cli.options;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.OutageWait;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows the jobs of the admin API. */
public final class AdminJobs {
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(5);
    private static final int POLLS_PER_NOTICE = 10;

    private AdminJobs() {}

    /**
     * Starts a job, and returns its result. Ctrl-C cancels the job.
     *
     * @param onOutput receives the progress and the new lines, at least once per second
     * @throws OperatorException if the job does not succeed
     */
    public static <Q extends Record, R> R run(
            AdminOptions admin,
            Endpoint<Q, JobApi.Job> endpoint,
            Q request,
            Class<R> result,
            Consumer<JobApi.Output> onOutput)
            throws IOException, InterruptedException {
        try (AdminClient client = admin.open(endpoint.id())) {
            return run(client, endpoint, request, result, onOutput);
        }
    }

    /** Runs a job in the same way, on an open client. */
    public static <Q extends Record, R> R run(
            AdminClient client,
            Endpoint<Q, JobApi.Job> endpoint,
            Q request,
            Class<R> result,
            Consumer<JobApi.Output> onOutput)
            throws IOException, InterruptedException {
        JobApi.Job started = client.call(endpoint, request);
        Thread hook = new Thread(() -> cancel(client, started.id()), "cancel-job");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return result(requireFinished(follow(client, started, onOutput)), result);
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException e) {
                hook.join(); // The process is stopping, and the hook needs the client.
            }
        }
    }

    /** Parses a line of JSON from a job's output. */
    public static <T> T parse(String line, Class<T> type) {
        try {
            return Documents.fromResponse(type, line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a job's result so far. */
    public static <R> R result(JobApi.Job job, Class<R> type) {
        return parse(String.valueOf(job.result()), type);
    }

    /** Returns a job, or throws {@link OperatorException} if it has not finished. */
    public static JobApi.Job requireFinished(JobApi.Job job) {
        if (job.state() != JobState.FINISHED) {
            throw new OperatorException(isStored(job) ? describe(job) : job.message());
        }
        return job;
    }

    /** Returns one line about a job, which is safe to print. */
    public static String describe(JobApi.Job job) {
        String state =
                isQueued(job)
                        ? (job.idle() ? "idle" : "waiting for a worker")
                        : job.state().name().toLowerCase(Locale.ROOT);
        String rate =
                job.rate() == 0
                        ? ""
                        : "; at most %s/s"
                                .formatted(
                                        JobKind.valueOf(job.kind()).copiesBytes()
                                                ? new ByteSize(job.rate())
                                                : job.rate());
        String detail = job.message().isEmpty() ? job.description() : job.message();
        return Terminal.escape("%s: %s; %s%s".formatted(job.id(), state, detail, rate))
                + warning(job.warning());
    }

    /** Returns a warning as the end of a sentence that is safe to print, or an empty text. */
    public static String warning(@Nullable String warning) {
        return warning == null ? "" : "; " + Terminal.escape(warning);
    }

    private static boolean isStored(JobApi.Job job) {
        return Stream.of(JobKind.values()).anyMatch(kind -> kind.name().equals(job.kind()));
    }

    private static boolean isQueued(JobApi.Job job) {
        return isStored(job) && job.state() == JobState.RUNNING && job.worker().isEmpty();
    }

    /** Waits for the end of a job, also through a short outage. Ctrl-C leaves it running. */
    public static JobApi.Job follow(
            AdminClient client, JobApi.Job started, Consumer<JobApi.Output> onOutput)
            throws IOException, InterruptedException {
        long lineCount = 0;
        var outage = new OutageWait(System.err::println);
        for (int poll = 1; ; poll++) {
            var request = new JobApi.OutputRequest(started.id(), lineCount);
            JobApi.Output output = outage.retry(() -> client.call(JobApi.OUTPUT, request));
            JobApi.Job job = output.job();
            if (job.startedMs() != started.startedMs()) {
                throw new OperatorException("a later job has replaced " + job.id());
            }
            onOutput.accept(output);
            lineCount += output.lines().size();
            if (job.state().hasEnded()) {
                return job;
            }
            if (poll % POLLS_PER_NOTICE == 0 && (isQueued(job) || job.state() == JobState.PAUSED)) {
                System.err.println(describe(job));
            }
        }
    }

    private static void cancel(AdminClient client, String id) {
        FutureTask<JobApi.Job> request =
                new FutureTask<>(() -> client.call(JobApi.CANCEL, new JobApi.JobId(id)));
        Thread.startVirtualThread(request);
        try {
            var _ = request.get(CANCEL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            System.err.println("cyxcloud: job " + id + " may still be running; see 'cyxcloud job'");
        }
    }
}
