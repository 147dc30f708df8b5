package io.cyxcloud.placement.api;

import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.placement.api.query.Expiry;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of a version lookup: an object, a delete marker, or nothing.
 *
 * @param versioned whether the bucket is or was versioned
 * @param expiry when a lifecycle rule expires the current version; null if never, or if a specific
 *     version was requested
 * @param purgedMs the log time of the key's last purge in Unix ms, if an as-of read for an earlier
 *     time found nothing; otherwise 0
 * @param latestTags for an as-of read: the latest tags of the version found and the tags of the
 *     key's current object, where they differ from the row's; otherwise empty
 * @param copyLease when a copy can share the streams of the version, or for an as-of read, when a
 *     restore can share its pack entry; null if it has none
 */
public record FoundVersion(
        @Nullable ObjectRow row,
        @Nullable MarkerRow marker,
        boolean versioned,
        @Nullable Expiry expiry,
        long purgedMs,
        List<Map<String, String>> latestTags,
        @Nullable CopyLease copyLease) {
    public FoundVersion {
        latestTags = List.copyOf(latestTags);
    }
}
