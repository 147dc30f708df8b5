package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.VersionName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a version listing.
 *
 * @param entries the versions, sorted by key and then newest first
 * @param truncated whether more results follow
 * @param nextKeyMarker key marker for the next page: the last key or common prefix of this page
 * @param nextVersionMarker version marker for the next page; null after a common prefix, or if the
 *     page ends before it is full
 */
public record VersionPage(
        List<ListedVersion> entries,
        List<String> commonPrefixes,
        boolean truncated,
        String nextKeyMarker,
        @Nullable VersionName nextVersionMarker) {
    public static final VersionPage EMPTY = new VersionPage(List.of(), List.of(), false, "", null);

    public VersionPage {
        entries = List.copyOf(entries);
        commonPrefixes = List.copyOf(commonPrefixes);
    }

    public VersionPage withEntries(List<ListedVersion> some) {
        return new VersionPage(some, commonPrefixes, truncated, nextKeyMarker, nextVersionMarker);
    }
}
