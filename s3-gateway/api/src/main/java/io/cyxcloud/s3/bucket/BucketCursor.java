package io.cyxcloud.s3.bucket;

import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.placement.api.row.BucketRow;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the results of consecutive bucket queries, one page at a time. Not thread-safe. */
final class BucketCursor {
    private final Metadata metadata;
    private final Deque<FindBuckets> queries;
    private final Deque<BucketRow> page = new ArrayDeque<>();

    /**
     * Creates a cursor without reading anything.
     *
     * @param queries each finds only names after those of the previous one
     */
    BucketCursor(Metadata metadata, List<FindBuckets> queries) {
        this.metadata = metadata;
        this.queries = new ArrayDeque<>(queries);
    }

    /** Returns the current bucket, or null at the end. */
    @Nullable BucketRow peek() {
        while (page.isEmpty() && !queries.isEmpty()) {
            FindBuckets query = queries.removeFirst();
            BucketsResponse response = metadata.buckets(query);
            page.addAll(response.rows());
            if (response.truncated()) {
                queries.addFirst(query.pageAfter(page.getLast().name()));
            }
        }
        return page.peekFirst();
    }

    /** Moves past this name, and returns whether the results have it. */
    boolean skipPast(String name) {
        for (BucketRow row = peek(); row != null && row.name().compareTo(name) <= 0; row = peek()) {
            page.removeFirst();
            if (row.name().equals(name)) {
                return true;
            }
        }
        return false;
    }
}
