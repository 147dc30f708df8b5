package io.cyxcloud.s3.auth.core;

import io.cyxcloud.events.checksum.MessageDigests;

/**
 * The session behind a temporary access key.
 *
 * @param role the assumed role; empty for a session of the user itself
 * @param name the session name; empty for GetSessionToken
 * @param sourceKey the long-term access key that created the session and must remain valid, as
 *     {@link #sourceOf} returns it; empty for a role assumed with a web identity token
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

    private static final int FINGERPRINT_CHARS = 8;

    public boolean hasRole() {
        return !role.isEmpty();
    }

    /** Returns whether AssumeRole without a role created the session. */
    public boolean delegated() {
        return !hasRole() && !name.isEmpty();
    }

    /**
     * Identifies a long-term key by its id and a fingerprint of its secret. An id can be chosen
     * again after its deletion, which must not revive the old sessions.
     */
    public static String sourceOf(Credential key) {
        return key.accessKey()
                + "/"
                + MessageDigests.sha256Hex(key.accessKey() + key.secretKey())
                        .substring(0, FINGERPRINT_CHARS);
    }

    /** Returns the id of the source key, which may contain slashes. */
    public String sourceId() {
        return sourceKey.substring(0, Math.max(0, sourceKey.lastIndexOf('/')));
    }

    /** Returns whether this key created the session. */
    public boolean wasCreatedBy(Credential key) {
        return sourceKey.equals(sourceOf(key));
    }

    /** Returns whether the session was created with a long-term access key. */
    public boolean hasSource() {
        return !sourceKey.isEmpty();
    }
}
