package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.object.Grant;
import org.jspecify.annotations.Nullable;

/**
 * The identity that sent a request. Every user is a separate account.
 *
 * @param ownerId null for an anonymous request
 * @param userName empty if the requester is not a user
 * @param roleName empty unless the requester assumed a role
 * @param policies the requester's identity policies
 * @param labels the path and tags of the user or role
 * @param tokenIssueMs when the temporary credentials were issued, Unix ms; 0 for a long-term key
 */
public record Requester(
        @Nullable String ownerId,
        String userName,
        String roleName,
        IdentityPolicies policies,
        EntityLabels labels,
        long tokenIssueMs) {
    public static final Requester ANONYMOUS = new Requester(null, "");

    /** The user and account id that conditions see for an anonymous request, as in AWS. */
    static final String ANONYMOUS_ID = "anonymous";

    /** Creates a requester without identity policies. */
    public Requester(@Nullable String ownerId, String userName) {
        this(ownerId, userName, "", IdentityPolicies.NONE, EntityLabels.NONE, 0);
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

    /** Returns the user or role name, which is unique in combination with the owner id. */
    String name() {
        return userName.isEmpty() ? roleName : userName;
    }

    /** Returns the 12-digit account id, or null for an anonymous request. */
    public @Nullable String accountId() {
        return ownerId == null ? null : AccountId.of(ownerId);
    }

    /** Returns the principal ARN, or null for an anonymous request. */
    public @Nullable String arn() {
        if (ownerId == null) {
            return null;
        }
        String kind = userName.isEmpty() ? "role" : "user";
        return AccountId.iamArn(ownerId, name().isEmpty() ? "root" : kind + labels.path() + name());
    }
}
