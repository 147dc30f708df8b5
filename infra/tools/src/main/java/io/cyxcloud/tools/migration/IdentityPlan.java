package io.cyxcloud.tools.migration;

import java.util.List;
import java.util.Map;

/**
 * The identities to create.
 *
 * @param policies documents by name
 * @param groups the names of each group's policies
 */
public record IdentityPlan(
        Map<String, String> policies, Map<String, List<String>> groups, List<Account> accounts) {
    /**
     * A user whose access key is its name.
     *
     * @param inline documents by name
     */
    public record Account(
            String name,
            String secret,
            boolean enabled,
            List<String> groups,
            List<String> policies,
            Map<String, String> inline) {
        /** Omits the secret. */
        @Override
        public String toString() {
            return name;
        }
    }
}
