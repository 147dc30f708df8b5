package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.UploadId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a multipart upload listing.
 *
 * @param entries the uploads, sorted by key and then by upload id
 * @param truncated whether more results follow
 * @param nextKeyMarker key marker for the next page: the last key or common prefix of this page
 * @param nextUploadIdMarker upload id marker for the next page; null after a common prefix
 */
public record UploadPage(
        List<ListedUpload> entries,
        List<String> commonPrefixes,
        boolean truncated,
        String nextKeyMarker,
        @Nullable UploadId nextUploadIdMarker) {
    public UploadPage {
        entries = List.copyOf(entries);
        commonPrefixes = List.copyOf(commonPrefixes);
    }
}
