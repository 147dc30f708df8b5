package io.cyxcloud.events.object;

import org.jspecify.annotations.Nullable;

/**
 * What CreateMultipartUpload sets for the object that CompleteMultipartUpload creates.
 *
 * @param checksum checksum algorithm and type that the client requested; null for the default
 * @param initiator owner id of the user who started the upload; null if anonymous
 */
public record ObjectTemplate(
        ObjectAttributes attributes,
        @Nullable UploadChecksum checksum,
        @Nullable String initiator) {
    /** Returns the checksum of the object: the requested one, or else S3's default. */
    public UploadChecksum effectiveChecksum() {
        return checksum == null ? UploadChecksum.DEFAULT : checksum;
    }
}
