package io.cyxcloud.events.job;

/**
 * The worker that runs a job.
 *
 * @param owner empty if there is none
 * @param epoch rises with each new owner and each restart of the job, and fences the earlier runs
 * @param renewedMs when a worker last saved the job, Unix ms; no lease expires by this time
 */
public record JobLease(String owner, long epoch, long renewedMs) {
    /** Returns the lease of the next epoch. */
    public JobLease next(String nextOwner) {
        return new JobLease(nextOwner, epoch + 1, renewedMs);
    }

    public JobLease released() {
        return new JobLease("", epoch, renewedMs);
    }
}
