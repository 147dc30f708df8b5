package io.cyxcloud.s3.auth.core;

/**
 * The session behind a temporary access key.
 *
 * @param role the assumed role; empty for a session of the user itself
 * @param name the session name that the client chose
 * @param sourceKey the long-term access key that created the session and must remain valid; empty
 *     for a role assumed with a web identity token
 * @param issuedMs when the session was created, Unix ms
 */
public record Session(String role, String name, String sourceKey, long issuedMs) {
    /**
     * The role of all users who signed in by OpenID Connect. No role can be created with this name.
     */
    public static final String FEDERATED_ROLE = "oidc:user";

    /** Returns whether the session's token, and not a role, names its policies. */
    public boolean federated() {
        return role.equals(FEDERATED_ROLE);
    }

    public boolean hasRole() {
        return !role.isEmpty();
    }

    /** Returns whether the session was created with a long-term access key. */
    public boolean hasSource() {
        return !sourceKey.isEmpty();
    }
}
