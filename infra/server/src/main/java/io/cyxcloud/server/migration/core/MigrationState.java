package io.cyxcloud.server.migration.core;

/** The state of a migration. A finished one may have reported problems. */
public enum MigrationState {
    RUNNING,
    PAUSED,
    FINISHED,
    FAILED,
    CANCELLED;

    public boolean hasEnded() {
        return this != RUNNING && this != PAUSED;
    }
}
