package io.cyxcloud.placement.query;

import io.cyxcloud.placement.api.query.MetadataQuery;

/** Observes completed queries. Implementations must be thread-safe and must not block or throw. */
@FunctionalInterface
public interface QueryListener {
    /** The outcome of a query. */
    enum Outcome {
        /** The query was served. */
        DONE,
        /** Another instance owns the partition. */
        NOT_OWNER,
        /** The query timed out or failed. */
        UNAVAILABLE,
    }

    /**
     * Called when a query completes.
     *
     * @param durationNs the time until the response or, for a small query, until it was ready to be
     *     read
     */
    void onQueryCompleted(
            Class<? extends MetadataQuery> queryType, Outcome outcome, long durationNs);
}
