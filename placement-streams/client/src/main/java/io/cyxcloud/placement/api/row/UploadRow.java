package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of an incomplete multipart upload.
 *
 * @param versioned whether versioning was enabled when the upload started
 * @param writeCount the key's write counter when the upload started
 * @param sliceBytes upper bound of the bytes that copied parts add to the object's record
 */
public record UploadRow(
        UploadId upload,
        ObjectTemplate template,
        long startedMs,
        CommandId lastCommand,
        boolean versioned,
        long writeCount,
        int sliceBytes) {
    public UploadRow withSliceBytes(int bytes) {
        return new UploadRow(
                upload, template, startedMs, lastCommand, versioned, writeCount, bytes);
    }

    /** Returns the S3 version id of the future object, or null without versioning. */
    public @Nullable VersionName name() {
        return versioned ? ExactVersion.ofUpload(upload.version()) : null;
    }
}
