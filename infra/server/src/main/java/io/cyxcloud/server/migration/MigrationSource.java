package io.cyxcloud.server.migration;

import io.cyxcloud.server.admin.api.Secret;
import io.cyxcloud.server.config.sections.ConsoleSection;
import org.jspecify.annotations.Nullable;

/**
 * A store to copy from.
 *
 * @param endpoint a URL without a path
 * @param authorities the PEM certificates to trust; null for the JVM's
 */
public record MigrationSource(
        String endpoint,
        String region,
        String accessKey,
        @Secret String secret,
        @Secret @Nullable String sessionToken,
        @Nullable String authorities) {
    public MigrationSource {
        // The URL goes into audit events and messages.
        if (endpoint.contains("@")) {
            throw new IllegalArgumentException("the source endpoint must not contain credentials");
        }
        endpoint = ConsoleSection.origin("the source endpoint", endpoint).toString();
    }

    /** Omits the credentials. */
    @Override
    public String toString() {
        return endpoint;
    }
}
