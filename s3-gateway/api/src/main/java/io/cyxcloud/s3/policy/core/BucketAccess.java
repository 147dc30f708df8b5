package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests against one bucket's policy and ACLs.
 *
 * <p>The owner may do anything that the policy does not deny, and the bucket policy cannot stop the
 * owner from reading, changing or deleting it. Other requesters need an allow from the policy or a
 * grant from an ACL, and no deny. A requester's identity policies count like the bucket policy:
 * either can allow and either can deny.
 *
 * <p>The ACL of an object or upload is evaluated after its lookup. Before that, a request passes if
 * an ACL could allow it.
 *
 * @param policy the bucket policy, or null
 * @param restricted whether a public policy grants nothing to non-owners
 */
public record BucketAccess(@Nullable BucketPolicy policy, boolean restricted, BucketAcls acls) {
    /**
     * Returns whether all requests are allowed, as far as can be determined before the object
     * lookup.
     *
     * @param requests the requests of one requester; if empty, checks whether the requester could
     *     be allowed anything
     */
    public boolean allows(boolean owner, List<PolicyRequest> requests) {
        for (PolicyRequest request : requests) {
            // Only an administrator can permit backdating, and not the bucket's owner or policy.
            if (request.action() == Action.IMPORT_OBJECT
                    && request.requester().policies().evaluate(request) != Verdict.ALLOWED) {
                return false;
            }
        }
        if (owner) {
            return requests.stream().allMatch(this::allowsOwner);
        }
        if (requests.isEmpty()) {
            return mayAllowOthers() || acls.ownership().aclsEnabled();
        }
        return requests.stream().allMatch(this::allowsNonOwner);
    }

    /**
     * Returns whether a request is allowed on an object or upload that has been looked up. Neither
     * bucket ownership nor the bucket policy grants access to an object that has a different owner.
     *
     * @param objectAcl the object's ACL, or null if it has none
     * @param historical whether this is a past state of the object, whose ACL may contain revoked
     *     grants
     */
    public boolean allowsAfterLookup(
            boolean owner, PolicyRequest request, @Nullable Acl objectAcl, boolean historical) {
        if (!BucketAcls.dependsOnObjectAcl(request.action())) {
            return allows(owner, List.of(request)); // evaluate again with the object's tags
        }
        Verdict identityVerdict = request.requester().policies().evaluate(request);
        Verdict verdict = verdict(request);
        if (identityVerdict == Verdict.DENIED || verdict == Verdict.DENIED) {
            return false;
        }
        if (identityVerdict == Verdict.ALLOWED) {
            return true;
        }
        String objectOwner = acls.ownerOf(objectAcl);
        if (objectOwner.equals(acls.owner())
                && (owner || (verdict == Verdict.ALLOWED && mayAllowOthers()))) {
            return true;
        }
        return objectOwner.equals(request.requester().ownerId())
                || (!historical
                        && acls.grantsAfterLookup(
                                request.requester(), request.action(), objectAcl));
    }

    private boolean allowsNonOwner(PolicyRequest request) {
        Verdict identityVerdict = request.requester().policies().evaluate(request);
        Verdict verdict = verdict(request);
        if (identityVerdict == Verdict.DENIED || verdict == Verdict.DENIED) {
            return false;
        }
        if (identityVerdict == Verdict.ALLOWED) {
            return true;
        }
        return !request.action().isOwnerOnly()
                && ((verdict == Verdict.ALLOWED && mayAllowOthers()) || aclsMayAllow(request));
    }

    private boolean aclsMayAllow(PolicyRequest request) {
        return acls.grants(request.requester(), request.action())
                || (request.afterLookup() && acls.mayGrantAfterLookup(request.action()));
    }

    private boolean mayAllowOthers() {
        return policy != null && !(restricted && policy.isPublic());
    }

    private Verdict verdict(PolicyRequest request) {
        return policy == null ? Verdict.NO_MATCH : policy.evaluate(request);
    }

    private boolean allowsOwner(PolicyRequest request) {
        return request.requester().policies().evaluate(request) != Verdict.DENIED
                && (request.action().isOwnerOnly() || verdict(request) != Verdict.DENIED);
    }
}
