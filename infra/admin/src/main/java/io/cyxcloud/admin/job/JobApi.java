package io.cyxcloud.admin.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for jobs. A caller sees its own jobs. Those of a migration, a replication or
 * snapshots follow the permissions of that feature, and the others need {@link #MANAGE_ALL}.
 */
public final class JobApi {
    public static final String MANAGE_ALL = "admin:ManageAllJobs";

    /** Below this, a connection could be idle for so long that a server closes it. */
    private static final long BYTE_RATE_MIN = 256 << 10;

    /**
     * A job's progress.
     *
     * @param kind a {@link JobKind}; for a report, the id of the endpoint that started it
     * @param worker the worker that has saved it within a lease; empty if none has, or for a report
     * @param idle whether it has nothing to do now, and so needs no worker
     * @param rate the limit per second, in bytes for a copy and otherwise in items; 0 for none
     * @param updatedMs when a worker last saved it, or when a report ended
     * @param total the number of items; 0 if unknown
     * @param message the progress or the outcome, and the reason for a failure
     * @param result the report so far, whose form the starting endpoint describes
     * @param warning present if the request has stopped the job, but a write can still arrive
     */
    public record Job(
            String id,
            String kind,
            String description,
            String caller,
            JobState state,
            String worker,
            boolean idle,
            long rate,
            long startedMs,
            long updatedMs,
            long done,
            long total,
            String message,
            @Nullable JsonNode result,
            @Nullable String warning) {}

    public record JobId(String id) {}

    /** Acknowledges the first {@code from} lines of a job's output. */
    public record OutputRequest(String id, long from) {}

    /** The next lines. They are the last if the job has ended. */
    public record Output(Job job, List<String> lines) {}

    /** Selects the jobs whose ids have a prefix, such as {@code migration/}. */
    public record JobsRequest(@Nullable String prefix, @Nullable String after) {}

    /** A page of jobs. The first begins with this console's reports, without their results. */
    public record JobList(List<Job> jobs, @Nullable String next) {}

    /** An absent field keeps its value. */
    public record JobUpdate(String id, @Nullable Boolean paused, @Nullable Long rate) {}

    public static final Endpoint<JobsRequest, JobList> LIST =
            Endpoint.get(
                            "listJobs",
                            "/jobs",
                            "admin:ListJobs",
                            JobsRequest.class,
                            JobList.class,
                            "List a page of the running and recent jobs.")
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
                            "Return a job's output from a line index on, and discard the earlier lines. A job waits for a while if its output is unread.")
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

    public static final Endpoint<JobUpdate, Job> UPDATE =
            Endpoint.post(
                            "updateJob",
                            "/jobs/update",
                            "admin:UpdateJob",
                            JobUpdate.class,
                            Job.class,
                            "Pause, resume or throttle a job.")
                    .with(Endpoint.Access.OWN);

    private JobApi() {}

    /** Throws {@link AdminException} if a kind of job cannot have this rate limit. */
    public static void checkRate(JobKind kind, long rate) {
        if (rate != 0 && kind == JobKind.SCHEDULE) {
            throw AdminException.invalid("a schedule has no rate");
        }
        if (rate != 0 && rate < (kind.copiesBytes() ? BYTE_RATE_MIN : 1)) {
            throw AdminException.invalid(
                    "the rate must be at least %s per second, or 0 for no limit"
                            .formatted(kind.copiesBytes() ? "256KiB" : "1"));
        }
    }
}
