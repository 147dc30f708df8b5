package io.cyxcloud.events.job;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The kinds of job. */
public enum JobKind {
    MIGRATION,
    REPLICATION,
    /** Takes and expires a bucket's scheduled snapshots. */
    SCHEDULE,
    /** Restores a time or a snapshot. It is the only kind of which a bucket can have several. */
    RESTORE,
    /** Concerns the whole cluster. */
    REWRAP,
    /** Moves inline objects into packs, and rewrites packs. */
    PACKING,
    /** Moves versions to the storage classes of their lifecycle rules. */
    TRANSITIONS,
    /** Writes the inventory reports of all buckets. */
    INVENTORY,
    /** Stores a notification target and its credentials. It is never run, and never listed. */
    NOTIFICATION;

    /** The kinds that workers run. */
    public static final List<JobKind> RUNNABLE =
            Stream.of(values()).filter(kind -> kind != NOTIFICATION).toList();

    /** Returns the id of a bucket's job. For an empty name, this is the prefix of all such ids. */
    public String id(String bucket) {
        return name().toLowerCase(Locale.ROOT)
                + (this == REWRAP || this == NOTIFICATION || isBuiltIn() ? "" : "/" + bucket);
    }

    /** Returns whether every cluster has one such job, which nobody starts, pauses or removes. */
    public boolean isBuiltIn() {
        return this == PACKING || this == TRANSITIONS || this == INVENTORY;
    }

    /** Returns whether such a job never ends, and runs until it is removed. */
    public boolean isContinuous() {
        return this == REPLICATION || this == SCHEDULE || isBuiltIn();
    }

    /** Returns whether the rate is in bytes per second. Otherwise it is in items per second. */
    public boolean copiesBytes() {
        return this == MIGRATION || this == REPLICATION;
    }
}
