package io.cyxcloud.jobs.replication;

/** Which versions a replication looks at. Each scope includes the earlier ones. */
public enum Scope {
    /** Those in the queue, up to the first that has failed. */
    PENDING,
    /** Those in the queue. */
    QUEUED,
    /** Also those from before the rules, or that another target has received. */
    EXISTING,
    /** Also those that the target has received but lost. */
    DELIVERED,
    /** Also replicas. It brings back those whose originals were deleted on purpose. */
    REPLICAS;

    boolean includes(Scope other) {
        return compareTo(other) >= 0;
    }
}
