package io.cyxcloud.placement.api.query;

import org.jspecify.annotations.Nullable;

/**
 * An entry of an object listing.
 *
 * @param etag ETag without quotes
 * @param owner owner id; null for the bucket owner
 * @param sinceMs log time of the object's last change, Unix ms; 0 if unknown
 * @param checksum checksum algorithm and type; null for none
 */
public record ListedObject(
        String key,
        long sizeBytes,
        String etag,
        long modifiedMs,
        String storageClass,
        long sinceMs,
        @Nullable String owner,
        @Nullable ListedChecksum checksum) {
    /** Creates an entry whose log time is unknown. */
    public ListedObject(
            String key, long sizeBytes, String etag, long modifiedMs, String storageClass) {
        this(key, sizeBytes, etag, modifiedMs, storageClass, 0, null, null);
    }
}
