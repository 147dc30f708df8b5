package io.cyxcloud.events.object;

import io.cyxcloud.events.value.UploadId;
import org.jspecify.annotations.Nullable;

/**
 * The object or part that a stream was written for, as known before its first byte.
 *
 * @param bucket bucket name
 * @param upload the multipart upload that the part belongs to; null for a simple object
 * @param partNumber part number; 0 for a simple object
 * @param attributes reduced to those that salvage keeps, and the encryption, which it needs to read
 *     the bytes
 */
public record StreamOrigin(
        String bucket,
        String key,
        @Nullable UploadId upload,
        int partNumber,
        ObjectAttributes attributes) {
    public StreamOrigin {
        attributes =
                AttributePath.SALVAGE
                        .carry(attributes, ObjectAttributes.DEFAULT)
                        .withEncryption(attributes.encryption());
        if ((upload == null) != (partNumber == 0)) {
            throw new IllegalArgumentException(
                    "part number " + partNumber + " is invalid for upload " + upload);
        }
    }

    /** Returns the origin of a whole object. */
    public static StreamOrigin of(String bucket, String key, ObjectAttributes attributes) {
        return new StreamOrigin(bucket, key, null, 0, attributes);
    }

    /** Returns this origin for one part of the object. */
    public StreamOrigin asPart(UploadId of, int number) {
        return new StreamOrigin(bucket, key, of, number, attributes);
    }
}
