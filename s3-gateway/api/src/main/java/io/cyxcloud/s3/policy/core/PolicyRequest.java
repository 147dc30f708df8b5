package io.cyxcloud.s3.policy.core;

/**
 * One action on one resource to authorize.
 *
 * @param resource the ARN of the bucket or object
 * @param afterLookup whether the request is evaluated again after the object lookup, before it
 *     takes effect
 */
public record PolicyRequest(
        Requester requester,
        Action action,
        String resource,
        ConditionValues values,
        boolean afterLookup) {
    /** Creates a request that is evaluated only once. */
    public PolicyRequest(
            Requester requester, Action action, String resource, ConditionValues values) {
        this(requester, action, resource, values, false);
    }

    /** Returns the ARN of a bucket, or of an object if the name is followed by {@code /key}. */
    public static String arn(String bucket) {
        return "arn:aws:s3:::" + bucket;
    }
}
