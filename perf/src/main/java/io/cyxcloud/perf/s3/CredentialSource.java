package io.cyxcloud.perf.s3;

import io.cyxcloud.runtime.pki.RootCredentials;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** Resolves credentials from command-line options, then the environment, then a server's file. */
final class CredentialSource {
    private CredentialSource() {}

    /**
     * Returns the first complete key pair.
     *
     * @param file a server's credentials file, with one line each for the access key and the secret
     */
    static Optional<AwsCredentials> find(
            @Nullable String accessKey,
            @Nullable String secretKey,
            Map<String, String> environment,
            Path file) {
        return pair(accessKey, secretKey)
                .or(() ->
                        pair(
                                environment.get("AWS_ACCESS_KEY_ID"),
                                environment.get("AWS_SECRET_ACCESS_KEY")))
                .or(() -> read(file));
    }

    private static Optional<AwsCredentials> read(Path file) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        RootCredentials root = RootCredentials.read(file);
        return pair(root.accessKey(), root.secret());
    }

    private static Optional<AwsCredentials> pair(@Nullable String access, @Nullable String secret) {
        return access == null || secret == null || access.isBlank() || secret.isBlank()
                ? Optional.empty()
                : Optional.of(AwsBasicCredentials.create(access, secret));
    }
}
