package io.cyxcloud.events.integrity;

/** The conditions that raise an {@link Alert}. The lower-case name labels the alert's metric. */
public enum AlertKind {
    /** The log lost records from which other records or state were derived. */
    LOG_DIVERGED,
    /** A record that CyxCloud did not write was skipped. */
    QUARANTINED_RECORD,
    /**
     * A fold has stopped at a record that newer software wrote. A kind that only newer software
     * knows is read as this one.
     */
    UPGRADE_REQUIRED,
    /** A clock differs from log time by more than log time may advance in one step. */
    CLOCK_JUMP,
    /** The log is not being backed up or truncated. */
    CHECKPOINTS_FAILING,
    /** Purged data may still be on a disk after {@code history.purgeDeadline}. */
    PURGE_OVERDUE,
    /** Disks have no capacity for new shards. */
    DISKS_FULL,
    /** A broker's disk is nearly full. */
    BROKER_DISK_LOW,
    /** A replica of the log is down or behind. */
    LOG_REPLICA_DOWN,
    /** A bucket's replication keeps failing, so its recovery point does not advance. */
    REPLICATION_FAILING,
    /** A replication's target lacks versions that are not tried again, or differs in them. */
    REPLICATION_EXCEPTIONS
}
