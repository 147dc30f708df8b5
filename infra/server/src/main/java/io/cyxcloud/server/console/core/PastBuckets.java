package io.cyxcloud.server.console.core;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeleted;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.BucketId;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reconstructs the buckets at a past time by undoing later events on the current buckets. */
public final class PastBuckets {
    /**
     * A bucket that existed at the requested time.
     *
     * @param current its current row; null if it has been deleted since
     * @param deletedMs time of deletion in Unix ms; 0 if it still exists
     */
    public record Bucket(String name, @Nullable BucketRow current, long deletedMs) {}

    private PastBuckets() {}

    /**
     * Returns the buckets that existed before the given events, sorted by name.
     *
     * @param rows bucket rows that reflect some or all of the events
     * @param since the events appended after the requested time
     */
    public static List<Bucket> before(Collection<BucketRow> rows, Collection<BucketEvent> since) {
        Map<BucketId, Bucket> buckets = new HashMap<>();
        rows.forEach(row -> buckets.put(row.bucket(), new Bucket(row.name(), row, 0)));
        for (BucketEvent event : since) {
            if (event instanceof BucketDeleted deleted) {
                buckets.put(deleted.bucket(), new Bucket(deleted.name(), null, deleted.atMs()));
            }
        }
        for (BucketEvent event : since) {
            if (event instanceof BucketCreated created) {
                buckets.remove(created.bucket());
            }
        }
        return buckets.values().stream().sorted(Comparator.comparing(Bucket::name)).toList();
    }
}
