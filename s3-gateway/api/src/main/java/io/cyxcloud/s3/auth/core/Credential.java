package io.cyxcloud.s3.auth.core;

import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.policy.core.Requester;
import org.jspecify.annotations.Nullable;

/**
 * An access key, its secret and the principal that it authenticates.
 *
 * @param ownerId the principal's own id, which is never reused
 * @param account the owner id of the principal's account, which owns what this key creates. It
 *     equals {@code ownerId} for root and for a tenant
 * @param userName empty for the root key and for roles
 * @param policies the principal's identity policies
 * @param labels the principal's path and tags
 * @param session the session of a temporary key; null for a long-term key
 * @param root whether this is the configured root key, which needs no Allow
 */
public record Credential(
        String accessKey,
        String secretKey,
        String ownerId,
        String account,
        String userName,
        String displayName,
        IdentityPolicies policies,
        EntityLabels labels,
        @Nullable Session session,
        boolean root) {
    public Credential {
        if (accessKey.isBlank() || secretKey.isBlank() || ownerId.isBlank()) {
            throw new IllegalArgumentException("a credential needs a key, a secret and an owner");
        }
    }

    /** Returns the root credential from the configuration. */
    public static Credential root(
            String accessKey, String secretKey, String ownerId, String displayName) {
        return new Credential(
                accessKey,
                secretKey,
                ownerId,
                ownerId,
                "",
                displayName,
                IdentityPolicies.NONE,
                EntityLabels.NONE,
                null,
                true);
    }

    /** Returns the credential of a tenant without policies. */
    public static Credential user(
            String accessKey,
            String secretKey,
            String ownerId,
            String userName,
            String displayName) {
        return new Credential(
                accessKey,
                secretKey,
                ownerId,
                ownerId,
                userName,
                displayName,
                IdentityPolicies.NONE,
                EntityLabels.NONE,
                null,
                false);
    }

    /** Returns a copy that belongs to the account with this owner id. */
    public Credential inAccount(String other) {
        return new Credential(
                accessKey,
                secretKey,
                ownerId,
                other,
                userName,
                displayName,
                policies,
                labels,
                session,
                root);
    }

    /** Returns a copy with the given identity policies. */
    public Credential with(IdentityPolicies userPolicies) {
        return new Credential(
                accessKey,
                secretKey,
                ownerId,
                account,
                userName,
                displayName,
                userPolicies,
                labels,
                session,
                root);
    }

    /** Returns a copy with the given path and tags. */
    public Credential with(EntityLabels other) {
        return new Credential(
                accessKey,
                secretKey,
                ownerId,
                account,
                userName,
                displayName,
                policies,
                other,
                session,
                root);
    }

    /** Returns a temporary credential for the same user, or for root. */
    public Credential temporary(String otherKey, String otherSecret, Session of) {
        return new Credential(
                otherKey,
                otherSecret,
                ownerId,
                account,
                userName,
                displayName,
                policies,
                labels,
                of,
                root);
    }

    /**
     * Returns a copy that may use only S3. Root's copy is an administrator instead of root, because
     * no restriction binds root.
     */
    public Credential limitedToS3() {
        return new Credential(
                accessKey,
                secretKey,
                ownerId,
                account,
                userName,
                displayName,
                (root ? IdentityPolicies.ALL : policies).limitedToS3(),
                labels,
                session,
                false);
    }

    /** Returns a temporary credential for a role. */
    public static Credential role(
            String accessKey,
            String secretKey,
            String ownerId,
            String account,
            Session session,
            IdentityPolicies policies) {
        return new Credential(
                accessKey,
                secretKey,
                ownerId,
                account,
                "",
                session.role(),
                policies,
                EntityLabels.NONE,
                session,
                false);
    }

    /** Returns the name for people: a user name, a role and its session, or {@code root}. */
    public String name() {
        if (session != null && session.hasRole()) {
            return session.federated()
                    ? "oidc:" + session.name()
                    : session.role() + "/" + session.name();
        }
        return userName.isEmpty() ? displayName : userName;
    }

    /** Returns the principal for policy evaluation. */
    public Requester requester() {
        return new Requester(
                ownerId,
                account,
                userName,
                session == null ? "" : session.role(),
                policies,
                labels,
                session == null ? 0 : session.issuedMs(),
                root);
    }

    /** Returns the principal's ARN, as STS reports it. */
    public String arn() {
        if (session != null && session.federated()) {
            // A provider's user names need not be unique.
            return "arn:aws:sts::%s:federated-user/%s/%s"
                    .formatted(AccountId.of(account), AccountId.of(ownerId), session.name());
        }
        if (session != null && session.hasRole()) {
            return arn(account, session.role(), session.name());
        }
        return AccountId.iamArn(
                account, userName.isEmpty() ? "root" : "user" + labels.path() + userName);
    }

    /** Returns the ARN of an assumed-role session. */
    public static String arn(String account, String role, String sessionName) {
        return "arn:aws:sts::%s:assumed-role/%s/%s"
                .formatted(AccountId.of(account), role, sessionName);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "Credential[" + accessKey + ", " + ownerId + "]";
    }
}
