package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionName;
import org.jspecify.annotations.Nullable;

/**
 * Specifies one page of a version listing, sorted by the UTF-8 bytes of the keys and then newest
 * first.
 *
 * @param prefix required key prefix; empty for all keys
 * @param delimiter groups keys into common prefixes at its first occurrence after the prefix; empty
 *     for none
 * @param keyMarker the page starts after all versions of this key, or after this common prefix;
 *     empty for the first page
 * @param versionMarker if not null, the page starts after this version of {@code keyMarker} instead
 * @param entriesMax maximum number of versions, delete markers and common prefixes combined, 0 to
 *     1,000
 */
public record VersionsQuery(
        BucketId bucket,
        String prefix,
        String delimiter,
        String keyMarker,
        @Nullable VersionName versionMarker,
        int entriesMax) {
    public VersionsQuery {
        if (entriesMax < 0 || entriesMax > ListQuery.KEYS_MAX) {
            throw new IllegalArgumentException("entriesMax " + entriesMax + ": expected 0..1000");
        }
        if (versionMarker != null && keyMarker.isEmpty()) {
            throw new IllegalArgumentException("a version marker requires a key marker");
        }
    }
}
