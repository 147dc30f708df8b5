package io.cyxcloud.placement.client;

import io.cyxcloud.events.query.Expiry;
import io.cyxcloud.events.state.MarkerRow;
import io.cyxcloud.events.state.ObjectRow;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What there is of a key under a version's name: an object, a delete marker, or nothing.
 *
 * @param versioned whether the bucket is or was versioned
 * @param expiry when a lifecycle rule lets go of the current version; null for never, and of a
 *     version that was asked for by its name
 * @param erasedMs when something of the key was erased last, by the log's time, Unix ms, where
 *     nothing is found as of a time before; otherwise 0
 * @param latestTags for an as-of read: the latest tags of the version found and the tags of the
 *     key's current object, where they differ from the row's; otherwise empty
 */
public record FoundVersion(
        @Nullable ObjectRow row,
        @Nullable MarkerRow marker,
        boolean versioned,
        @Nullable Expiry expiry,
        long erasedMs,
        List<Map<String, String>> latestTags) {
    public FoundVersion {
        latestTags = List.copyOf(latestTags);
    }
}
