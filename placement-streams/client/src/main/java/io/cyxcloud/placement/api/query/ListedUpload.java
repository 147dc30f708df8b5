package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.object.UploadChecksum;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a multipart upload listing.
 *
 * @param owner owner id; null for the bucket owner
 * @param initiator owner id of the user who started the upload; null if anonymous
 * @param checksum checksum algorithm and type that the upload was created with; null for none
 * @param versioned whether versioning was enabled when the upload started
 */
public record ListedUpload(
        String key,
        UploadId upload,
        long startedMs,
        String storageClass,
        @Nullable String owner,
        @Nullable String initiator,
        @Nullable UploadChecksum checksum,
        boolean versioned) {
    /** Returns the S3 version id of the future object, or null without versioning. */
    public @Nullable VersionName name() {
        return versioned ? ExactVersion.ofUpload(upload.version()) : null;
    }
}
