package io.cyxcloud.tools.audit.core;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName;

/** The object version or upload part that references a stream. */
public sealed interface StreamUse {
    String bucketName();

    BucketId bucket();

    String key();

    StreamManifest stream();

    /** A version of an object. */
    record OfVersion(
            String bucketName,
            BucketId bucket,
            String key,
            VersionName version,
            StreamManifest stream)
            implements StreamUse {}

    /** A part of an in-progress multipart upload. */
    record OfPart(
            String bucketName,
            BucketId bucket,
            String key,
            UploadId upload,
            int part,
            StreamManifest stream)
            implements StreamUse {}
}
