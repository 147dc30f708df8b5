package io.cyxcloud.events.job;

/** The state of a job. A finished one may have reported problems. */
public enum JobState {
    RUNNING,
    PAUSED,
    FINISHED,
    FAILED,
    CANCELLED;

    public boolean hasEnded() {
        return this != RUNNING && this != PAUSED;
    }
}
