package io.cyxcloud.jobs.migration;

import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.row.BucketRow;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a run needs to know about its target beyond the S3 API. Blocking and thread-safe.
 *
 * @param row null if the bucket does not exist, as in a dry run
 */
public record LocalBucket(Metadata metadata, @Nullable BucketRow row) {
    public static LocalBucket of(Metadata metadata, String name) {
        return new LocalBucket(metadata, metadata.bucket(name).orElse(null));
    }

    /** Returns whether clients have used the bucket since its settings were copied. */
    boolean readsThrough() {
        return row != null && Migration.attached(metadata, row.name()).isPresent();
    }

    /** Returns a test for the keys that clients change during a read-through, now or later. */
    Predicate<String> claimed() {
        return row != null && (readsThrough() || Migration.hasClaims(metadata, row.bucket()))
                ? this::isClaimed
                : _ -> false;
    }

    boolean isClaimed(String key) {
        return row != null && metadata.isClaimed(row.bucket(), key);
    }

    /** Returns a page of {@link Metadata#claims}. */
    ObjectPage claims(String after) {
        return row == null
                ? ObjectPage.EMPTY
                : metadata.claims(new ListQuery(row.bucket(), "", "", after, ListQuery.KEYS_MAX));
    }
}
