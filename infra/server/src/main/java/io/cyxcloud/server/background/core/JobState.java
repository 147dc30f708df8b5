package io.cyxcloud.server.background.core;

/** The state of a migration or a restore. A finished one may have reported problems. */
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
