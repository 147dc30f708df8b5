package io.cyxcloud.s3.identity;

import io.cyxcloud.s3.auth.core.Session;

/**
 * The state of a temporary access key. It is stored only in the encrypted token that accompanies
 * each request.
 *
 * @param ownerId the id of the user or role
 * @param expiresMs the expiry time in Unix ms
 * @param policy the session policy as JSON; empty if the session has all permissions of the user or
 *     role
 */
public record SessionToken(
        String secret, String ownerId, Session session, long expiresMs, String policy) {
    /** Omits the secret. */
    @Override
    public String toString() {
        return "SessionToken[" + ownerId + ", " + session + "]";
    }
}
