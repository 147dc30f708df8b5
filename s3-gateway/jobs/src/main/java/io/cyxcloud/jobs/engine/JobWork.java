package io.cyxcloud.jobs.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The work of one job on one worker. It starts at the stored cursor. A crash repeats whatever
 * followed that, so steps must be idempotent.
 */
public interface JobWork extends AutoCloseable {
    /** A record from which the work resumes. It is stored as JSON, and is also the job's result. */
    interface Cursor {
        /** Returns the number of finished items. */
        long count();

        /** Returns one line for people. */
        String summary();
    }

    /**
     * Does the next part of the work. One thread calls it, and an interrupt must end it. After an
     * {@link IOException} or an outage of the cluster, the job resumes later. Other exceptions fail
     * it, unless it is continuous.
     *
     * @return the time until the next step; empty if the job has finished, or is built in and idle
     */
    Optional<Duration> step() throws IOException, InterruptedException;

    /** Returns the current cursor. Any thread may call it, also during a step and after closing. */
    Cursor cursor();

    @Override
    default void close() {}
}
