package io.cyxcloud.events.job;

import io.cyxcloud.events.value.CommandId;
import java.util.UUID;

/**
 * The stored state of a job.
 *
 * @param secret encrypted credentials; empty if there are none
 * @param rate the limit per second, see {@link JobKind#copiesBytes}; 0 for none
 * @param revision the id of the command that wrote this row
 */
public record JobRow(
        JobSpec spec,
        String secret,
        JobState state,
        long rate,
        JobLease lease,
        JobProgress progress,
        CommandId revision) {
    /** Returns a new job, which any worker may take. */
    public static JobRow of(JobSpec spec) {
        return new JobRow(
                spec,
                "",
                JobState.RUNNING,
                0,
                new JobLease("", 0, spec.startedMs()),
                JobProgress.startingAt(""),
                new CommandId(new UUID(0, 0)));
    }

    public String id() {
        return spec.id();
    }

    /** Changes the state, and discards the secret once it is not needed. */
    public JobRow withState(JobState next) {
        String kept = next.hasEnded() && !spec.keepsSecret() ? "" : secret;
        return new JobRow(spec, kept, next, rate, lease, progress, revision);
    }

    /**
     * Returns this job as the successor of another. The other's run is fenced, but keeps the lease
     * until it has stopped.
     */
    public JobRow replacing(JobRow old) {
        return withLease(old.lease.next(old.lease.owner()));
    }

    public JobRow withSecret(String next) {
        return new JobRow(spec, next, state, rate, lease, progress, revision);
    }

    public JobRow withRate(long next) {
        return new JobRow(spec, secret, state, next, lease, progress, revision);
    }

    public JobRow withLease(JobLease next) {
        return new JobRow(spec, secret, state, rate, next, progress, revision);
    }

    public JobRow withProgress(JobProgress next) {
        return new JobRow(spec, secret, state, rate, lease, next, revision);
    }

    public JobRow withRevision(CommandId next) {
        return new JobRow(spec, secret, state, rate, lease, progress, next);
    }
}
