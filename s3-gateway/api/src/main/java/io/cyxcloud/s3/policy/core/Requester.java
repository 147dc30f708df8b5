package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The identity that sent a request. Root and each tenant own an account. All other users and roles
 * are members of root's account.
 *
 * @param ownerId the requester's own id; null for an anonymous request
 * @param account the owner id of the requester's account; null for an anonymous request
 * @param userName empty if the requester is not a user
 * @param roleName empty unless the requester assumed a role
 * @param policies the requester's identity policies
 * @param labels the path and tags of the user or role
 * @param tokenIssueMs when the temporary credentials were issued, Unix ms; 0 for a long-term key
 * @param root whether the requester is root, which needs no Allow in any account
 */
public record Requester(
        @Nullable String ownerId,
        @Nullable String account,
        String userName,
        String roleName,
        IdentityPolicies policies,
        EntityLabels labels,
        long tokenIssueMs,
        boolean root) {
    public static final Requester ANONYMOUS = new Requester(null, "");

    /** The user and account id that conditions see for an anonymous request, as in AWS. */
    static final String ANONYMOUS_ID = "anonymous";

    /** Creates the owner of an account, without identity policies. */
    public Requester(@Nullable String ownerId, String userName) {
        this(ownerId, ownerId, userName, "", IdentityPolicies.NONE, EntityLabels.NONE, 0, false);
    }

    /** Returns whether the requester belongs to an account that it does not own. */
    public boolean isMember() {
        return !Objects.equals(ownerId, account);
    }

    /** Returns whether a bucket's policy cannot keep the requester from reading or changing it. */
    public boolean controlsPolicy(boolean inAccount) {
        return root || (inAccount && !isMember());
    }

    /**
     * Returns whether the requester has the rights of its account for a request. A member has them
     * only where its identity policies allow the request.
     */
    boolean actsForAccount(Verdict identityVerdict) {
        return !isMember() || identityVerdict == Verdict.ALLOWED;
    }

    /** Returns the requester for a web identity token. The issuer is given without its scheme. */
    public static Requester ofProvider(String provider) {
        return new Requester(Principals.ofProvider(provider).ownerId(), "");
    }

    /** Returns whether the requester belongs to an ACL group. */
    boolean isIn(String group) {
        return group.equals(Grant.ALL_USERS)
                || (group.equals(Grant.AUTHENTICATED_USERS) && ownerId != null);
    }

    /** Returns the user or role, or null if the requester is neither. */
    @Nullable Entity entity() {
        if (!userName.isEmpty()) {
            return Entity.user(userName);
        }
        return roleName.isEmpty() ? null : Entity.role(roleName);
    }

    /** Returns the 12-digit account id, or null for an anonymous request. */
    public @Nullable String accountId() {
        return account == null ? null : AccountId.of(account);
    }

    /** Returns the principal ARN, or null for an anonymous request. */
    public @Nullable String arn() {
        if (account == null) {
            return null;
        }
        Entity entity = entity();
        return entity == null
                ? AccountId.iamArn(account, "root")
                : AccountId.iamArn(account, entity, labels.path());
    }
}
