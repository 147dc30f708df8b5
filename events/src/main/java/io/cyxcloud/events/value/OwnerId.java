package io.cyxcloud.events.value;

import java.util.UUID;

/**
 * Identifies the holder of a stream reference: an object version, or a multipart upload together
 * with the object created from it.
 */
public record OwnerId(UUID value) {
    public static OwnerId of(VersionId version) {
        return new OwnerId(version.value());
    }

    public static OwnerId of(UploadId upload) {
        return new OwnerId(upload.value());
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
