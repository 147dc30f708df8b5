package io.cyxcloud.events.value;

/** Whether a key's current version is also the current one at the replication's target. */
public enum CurrentAtTarget {
    /** No difference is known. A noncurrent version always has this value. */
    ASSUMED,
    /** It became current when a newer version was deleted, which the target may still have. */
    UNCHECKED,
    /** The target has another current version or delete marker. */
    DIFFERENT
}
