package io.cyxcloud.placement.restore;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A state of a bucket: at a time, in a snapshot, or now. Reads block and fail as those of {@link
 * Metadata} do, so a time before the history window throws {@link OutOfHistoryException}.
 *
 * @param snapshot the snapshot's id; null for the bucket itself
 * @param timeMs a log time in Unix ms; 0 for a snapshot and for the present
 */
public record Point(@Nullable UUID snapshot, long timeMs) {
    public static final Point NOW = new Point(null, 0);

    /** Returns the point at a log time in Unix ms, which must be positive. */
    public static Point at(long timeMs) {
        if (timeMs <= 0) {
            throw new IllegalArgumentException("expected a time after 1970");
        }
        return new Point(null, timeMs);
    }

    public static Point of(BucketId snapshot) {
        return new Point(snapshot.value(), 0);
    }

    /** Returns a page of the objects that have a prefix and follow a key. */
    public ObjectPage list(Metadata metadata, BucketId bucket, String prefix, String after) {
        var query = new ListQuery(source(bucket), prefix, "", after, ListQuery.KEYS_MAX);
        return timeMs == 0 ? metadata.list(query) : metadata.listAsOf(query, timeMs);
    }

    FoundVersion find(Metadata metadata, BucketId bucket, String key) {
        return timeMs == 0
                ? metadata.find(source(bucket), key, null)
                : metadata.findAsOf(bucket, key, timeMs);
    }

    /**
     * Returns an object's annotations without inline bytes, or empty if they are no longer known.
     */
    Optional<List<Annotation>> annotations(
            Metadata metadata, BucketId bucket, String key, ObjectRow object) {
        Optional<List<AnnotationRow>> found =
                timeMs == 0
                        ? metadata.annotations(source(bucket), key, object, null)
                        : metadata.annotationsAsOf(bucket, key, object, timeMs);
        return found.map(rows -> rows.stream().map(AnnotationRow::annotation).toList());
    }

    BucketId source(BucketId bucket) {
        return snapshot == null ? bucket : new BucketId(snapshot);
    }
}
