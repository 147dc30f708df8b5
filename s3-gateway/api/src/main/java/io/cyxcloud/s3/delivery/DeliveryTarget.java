package io.cyxcloud.s3.delivery;

import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.S3Call;

/**
 * Validates the target bucket for access logs or inventory reports. It must have the same owner as
 * the source bucket, and the requester must be allowed to write every key that it delivers.
 */
public final class DeliveryTarget {
    private DeliveryTarget() {}

    /**
     * Looks up and validates the target bucket.
     *
     * @param source the bucket that the logs or reports describe
     * @param prefix the key prefix of delivered objects
     * @param error the error for a target that is missing or has a different owner
     * @throws io.cyxcloud.s3.protocol.core.S3Exception the given error, or AccessDenied
     */
    public static BucketRow require(
            S3Call call, BucketRow source, String bucket, String prefix, S3Error error) {
        BucketRow target = call.backend().metadata().bucket(bucket).orElse(null);
        if (target == null) {
            throw error.failure().with("TargetBucket", bucket);
        }
        if (!target.owner().equals(source.owner())) {
            throw error.failure(
                            "The owner of the bucket and of the target bucket must be the same.")
                    .with("TargetBucket", bucket);
        }
        if (!call.authorizer()
                .allows(target, RequiredPermission.onEveryKey(prefix, Action.PUT_OBJECT))) {
            throw S3Error.ACCESS_DENIED.failure(
                    "Access Denied. The delivery needs s3:PutObject on every key with its prefix.");
        }
        return target;
    }
}
