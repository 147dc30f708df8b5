package io.cyxcloud.events.value;

/** A change of a snapshot or fork. */
public enum CloneStep {
    /**
     * Ends the pause of writes. Rejected if it has expired, because the cut may be inconsistent.
     */
    RESUME,
    /** Makes the clone ready with its lock, unless a snapshot already has its name. */
    CONFIRM,
    /** Extends the lock. */
    LOCK,
    /** Drops a clone that is not ready. */
    ABORT,
    /** Drops a clone that is not locked. */
    DROP,
    /** Removes some rows of a dropped clone, or gives a fork its own rows for some objects. */
    SWEEP
}
