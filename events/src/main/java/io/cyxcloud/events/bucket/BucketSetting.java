package io.cyxcloud.events.bucket;

/**
 * The kinds of bucket configuration document. Documents are stored as submitted, except those that
 * object partitions apply: {@link Lifecycle} and {@link
 * io.cyxcloud.events.notification.BucketNotifications} are stored in the log's format.
 */
public enum BucketSetting {
    TAGGING,
    POLICY,
    CORS,
    LIFECYCLE,
    ACL,
    NOTIFICATION,
    ENCRYPTION,
    PUBLIC_ACCESS_BLOCK,
    OWNERSHIP_CONTROLS,
    WEBSITE,
    LOGGING,
    REPLICATION,
    ACCELERATE,
    REQUEST_PAYMENT,
    INVENTORY,
    /** A {@link io.cyxcloud.events.value.Quota} set by an operator. Not an S3 setting. */
    QUOTA,
    /** The name of a storage class, in UTF-8. */
    DEFAULT_STORAGE_CLASS,
    /** The names of the buckets that a fork descends from, one per line. Not an S3 setting. */
    FORK_SOURCES;

    /** Maximum document size. S3's largest document, a lifecycle with 1,000 rules, fits. */
    public static final int DOCUMENT_BYTES_MAX = 256 << 10;

    /** Returns whether the setting takes part in the decision of who can access the bucket. */
    public boolean controlsAccess() {
        return this == POLICY
                || this == ACL
                || this == PUBLIC_ACCESS_BLOCK
                || this == OWNERSHIP_CONTROLS;
    }
}
