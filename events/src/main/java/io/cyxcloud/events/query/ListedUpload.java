package io.cyxcloud.events.query;

import io.cyxcloud.events.value.UploadId;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a multipart upload listing.
 *
 * @param owner owner id; null for the bucket owner
 */
public record ListedUpload(
        String key, UploadId upload, long startedMs, String storageClass, @Nullable String owner) {}
