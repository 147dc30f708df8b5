package io.cyxcloud.jobs.migration;

import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.runtime.config.sections.ConsoleSection;
import io.cyxcloud.runtime.json.Secret;
import io.cyxcloud.s3.auth.core.RequestSigner;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Another S3 store: the source of a migration, or the target of a replication.
 *
 * @param endpoint a URL without a path
 * @param authorities the PEM certificates to trust; null for the JVM's
 */
public record RemoteStore(
        String endpoint,
        String region,
        String accessKey,
        @Secret String secret,
        @Secret @Nullable String sessionToken,
        @Nullable String authorities) {
    public RemoteStore {
        // The URL goes into audit events and messages.
        if (endpoint.contains("@")) {
            throw new IllegalArgumentException("the endpoint must not contain credentials");
        }
        endpoint = ConsoleSection.origin("the endpoint", endpoint).toString();
    }

    /** Opens a client. The caller must close it. */
    public RawS3Client open() {
        return RawS3Client.of(
                URI.create(endpoint),
                new RequestSigner(accessKey, secret, sessionToken, region, "s3"),
                authorities);
    }

    /** Omits the credentials. */
    @Override
    public String toString() {
        return endpoint;
    }
}
