package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.UploadId;
import org.jspecify.annotations.Nullable;

/**
 * Specifies one page of incomplete multipart uploads, sorted by key and then by upload id.
 *
 * @param prefix required key prefix; empty for all keys
 * @param delimiter groups keys into common prefixes at its first occurrence after the prefix; empty
 *     for none
 * @param keyMarker exclusive start key, or empty for the first page; with an upload id marker,
 *     later uploads of this key are included
 * @param uploadsMax maximum number of uploads and common prefixes combined, 0 to 1,000
 */
public record UploadsQuery(
        BucketId bucket,
        String prefix,
        String delimiter,
        String keyMarker,
        @Nullable UploadId uploadIdMarker,
        int uploadsMax) {
    public UploadsQuery {
        if (uploadsMax < 0 || uploadsMax > ListQuery.KEYS_MAX) {
            throw new IllegalArgumentException("uploadsMax " + uploadsMax + ": expected 0..1000");
        }
    }
}
