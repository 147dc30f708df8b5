package io.cyxcloud.cli.options;

import io.cyxcloud.events.json.Json;
import io.cyxcloud.server.admin.api.AdminClient;
import io.cyxcloud.server.admin.api.Documents;
import io.cyxcloud.server.admin.api.Endpoint;
import io.cyxcloud.server.admin.job.JobApi;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Follows the jobs of the admin API. */
public final class AdminJobs {
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(5);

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
        String id = client.call(endpoint, request).id();
        Thread hook = new Thread(() -> cancel(client, id), "cancel-job");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            JobApi.Job job = follow(client, id, onOutput);
            if (job.state() != JobApi.State.SUCCEEDED) {
                throw new OperatorException(job.message());
            }
            return Documents.fromResponse(result, Json.MAPPER.writeValueAsBytes(job.result()));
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

    private static JobApi.Job follow(
            AdminClient client, String id, Consumer<JobApi.Output> onOutput)
            throws IOException, InterruptedException {
        long lineCount = 0;
        while (true) {
            JobApi.Output output =
                    client.call(JobApi.OUTPUT, new JobApi.OutputRequest(id, lineCount));
            onOutput.accept(output);
            lineCount += output.lines().size();
            if (output.job().state() != JobApi.State.RUNNING) {
                return output.job();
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
            System.err.println(
                    "cyxcloud: job "
                            + id
                            + " may still be running; stop it on the console's Jobs page");
        }
    }
}
