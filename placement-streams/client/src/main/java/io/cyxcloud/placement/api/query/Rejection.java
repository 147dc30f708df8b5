package io.cyxcloud.placement.api.query;

/** The reason why a decider rejected a command. Every replay gives the same result. */
public enum Rejection {
    /**
     * A bucket deletion has fenced the partition. The metadata client handles this, so its callers
     * never see it.
     */
    BUCKET_FENCED,
    NO_SUCH_UPLOAD,
    /** A listed part does not exist or has a different ETag. */
    INVALID_PART,
    /** Listed parts are not in ascending order. */
    INVALID_PART_ORDER,
    /** A part other than the last is smaller than 5 MiB. */
    ENTITY_TOO_SMALL,
    /** An {@code If-Match} or {@code If-None-Match} condition failed. */
    PRECONDITION_FAILED,
    /** The key was written or deleted during a multipart upload that completes conditionally. */
    CONDITIONAL_CONFLICT,
    /** An {@code If-Match} condition refers to an object that does not exist. */
    NO_SUCH_KEY,
    /** The specified version does not exist. */
    NO_SUCH_VERSION,
    /** The version is a delete marker, which cannot have tags or a retention. */
    IS_DELETE_MARKER,
    /** A retention or a legal hold forbids the operation. */
    OBJECT_LOCKED,
    /** Retention and legal hold need a bucket with object lock. */
    LOCK_NOT_ENABLED,
    /** The bucket's versioning or object lock state does not allow the operation. */
    INVALID_BUCKET_STATE,
    BUCKET_EXISTS,
    /** The owner has reached the bucket limit in the command. */
    TOO_MANY_BUCKETS,
    /** The version has the maximum number of annotations. */
    TOO_MANY_ANNOTATIONS,
    NO_SUCH_BUCKET,
    BUCKET_NOT_EMPTY,
    /** A later attempt to delete the bucket superseded this one. */
    DELETION_SUPERSEDED,
    /** The object's checksum differs from the one that the client expects. */
    BAD_DIGEST,
    /** The commit arrived after the stream's lease ended, so its shards may have been deleted. */
    LEASE_EXPIRED,
    /** A key, a name or a count exceeds its limit. */
    INVALID_ARGUMENT,
    /** A clone is being cut, or the partition count switches. The client repeats the command. */
    WRITES_PAUSED,
    /** Another partition owns the key. The metadata client routes the command again. */
    WRONG_PARTITION,
    /** The sender began its work before a recovery of the log. The metadata client throws. */
    LOG_RECOVERED
}
