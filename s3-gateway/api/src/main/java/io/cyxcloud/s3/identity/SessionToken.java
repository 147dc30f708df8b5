package io.cyxcloud.s3.identity;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.cyxcloud.s3.auth.core.Session;
import java.util.List;
import java.util.Objects;

/**
 * The state of a temporary access key. It is stored only in the encrypted token that accompanies
 * each request.
 *
 * @param ownerId the id of the user or role
 * @param expiresMs the expiry time in Unix ms
 * @param policy the session policy as JSON; empty if the session has all permissions of the user or
 *     role
 * @param policyNames the managed or built-in policies of a federated session
 */
public record SessionToken(
        String secret,
        String ownerId,
        Session session,
        long expiresMs,
        String policy,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> policyNames) {
    public SessionToken {
        policyNames =
                List.copyOf(
                        Objects.requireNonNullElse(
                                policyNames, List.of())); // absent from JSON if empty
    }

    /** Creates the token of a user or role. */
    public SessionToken(
            String secret, String ownerId, Session session, long expiresMs, String policy) {
        this(secret, ownerId, session, expiresMs, policy, List.of());
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "SessionToken[" + ownerId + ", " + session + "]";
    }
}
