package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.object.AccessList;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.s3.core.Authentication;
import io.cyxcloud.s3.core.Credential;
import io.cyxcloud.s3.core.Peer;
import io.cyxcloud.s3.core.RequestHead;
import io.cyxcloud.s3.core.SigV4;
import io.cyxcloud.s3.core.policy.BucketAccess;
import io.cyxcloud.s3.core.policy.BucketAcls;
import io.cyxcloud.s3.core.policy.BucketPolicy.Verdict;
import io.cyxcloud.s3.core.policy.PolicyRequest;
import io.cyxcloud.s3.core.policy.Requester;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the sender of one request. The root key bypasses all policies. Thread-safe.
 * @param nowMs the request time in Unix ms
 * @param staleOk whether the request may be served from stale metadata
 */
record Access(
        BucketPolicies policies,
        Authentication authentication,
        RequestHead head,
        Peer peer,
        long nowMs,
        boolean staleOk) {
    /**
 * Returns whether the sender has all required permissions in the bucket.
 */
    boolean allows(BucketRow bucket, List<Need> needs) {
        Requester requester = requester();
        return requester == null || allows(bucket, requester, needs);
    }

    /**
 * Returns whether the sender's identity policies explicitly deny any required permission.
 * @param bucket the bucket name, or {@code *} if the operation has no bucket
 */
    boolean denies(String bucket, List<Need> needs) {
        Requester requester = requester();
        return requester != null
                && needs.stream()
                        .map(need -> request(bucket, requester, need))
                        .anyMatch(asked -> requester.policies().judge(asked) == Verdict.DENIED);
    }

    /**
 * Evaluates the permissions that were deferred until the object lookup.
 * @param list the object's ACL, or null if it has none
 * @param tags the object's tags
 * @param past whether this is a past state of the object; stale reads are treated the same way
 */
    boolean allowsOnceFound(
            BucketRow bucket,
            List<Need> needs,
            @Nullable AccessList list,
            Map<String, String> tags,
            boolean past) {
        Requester requester = requester();
        if (requester == null) {
            return true;
        }
        BucketAccess access = policies.of(bucket);
        boolean owner = bucket.owner().equals(requester.ownerId());
        return needs.stream()
                .filter(Need::onceFound)
                .allMatch(need ->
                        access.allowsOnceFound(
                                owner,
                                request(bucket.name(), requester, need.found(tags)),
                                list,
                                past || staleOk));
    }

    /**
 * Returns the bucket's ACL settings.
 */
    BucketAcls acls(BucketRow bucket) {
        return policies.of(bucket).acls();
    }

    /**
 * Returns the requester, or null for the root key.
 */
    private @Nullable Requester requester() {
        return switch (authentication) {
            case SigV4.Verified verified -> requester(verified.credential());
            case Authentication.SignedForm form -> requester(form.credential());
            case Authentication.Anonymous _ -> Requester.ANONYMOUS;
        };
    }

    private static @Nullable Requester requester(Credential credential) {
        return credential.root() ? null : credential.requester();
    }

    private PolicyRequest request(String bucket, Requester requester, Need need) {
        return new PolicyRequest(
                requester,
                need.action(),
                arn(bucket, need),
                new RequestValues(head, requester, peer, nowMs, need),
                need.onceFound());
    }

    private boolean allows(BucketRow bucket, Requester requester, List<Need> needs) {
        boolean owner = bucket.owner().equals(requester.ownerId());
        if (needs.isEmpty() && requester.policies().mayAllow()) {
            return true;
        }
        if (owner && !needs.isEmpty() && needs.stream().allMatch(n -> n.action().isOwners())) {
            // skip the bucket policy, so that the owner can replace one that no longer parses
            return !denies(bucket.name(), needs);
        }
        // only the owner may use a stale policy; others could use one to regain revoked access
        BucketAccess access = owner && staleOk ? policies.stale(bucket) : policies.of(bucket);
        return access.allows(
                owner,
                needs.stream().map(need -> request(bucket.name(), requester, need)).toList());
    }

    private static String arn(String bucket, Need need) {
        String arn = PolicyRequest.arn(bucket);
        return need.key() == null ? arn : arn + "/" + need.key();
    }
}
