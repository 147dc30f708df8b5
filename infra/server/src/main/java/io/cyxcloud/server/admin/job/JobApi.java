package io.cyxcloud.server.admin.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.server.admin.api.Endpoint;
import io.cyxcloud.server.admin.api.None;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for long-running jobs. A caller sees its own jobs, and all with {@link
 * #MANAGE_ALL}.
 */
public final class JobApi {
    public static final String MANAGE_ALL = "admin:ManageAllJobs";

    public enum State {
        RUNNING,
        SUCCEEDED,
        FAILED,
        CANCELLED
    }

    /**
     * A job's progress.
     *
     * @param kind the id of the endpoint that started it
     * @param endedMs 0 while it runs
     * @param total the number of items; 0 if unknown
     * @param message the outcome, or the reason for a failure
     * @param result the final report, whose form the starting endpoint describes
     */
    public record Job(
            String id,
            String kind,
            String description,
            String caller,
            State state,
            long startedMs,
            long endedMs,
            long done,
            long total,
            String message,
            @Nullable JsonNode result) {}

    public record JobId(String id) {}

    /** Acknowledges the first {@code from} lines of a job's output. */
    public record OutputRequest(String id, long from) {}

    /** The next lines. They are the last if the job has ended. */
    public record Output(Job job, List<String> lines) {}

    /** The jobs, newest first and without their results. */
    public record JobList(List<Job> jobs) {}

    public static final Endpoint<None, JobList> LIST =
            Endpoint.get(
                            "listJobs",
                            "/jobs",
                            "admin:ListJobs",
                            None.class,
                            JobList.class,
                            "List the running and recent jobs of this console.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<JobId, Job> GET =
            Endpoint.get(
                            "getJob",
                            "/jobs/show",
                            "admin:ListJobs",
                            JobId.class,
                            Job.class,
                            "Return a job's progress or result. Waits up to a second for it to end.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<OutputRequest, Output> OUTPUT =
            Endpoint.get(
                            "getJobOutput",
                            "/jobs/output",
                            "admin:ListJobs",
                            OutputRequest.class,
                            Output.class,
                            "Return a job's output from a line index on, and discard the earlier lines. A job pauses while its output is unread.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<JobId, Job> CANCEL =
            Endpoint.post(
                            "cancelJob",
                            "/jobs/cancel",
                            "admin:CancelJob",
                            JobId.class,
                            Job.class,
                            "Stop a job. The changes that it has made remain.")
                    .with(Endpoint.Access.OWN);

    private JobApi() {}
}
