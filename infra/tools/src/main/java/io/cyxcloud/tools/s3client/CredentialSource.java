package io.cyxcloud.tools.s3client;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Resolves credentials from command-line options, then the environment, then a development
 * cluster's file.
 */
public final class CredentialSource {
    private CredentialSource() {}

    /**
     * Returns the first complete key pair.
     *
     * @param file a development cluster's credentials file, with one line each for the access key
     *     and the secret
     */
    public static Optional<Credentials> find(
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

    /** Parses {@code NAME=VALUE} or {@code NAME: VALUE} lines, matching the names loosely. */
    private static Optional<Credentials> read(Path file) {
        String access = null;
        String secret = null;
        try {
            for (String line : Files.readAllLines(file)) {
                String[] parts = line.split("[=:]", 2);
                String name = parts[0].toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
                String value = parts.length < 2 ? "" : parts[1].replace('"', ' ').strip();
                if (name.contains("secret")) {
                    secret = value;
                } else if (name.contains("access")) {
                    access = value;
                }
            }
        } catch (IOException absent) {
            return Optional.empty();
        }
        return pair(access, secret);
    }

    private static Optional<Credentials> pair(@Nullable String access, @Nullable String secret) {
        return access == null || secret == null || access.isBlank() || secret.isBlank()
                ? Optional.empty()
                : Optional.of(new Credentials(access, secret));
    }
}
