package io.cyxcloud.tools.audit.core;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName;

/** The object version or upload part that references a stream. */
public sealed interface StreamUse {
    String bucketName();

    BucketId bucket();

    String key();

    StreamId stream();

    int chunkCount();

    /**
     * A version of an object.
     *
     * @param packed whether the stream is a pack, which other versions reference too
     */
    record OfVersion(
            String bucketName,
            BucketId bucket,
            String key,
            VersionName version,
            StreamId stream,
            int chunkCount,
            boolean packed)
            implements StreamUse {}

    /** A part of an in-progress multipart upload. */
    record OfPart(
            String bucketName,
            BucketId bucket,
            String key,
            UploadId upload,
            int part,
            StreamManifest manifest)
            implements StreamUse {
        @Override
        public StreamId stream() {
            return manifest.stream();
        }

        @Override
        public int chunkCount() {
            return manifest.chunkCount();
        }
    }
}
