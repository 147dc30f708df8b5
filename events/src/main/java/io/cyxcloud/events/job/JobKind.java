package io.cyxcloud.events.job;

import java.util.Locale;

/** The kinds of job. */
public enum JobKind {
    MIGRATION,
    REPLICATION,
    /** Takes and expires a bucket's scheduled snapshots. */
    SCHEDULE,
    /** Restores a time or a snapshot. It is the only kind of which a bucket can have several. */
    RESTORE,
    /** Concerns the whole cluster. */
    REWRAP;

    /** Returns the id of a bucket's job. For an empty name, this is the prefix of all such ids. */
    public String id(String bucket) {
        return name().toLowerCase(Locale.ROOT) + (this == REWRAP ? "" : "/" + bucket);
    }

    /** Returns whether such a job never ends, and runs until it is removed. */
    public boolean isContinuous() {
        return this == REPLICATION || this == SCHEDULE;
    }

    /** Returns whether the rate is in bytes per second. Otherwise it is in items per second. */
    public boolean copiesBytes() {
        return this == MIGRATION || this == REPLICATION;
    }
}
