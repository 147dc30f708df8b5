package io.cyxcloud.tools.migration;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The identities to create.
 *
 * @param policies documents by name
 * @param groups the names of each group's policies
 */
public record IdentityPlan(
        Map<String, String> policies, Map<String, List<String>> groups, List<Account> accounts) {
    /**
     * A user.
     *
     * @param inline documents by name
     */
    public record Account(
            String name,
            List<String> groups,
            List<String> policies,
            Map<String, String> inline,
            List<Key> keys) {}

    /**
     * The key pair of a user or of a service account.
     *
     * @param policy null for a user's own key
     * @param expiresMs Unix ms; null for never
     */
    public record Key(
            String accessKey,
            String secret,
            boolean enabled,
            @Nullable String policy,
            @Nullable Long expiresMs) {
        /** Omits the secret. */
        @Override
        public String toString() {
            return accessKey;
        }
    }
}
