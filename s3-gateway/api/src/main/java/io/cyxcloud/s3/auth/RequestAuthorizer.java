package io.cyxcloud.s3.auth;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.BucketAccess;
import io.cyxcloud.s3.policy.core.BucketAcls;
import io.cyxcloud.s3.policy.core.BucketPolicy;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import io.cyxcloud.s3.policy.core.GlobalConditionValues;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.policy.core.Requester;
import io.cyxcloud.s3.policy.core.Sharing;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the sender of one request. The root key bypasses all policies. Thread-safe.
 *
 * @param regions the regions that buckets can be in
 * @param nowMs the request time in Unix ms
 * @param staleOk whether the request may be served from stale metadata
 * @param onEvaluation called each time that a permission is evaluated against policies
 */
public record RequestAuthorizer(
        BucketAccessCache policies,
        Authentication authentication,
        RequestHead head,
        Peer peer,
        Regions regions,
        long nowMs,
        boolean staleOk,
        Runnable onEvaluation) {
    /** Returns whether the sender has all required permissions in the bucket. */
    public boolean allows(BucketRow bucket, List<RequiredPermission> required) {
        Requester requester = requester();
        return requester == null || allows(bucket, requester, required);
    }

    /**
     * Returns whether the sender's identity policies explicitly deny any required permission.
     *
     * @param bucket the bucket name, or {@code *} if the operation has no bucket
     */
    public boolean denies(String bucket, List<RequiredPermission> required) {
        return denies(bucket, null, required);
    }

    private boolean denies(
            String bucket, @Nullable BucketRow row, List<RequiredPermission> required) {
        Requester requester = requester();
        return requester != null
                && required.stream()
                        .map(permission -> request(bucket, row, requester, permission))
                        .anyMatch(policyRequest ->
                                requester.policies().evaluate(policyRequest) == Verdict.DENIED);
    }

    /**
     * Evaluates the permissions that were deferred until the object lookup.
     *
     * @param objectAcl the object's ACL, or null if it has none
     * @param tags the object's tags; null leaves conditions on them for later
     * @param historical whether this is a past state of the object; stale reads are treated the
     *     same way
     */
    boolean allowsAfterLookup(
            BucketRow bucket,
            List<RequiredPermission> required,
            @Nullable Acl objectAcl,
            @Nullable Map<String, String> tags,
            boolean historical) {
        Requester requester = requester();
        if (requester == null) {
            return true;
        }
        BucketAccess access = policies.of(bucket);
        boolean owner = bucket.owner().equals(requester.ownerId());
        return required.stream()
                .filter(RequiredPermission::afterLookup)
                .allMatch(permission ->
                        access.allowsAfterLookup(
                                owner,
                                request(
                                        bucket.name(),
                                        bucket,
                                        requester,
                                        permission.withTags(tags)),
                                objectAcl,
                                historical || staleOk));
    }

    /**
     * Returns whether the sender may list a bucket, or read, write or delete some object in it.
     *
     * @param named whether the bucket's policy or ACL may concern the sender; if not, they are not
     *     read
     */
    public boolean mayUse(BucketRow bucket, boolean named) {
        Requester requester = requester();
        if (requester == null) {
            return true;
        }
        BucketAccess access =
                named
                        ? policies.of(bucket)
                        : new BucketAccess(null, false, BucketAcls.none(bucket.owner()));
        PolicyRequest listing =
                request(bucket.name(), bucket, requester, RequiredPermission.forListing(""));
        return Sharing.mayUse(access, bucket.name(), requester, listing.values());
    }

    /**
     * Returns whether a Deny in the sender's or the bucket's policy applies to any permission. It
     * is for an action that is the grant itself, such as a purge.
     */
    public boolean isDenied(BucketRow bucket, List<RequiredPermission> required) {
        Requester requester = requester();
        BucketPolicy policy = requester == null ? null : policies.of(bucket).policy();
        return denies(bucket.name(), bucket, required)
                || (requester != null
                        && policy != null
                        && required.stream()
                                .map(one -> request(bucket.name(), bucket, requester, one))
                                .anyMatch(request -> policy.evaluate(request) == Verdict.DENIED));
    }

    /**
     * Returns whether the sender may have the cluster use permissions for them, as a lifecycle rule
     * does. A Deny prevents that, except in a bucket policy that the sender could replace: on AWS,
     * owners deny all deletes in order to leave them to a rule.
     */
    public boolean mayDelegate(BucketRow bucket, List<RequiredPermission> required) {
        var replace = new RequiredPermission(Action.PUT_BUCKET_POLICY, null, null, false);
        return !isDenied(bucket, required)
                || (allows(bucket, List.of(replace))
                        && required.stream().noneMatch(one -> identityDenies(bucket, one)));
    }

    private boolean identityDenies(BucketRow bucket, RequiredPermission permission) {
        Requester requester = requester();
        return requester != null
                && requester
                                .policies()
                                .evaluate(request(bucket.name(), bucket, requester, permission))
                        == Verdict.DENIED;
    }

    /** Returns the bucket's ACL settings. */
    public BucketAcls acls(BucketRow bucket) {
        return policies.of(bucket).acls();
    }

    /** Returns the requester, or null for the root key. */
    private @Nullable Requester requester() {
        return switch (authentication) {
            case Authentication.Signed signed -> requester(signed.credential());
            case Authentication.Anonymous _ -> Requester.ANONYMOUS;
        };
    }

    private static @Nullable Requester requester(Credential credential) {
        return credential.root() ? null : credential.requester();
    }

    private PolicyRequest request(
            String bucket,
            @Nullable BucketRow row,
            Requester requester,
            RequiredPermission permission) {
        onEvaluation.run();
        return new PolicyRequest(
                requester,
                permission.action(),
                arn(bucket, permission),
                new RequestConditionValues(
                        new GlobalConditionValues(head, requester, peer, nowMs),
                        authentication,
                        // without a bucket, the resource is the requester's own account
                        row == null ? requester.ownerId() : row.owner(),
                        regions.regionOf(row == null ? "" : row.location()),
                        permission),
                permission.afterLookup());
    }

    private boolean allows(
            BucketRow bucket, Requester requester, List<RequiredPermission> required) {
        boolean owner = bucket.owner().equals(requester.ownerId());
        if (required.isEmpty() && requester.policies().mayAllow()) {
            return true;
        }
        if (owner
                && !required.isEmpty()
                && required.stream().allMatch(n -> n.action().isOwnerOnly())) {
            // skip the bucket policy, so that the owner can replace one that no longer parses
            return !denies(bucket.name(), bucket, required);
        }
        // only the owner may use a stale policy; others could use one to regain revoked access
        BucketAccess access = owner && staleOk ? policies.readStale(bucket) : policies.of(bucket);
        return access.allows(
                owner,
                required.stream()
                        .map(permission -> request(bucket.name(), bucket, requester, permission))
                        .toList());
    }

    private static String arn(String bucket, RequiredPermission permission) {
        String arn = PolicyRequest.arn(bucket);
        return permission.key() == null ? arn : arn + "/" + permission.key();
    }
}
