package io.cyxcloud.jobs.engine;

import io.cyxcloud.events.job.JobRow;
import java.io.IOException;
import java.util.function.Predicate;

/**
 * How a worker runs one kind of job.
 *
 * @param runsMax the number of such jobs that one worker runs at a time
 * @param hasWork whether a job has something to do now. Otherwise its lease is neither renewed nor
 *     taken over, so an idle cluster writes nothing to the log
 */
public record JobType(int runsMax, Predicate<JobRow> hasWork, Opener opener) {
    /** Prepares the work. It may fail as {@link JobWork#step} does. */
    public interface Opener {
        JobWork open(JobRun run) throws IOException, InterruptedException;
    }

    /** Returns the type of jobs that have work until they end. */
    public static JobType finite(int runsMax, Opener opener) {
        return new JobType(runsMax, _ -> true, opener);
    }

    /** Returns the type of jobs that never end, and so cannot wait for each other. */
    public static JobType continuous(Predicate<JobRow> hasWork, Opener opener) {
        return new JobType(Integer.MAX_VALUE, hasWork, opener);
    }
}
