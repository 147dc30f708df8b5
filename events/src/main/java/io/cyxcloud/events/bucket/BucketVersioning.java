package io.cyxcloud.events.bucket;

/** S3's versioning states. A bucket never returns to UNVERSIONED. */
public enum BucketVersioning {
    UNVERSIONED,
    ENABLED,
    SUSPENDED
}
