package io.cyxcloud.events.value;

/** The progress of the replication of a version. */
public enum ReplicationStatus {
    /** It was written or changed, and is not yet at the target. */
    PENDING,
    /** It is at the target. */
    COMPLETED,
    /**
     * The target rejected it, or it cannot be read. It is tried again, unless it is an exception.
     */
    FAILED,
    /** It came from another bucket, and is not replicated further. */
    REPLICA,
    /** No rule selects it. */
    EXCLUDED
}
