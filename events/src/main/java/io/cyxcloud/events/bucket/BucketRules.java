package io.cyxcloud.events.bucket;

import org.jspecify.annotations.Nullable;

/**
 * The versioning and object lock settings of a bucket, which the object decider needs.
 *
 * @param revision change counter, starting at 1; 0 if the rules were never changed
 * @param objectLock whether versions may have a retention or a legal hold; cannot be disabled again
 * @param defaultRetention retention for new versions whose writer specifies none; null for no
 *     default
 * @param replicated whether the bucket has a replication configuration
 */
public record BucketRules(
        long revision,
        BucketVersioning versioning,
        boolean objectLock,
        @Nullable DefaultRetention defaultRetention,
        boolean replicated) {
    /** Sets {@code replicated} to false. */
    public BucketRules(
            long revision,
            BucketVersioning versioning,
            boolean objectLock,
            @Nullable DefaultRetention defaultRetention) {
        this(revision, versioning, objectLock, defaultRetention, false);
    }

    /** The rules of a newly created bucket. */
    public static final BucketRules NONE =
            new BucketRules(0, BucketVersioning.UNVERSIONED, false, null);

    public BucketRules {
        if (objectLock && versioning != BucketVersioning.ENABLED) {
            throw new IllegalArgumentException("object lock requires versioning");
        }
        if (defaultRetention != null && !objectLock) {
            throw new IllegalArgumentException("a default retention requires object lock");
        }
    }

    /** Returns whether versioning is or was enabled, so that a key may have several versions. */
    public boolean isVersioned() {
        return versioning != BucketVersioning.UNVERSIONED;
    }
}
