package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests against one bucket's policy and ACLs, and the requester's identity policies.
 *
 * <p>A Deny in any policy binds everyone, but the bucket policy cannot stop root or the bucket's
 * owner from reading, changing or deleting it. Otherwise root may do anything, and others need one
 * of these:
 *
 * <ul>
 *   <li>An identity Allow, in the requester's account or where it {@linkplain
 *       IdentityPolicies#reachesOtherAccount reaches another}.
 *   <li>A grant to the requester or to everyone, from the bucket policy or an ACL.
 *   <li>A right of the requester's account, as an owner or by a grant. A member can use such a
 *       right only with an identity Allow.
 * </ul>
 *
 * <p>The ACL of an object or upload is evaluated after its lookup. Before that, a request passes if
 * an ACL could allow it.
 *
 * @param policy the bucket policy, or null
 * @param restricted whether a public policy grants nothing to other accounts
 * @param forkSources the names of the buckets that this one descends from; empty unless it is a
 *     fork
 */
public record BucketAccess(
        @Nullable BucketPolicy policy,
        boolean restricted,
        BucketAcls acls,
        List<String> forkSources) {
    /** The reason for a decision. */
    public enum Reason {
        IDENTITY_DENIES(false),
        POLICY_DENIES(false),
        ROOT(true),
        OWNER(true),
        OWN_LISTING(true),
        IDENTITY_ALLOWS(true),
        POLICY_ALLOWS(true),
        ACL_GRANTS(true),
        /** An identity Allow matches, but does not reach the bucket's account. */
        OTHER_ACCOUNT(false),
        /** The bucket policy allows an action that it cannot grant, or is restricted. */
        POLICY_CANNOT_GRANT(false),
        NO_ALLOW(false);

        private final boolean allows;

        Reason(boolean allows) {
            this.allows = allows;
        }

        public boolean allows() {
            return allows;
        }

        /** Returns the reason as a sentence. */
        public String text() {
            return switch (this) {
                case IDENTITY_DENIES -> "A policy of the user or its groups denies it.";
                case POLICY_DENIES -> "The bucket policy denies it.";
                case ROOT, OWNER -> "The user owns the account.";
                case OWN_LISTING -> "Every user may list the buckets that it can use.";
                case IDENTITY_ALLOWS -> "A policy of the user or its groups allows it.";
                case POLICY_ALLOWS -> "The bucket policy allows it.";
                case ACL_GRANTS -> "The bucket's ACL grants it.";
                case OTHER_ACCOUNT ->
                        "The bucket belongs to another account, and the user's Allow does not name it literally.";
                case POLICY_CANNOT_GRANT ->
                        "The bucket policy cannot grant it: the action needs an identity policy, the object has another owner, or public access is restricted.";
                case NO_ALLOW -> "No policy allows it.";
            };
        }

        /** Returns whether a statement denies the request explicitly. */
        public boolean isDeny() {
            return this == IDENTITY_DENIES || this == POLICY_DENIES;
        }
    }

    /** Whether a bucket is open to everyone. */
    public enum Exposure {
        PRIVATE,
        /** It depends on the ACL of each object, or on the network that a request comes from. */
        CONDITIONAL,
        PUBLIC,
        UNKNOWN
    }

    /**
     * Considers the grants that the public access block leaves in effect. As in AWS, no Deny
     * counts.
     */
    public Exposure exposure() {
        List<Statement> grants =
                policy != null && mayGrant(false) ? policy.statements() : List.of();
        if (acls.isPublic() || grants.stream().anyMatch(Statement::isPublic)) {
            return Exposure.PUBLIC;
        }
        return (acls.ownership().aclsEnabled() && !acls.publicIgnored())
                        || grants.stream().anyMatch(Statement::isPublicInNetwork)
                ? Exposure.CONDITIONAL
                : Exposure.PRIVATE;
    }

    /** Returns the rules of a bucket without a policy and without ACLs. */
    public static BucketAccess none(String owner) {
        return new BucketAccess(null, false, BucketAcls.none(owner), List.of());
    }

    /**
     * Decides an authenticated request that creates or lists buckets. A listing needs no Allow,
     * because it shows only the buckets that the requester may use.
     */
    public static Reason decideWithoutBucket(PolicyRequest request) {
        Verdict identity = request.requester().policies().evaluate(request);
        if (identity == Verdict.DENIED) {
            return Reason.IDENTITY_DENIES;
        }
        if (request.action() == Action.LIST_ALL_MY_BUCKETS) {
            return Reason.OWN_LISTING;
        }
        if (!request.requester().isMember()) {
            return Reason.OWNER;
        }
        return identity == Verdict.ALLOWED ? Reason.IDENTITY_ALLOWS : Reason.NO_ALLOW;
    }

    /**
     * Returns whether all requests are allowed, as far as can be determined before the object
     * lookup.
     *
     * @param inAccount whether the bucket belongs to the requester's account
     * @param requests the requests of one requester; if empty, checks whether the bucket's policy
     *     or ACLs could allow anything
     */
    public boolean allows(boolean inAccount, List<PolicyRequest> requests) {
        if (requests.isEmpty()) {
            return mayGrant(inAccount) || acls.ownership().aclsEnabled();
        }
        return requests.stream().allMatch(request -> decide(inAccount, request).allows());
    }

    /** Decides one request of {@link #allows}. */
    public Reason decide(boolean inAccount, PolicyRequest request) {
        Action action = request.action();
        return decide(
                inAccount,
                request,
                acls.owner(),
                actsForAccount ->
                        acls.grants(request.requester(), actsForAccount, action)
                                || (request.afterLookup() && acls.mayGrantAfterLookup(action)));
    }

    /**
     * Decides a request on an object or upload that has been looked up. Neither bucket ownership
     * nor the bucket policy grants access to an object that has a different owner.
     *
     * @param objectAcl the object's ACL, or null if it has none
     * @param historical whether this is a past state of the object, whose ACL may contain revoked
     *     grants
     */
    public Reason decideAfterLookup(
            boolean inAccount, PolicyRequest request, @Nullable Acl objectAcl, boolean historical) {
        Action action = request.action();
        if (!BucketAcls.dependsOnObjectAcl(action)) {
            return decide(inAccount, request); // evaluate again with the object's tags
        }
        Predicate<Boolean> aclGrants =
                actsForAccount ->
                        !historical
                                && acls.grantsAfterLookup(
                                        request.requester(), actsForAccount, action, objectAcl);
        return decide(inAccount, request, acls.ownerOf(objectAcl), aclGrants);
    }

    /** Tells an administrator why these rules denied a request. The requester must not learn it. */
    public String explain(Reason reason, PolicyRequest request) {
        IdentityPolicies own = request.requester().policies();
        Optional<String> statement =
                reason == Reason.POLICY_DENIES && policy != null
                        ? policy.explainDeny(request)
                        : own.explainDeny(request, forkSources);
        String inherited =
                forkSources.isEmpty() || own.evaluate(request) == own.evaluate(request, forkSources)
                        ? ""
                        : " It is withheld in a source of this fork: "
                                + String.join(", ", forkSources)
                                + ".";
        return statement.orElse(reason.text())
                + inherited
                + " Needs "
                + request.action().policyName()
                + " on "
                + request.resource();
    }

    /**
     * Applies the rules of this class, in order.
     *
     * @param resourceOwner the account that owns the bucket, or the object if it has been looked up
     * @param aclGrants is told whether a grant to the requester's account counts
     */
    private Reason decide(
            boolean inAccount,
            PolicyRequest request,
            String resourceOwner,
            Predicate<Boolean> aclGrants) {
        Requester requester = request.requester();
        Action action = request.action();
        Verdict identity = requester.policies().evaluate(request, forkSources);
        boolean actsForAccount = requester.actsForAccount(identity);
        Verdict shared =
                policy == null || (requester.controlsPolicy(inAccount) && action.isOwnerOnly())
                        ? Verdict.NO_MATCH
                        : policy.evaluate(request, actsForAccount);
        if (identity == Verdict.DENIED) {
            return Reason.IDENTITY_DENIES;
        }
        if (shared == Verdict.DENIED) {
            return Reason.POLICY_DENIES;
        }
        if (requester.root()) {
            return Reason.ROOT;
        }
        // Only an administrator can permit backdating, and not the bucket's owner or policy.
        if (action == Action.IMPORT_OBJECT && identity != Verdict.ALLOWED) {
            return shared == Verdict.ALLOWED ? Reason.POLICY_CANNOT_GRANT : Reason.NO_ALLOW;
        }
        boolean ofBucketOwner = resourceOwner.equals(acls.owner());
        if (actsForAccount
                && (ofBucketOwner ? inAccount : resourceOwner.equals(requester.account()))) {
            return requester.isMember() ? Reason.IDENTITY_ALLOWS : Reason.OWNER;
        }
        if (identity == Verdict.ALLOWED && (inAccount || reachesOtherAccount(request))) {
            return Reason.IDENTITY_ALLOWS;
        }
        if (shared == Verdict.ALLOWED
                && ofBucketOwner
                && mayGrant(inAccount)
                && !action.isOwnerOnly()) {
            return Reason.POLICY_ALLOWS;
        }
        if (aclGrants.test(actsForAccount)) {
            return Reason.ACL_GRANTS;
        }
        if (shared == Verdict.ALLOWED) {
            return Reason.POLICY_CANNOT_GRANT;
        }
        return identity == Verdict.ALLOWED ? Reason.OTHER_ACCOUNT : Reason.NO_ALLOW;
    }

    private static boolean reachesOtherAccount(PolicyRequest request) {
        return request.requester()
                .policies()
                .reachesOtherAccount(request.action().text(), request.resource(), request.values());
    }

    private boolean mayGrant(boolean inAccount) {
        return policy != null && (inAccount || !(restricted && policy.isPublic()));
    }
}
