package io.cyxcloud.s3.auth;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.SigningMethod;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.BucketAccess;
import io.cyxcloud.s3.policy.core.BucketAccess.Reason;
import io.cyxcloud.s3.policy.core.BucketAcls;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import io.cyxcloud.s3.policy.core.GlobalConditionValues;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.policy.core.PossibleRequests;
import io.cyxcloud.s3.policy.core.Requester;
import io.cyxcloud.s3.policy.core.Sharing;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the sender of one request, by the rules of {@link BucketAccess}. Thread-safe.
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
    /**
     * Marks the root key's requests for the cluster's own work, such as migration and replication.
     * No policy binds them.
     */
    public static final String INTERNAL_HEADER = "x-cyx-internal";

    /** Returns the authorizer of another request from the same sender. */
    public RequestAuthorizer withHead(RequestHead other) {
        return new RequestAuthorizer(
                policies, authentication, other, peer, regions, nowMs, staleOk, onEvaluation);
    }

    /** Returns an authorizer that reads the buckets' rules elsewhere. */
    public RequestAuthorizer withPolicies(BucketAccessCache other) {
        return new RequestAuthorizer(
                other, authentication, head, peer, regions, nowMs, staleOk, onEvaluation);
    }

    /** Returns whether the sender has all required permissions in the bucket. */
    public boolean allows(BucketRow bucket, List<RequiredPermission> required) {
        return denial(bucket, required).isEmpty();
    }

    /** Returns the denial of the first permission that the sender lacks in the bucket. */
    public Optional<Denial> denial(BucketRow bucket, List<RequiredPermission> required) {
        Requester requester = requester();
        boolean inAccount = bucket.owner().equals(requester.account());
        boolean controlsPolicy = requester.controlsPolicy(inAccount);
        if (required.isEmpty() && (controlsPolicy || requester.policies().mayAllow())) {
            return Optional.empty();
        }
        // skip the bucket policy, so that its owner can replace one that no longer parses
        BucketAccess access =
                controlsPolicy && required.stream().allMatch(one -> one.action().isOwnerOnly())
                        ? policies.readWithoutPolicy(bucket)
                        : access(bucket, requester);
        if (isUnrestricted(requester, access)) {
            return Optional.empty();
        }
        if (required.isEmpty() && !access.allows(inAccount, List.of())) {
            return Optional.of(Reason.NO_ALLOW::text);
        }
        return firstDenial(
                access,
                required.stream().map(one -> request(bucket.name(), bucket, requester, one)),
                request -> access.decide(inAccount, request));
    }

    private static Optional<Denial> firstDenial(
            BucketAccess access,
            Stream<PolicyRequest> requests,
            Function<PolicyRequest, Reason> decide) {
        for (PolicyRequest request : requests.toList()) {
            Reason reason = decide.apply(request);
            if (!reason.allows()) {
                return Optional.of(() -> access.explain(reason, request));
            }
        }
        return Optional.empty();
    }

    /** Returns whether a Deny in the sender's or the bucket's policy applies to any permission. */
    public boolean isDenied(BucketRow bucket, List<RequiredPermission> required) {
        Requester requester = requester();
        BucketAccess access = access(bucket, requester);
        boolean inAccount = bucket.owner().equals(requester.account());
        return required.stream()
                .map(permission -> request(bucket.name(), bucket, requester, permission))
                .anyMatch(request -> access.decide(inAccount, request).isDeny());
    }

    /** Root needs no evaluation in a bucket without a policy. */
    private static boolean isUnrestricted(Requester requester, BucketAccess access) {
        return requester.root() && access.policy() == null;
    }

    /**
     * Returns whether the sender lacks a permission of an operation without an existing bucket.
     *
     * @param bucket the bucket name, or {@code *} if the operation has no bucket
     */
    public boolean denies(String bucket, List<RequiredPermission> required) {
        return denialWithoutBucket(bucket, required).isPresent();
    }

    /** Like {@link #denies}, with the cause. */
    public Optional<Denial> denialWithoutBucket(String bucket, List<RequiredPermission> required) {
        Requester requester = requester();
        return requester.root()
                ? Optional.empty()
                : firstDenial(
                        BucketAccess.none(
                                Objects.requireNonNullElse(
                                        requester.account(), RequestOrigin.ANONYMOUS)),
                        required.stream().map(one -> request(bucket, null, requester, one)),
                        BucketAccess::decideWithoutBucket);
    }

    /**
     * Returns whether this is a request of the cluster's own work. Only a Version 4 signature in a
     * header counts: the holder of a form or a Version 2 URL could add the marker to the query.
     * Root's temporary credentials do not count either.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if {@link #INTERNAL_HEADER} is misused
     */
    public boolean isInternal() {
        String value = head.headers().first(INTERNAL_HEADER);
        if (value == null) {
            return false;
        }
        if (value.equals("true")
                && authentication instanceof Authentication.Signed signed
                && signed.credential().root()
                && signed.credential().session() == null
                && signed.method().version() == SigningMethod.Version.V4
                && signed.method().location() == SigningMethod.Location.HEADER) {
            return true;
        }
        throw S3Error.ACCESS_DENIED.failure(
                INTERNAL_HEADER
                        + " must be true, and needs the root key and a Version 4 Authorization header.");
    }

    /**
     * Evaluates the permissions that were deferred until the object lookup.
     *
     * @param objectAcl the object's ACL, or null if it has none
     * @param tags the object's tags; null leaves conditions on them for later
     * @param historical whether this is a past state of the object; stale reads are treated the
     *     same way
     */
    Optional<Denial> denialAfterLookup(
            BucketRow bucket,
            List<RequiredPermission> required,
            @Nullable Acl objectAcl,
            @Nullable Map<String, String> tags,
            boolean historical) {
        Requester requester = requester();
        BucketAccess access = access(bucket, requester);
        if (isUnrestricted(requester, access)) {
            return Optional.empty();
        }
        boolean inAccount = bucket.owner().equals(requester.account());
        return firstDenial(
                access,
                required.stream()
                        .filter(RequiredPermission::afterLookup)
                        .map(one -> request(bucket.name(), bucket, requester, one.withTags(tags))),
                request ->
                        access.decideAfterLookup(
                                inAccount, request, objectAcl, historical || staleOk));
    }

    /**
     * Returns whether the sender may list a bucket, or read, write or delete some object in it.
     *
     * @param named whether the bucket's policy or ACL may concern the sender; if not, they are not
     *     read
     */
    public boolean mayUse(BucketRow bucket, boolean named) {
        Requester requester = requester();
        if (requester.root()) {
            return true;
        }
        BucketAccess access = named ? policies.of(bucket) : BucketAccess.none(bucket.owner());
        PolicyRequest listing =
                request(bucket.name(), bucket, requester, RequiredPermission.forListing(""));
        return Sharing.mayUse(access, bucket.name(), requester, listing.values());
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
        return requester
                        .policies()
                        .evaluate(
                                request(bucket.name(), bucket, requester, permission),
                                access(bucket, requester).forkSources())
                == Verdict.DENIED;
    }

    /**
     * Returns the authorizer of a long request at a later time, with its sender's current policies.
     */
    public RequestAuthorizer at(Authentication sender, long laterMs) {
        return new RequestAuthorizer(
                policies, sender, head, peer, regions, laterMs, staleOk, onEvaluation);
    }

    /** Returns whether {@link PossibleRequests#mayAllow} holds. This authorizes nothing. */
    public boolean offers(BucketRow bucket, RequiredPermission permission) {
        Requester requester = requester();
        return PossibleRequests.mayAllow(
                access(bucket, requester),
                bucket.owner().equals(requester.account()),
                request(bucket.name(), bucket, requester, permission));
    }

    /** Returns the sender's {@link PossibleRequests#bucketNames}. */
    public Stream<String> bucketNames(Action action) {
        var permission = new RequiredPermission(action, null, null, false);
        return PossibleRequests.bucketNames(request("*", null, requester(), permission));
    }

    /** Returns whether the bucket is open to everyone. */
    public BucketAccess.Exposure exposure(BucketRow bucket) {
        return policies.of(bucket).exposure();
    }

    /** Returns the bucket's ACL settings. */
    public BucketAcls acls(BucketRow bucket) {
        return policies.of(bucket).acls();
    }

    private Requester requester() {
        return switch (authentication) {
            case Authentication.Signed signed -> signed.credential().requester();
            case Authentication.Anonymous _ -> Requester.ANONYMOUS;
        };
    }

    /** Only root and the owner may use a stale policy; others could regain revoked access. */
    private BucketAccess access(BucketRow bucket, Requester requester) {
        if (requester.root() && isInternal()) {
            return BucketAccess.none(bucket.owner());
        }
        return staleOk && (requester.root() || bucket.owner().equals(requester.ownerId()))
                ? policies.readStale(bucket)
                : policies.of(bucket);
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
                        row == null ? requester.account() : row.owner(),
                        regions.regionOf(row == null ? "" : row.location()),
                        permission),
                permission.afterLookup());
    }

    private static String arn(String bucket, RequiredPermission permission) {
        String arn = PolicyRequest.arn(bucket);
        return permission.key() == null ? arn : arn + "/" + permission.key();
    }
}
