package io.cyxcloud.jobs.engine;

import io.cyxcloud.events.bucket.BucketCommand.SaveJob;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.MetadataQuery.FindJobs;
import io.cyxcloud.placement.api.query.MetadataResponse.JobsResponse;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.runtime.error.OperatorException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads and changes the jobs in the log. Blocking and thread-safe; fails as {@link Metadata} does.
 */
public record JobStore(Metadata metadata) {
    private static final int ATTEMPTS_MAX = 10;
    private static final int PAGE_JOBS = 500;

    /** Returns the jobs whose ids have a prefix, sorted and fetched lazily. */
    public Stream<JobRow> list(String prefix) {
        return list(prefix, "", false);
    }

    /** Returns those whose ids also follow one, optionally without the paused and ended ones. */
    public Stream<JobRow> list(String prefix, String after, boolean runningOnly) {
        Function<String, JobsResponse> read =
                from -> metadata.jobs(new FindJobs(prefix, from, runningOnly, PAGE_JOBS));
        return Stream.iterate(
                        read.apply(after),
                        page -> !page.rows().isEmpty(),
                        page ->
                                page.truncated()
                                        ? read.apply(page.rows().getLast().id())
                                        : new JobsResponse(List.of(), false))
                .flatMap(page -> page.rows().stream());
    }

    /**
     * Creates, changes or removes a job atomically, and returns the result.
     *
     * @param change may be called several times; empty stands for no job
     * @throws OperatorException if the job's bucket does not exist
     */
    public Optional<JobRow> compute(String id, UnaryOperator<Optional<JobRow>> change) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Optional<JobRow> found = metadata.job(id);
            Optional<JobRow> changed = change.apply(found);
            if (changed.equals(found)) {
                return found;
            }
            CommandId revision = new CommandId(UUID.randomUUID());
            Optional<JobRow> next = changed.map(job -> job.withRevision(revision));
            var command =
                    new SaveJob(
                            revision,
                            next.or(() -> found).orElseThrow().spec().bucketName(),
                            id,
                            found.map(JobRow::revision).orElse(null),
                            next.orElse(null));
            if (!(metadata.execute(command) instanceof BucketRejected rejected)) {
                return next;
            }
            if (rejected.reason() != Rejection.PRECONDITION_FAILED) {
                throw new OperatorException("cannot save the job " + id + ": " + rejected.detail());
            }
        }
        throw new MetadataUnavailableException("the job " + id + " changes too often");
    }

    /** Changes a job as {@link #compute} does, if it exists. */
    public Optional<JobRow> update(String id, UnaryOperator<JobRow> change) {
        return compute(id, found -> found.map(change));
    }

    /**
     * Starts a job in place of any that has its id. A continuous one keeps its rate, and stays
     * paused.
     *
     * @throws OperatorException if a job that is not continuous has yet to end
     */
    public JobRow start(JobRow job) {
        return compute(
                        job.id(),
                        found -> Optional.of(found.map(old -> successor(old, job)).orElse(job)))
                .orElseThrow();
    }

    private static JobRow successor(JobRow old, JobRow job) {
        if (job.spec().kind().isContinuous()) {
            return job.replacing(old).withState(old.state()).withRate(old.rate());
        }
        requireEnded(old);
        return job.replacing(old);
    }

    /** Throws {@link OperatorException} unless a job has ended. */
    public static void requireEnded(JobRow job) {
        if (!job.state().hasEnded()) {
            throw new OperatorException(
                    "the job %s has not ended; see 'cyxcloud job', and wait or cancel it"
                            .formatted(job.id()));
        }
    }

    /** Returns whether a job or one of its shares has a worker that has yet to leave it. */
    public boolean hasWorker(JobRow job) {
        return Stream.concat(Stream.of(job), shares(job))
                .anyMatch(one -> !one.lease().owner().isEmpty());
    }

    /** Returns the jobs among which a continuous job has divided its work. */
    public Stream<JobRow> shares(JobRow job) {
        return job.spec().kind().isContinuous() ? list(job.id() + "/") : Stream.empty();
    }

    /** Removes a job, if it exists. */
    public void remove(String id) {
        var _ = compute(id, _ -> Optional.empty());
    }

    /** Returns a job's cursor, or empty if it has saved none. */
    public static <T> Optional<T> cursor(JobRow job, Class<T> type) {
        return Optional.of(job.progress().cursor())
                .filter(text -> !text.isEmpty())
                .map(text -> Json.parse(text, type));
    }
}
