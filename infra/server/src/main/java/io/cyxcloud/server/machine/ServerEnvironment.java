package io.cyxcloud.server.machine;

import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.RootCredentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Reads the secrets that a server takes from its environment. Empty variables count as unset. */
public final class ServerEnvironment {
    private static final String ACCESS_KEY = "CYXCLOUD_ROOT_ACCESS_KEY";
    private static final String SECRET_KEY = "CYXCLOUD_ROOT_SECRET_KEY";
    private static final String JOIN_TOKEN = "CYXCLOUD_JOIN_TOKEN";
    private static final String FILE = "_FILE";
    private static final int FILE_BYTES_MAX = 4_096;

    private ServerEnvironment() {}

    /**
     * Returns the root credentials, if they are set.
     *
     * @throws OperatorException if they are incomplete, unreadable or malformed
     */
    public static Optional<RootCredentials> rootCredentials(Map<String, String> environment) {
        String accessKey = secret(environment, ACCESS_KEY);
        String secretKey = secret(environment, SECRET_KEY);
        if (accessKey.isEmpty() && secretKey.isEmpty()) {
            return Optional.empty();
        }
        if (accessKey.isEmpty() || secretKey.isEmpty()) {
            throw new OperatorException(
                    "set both %s and %s, or neither".formatted(ACCESS_KEY, SECRET_KEY));
        }
        // A signature's credential scope separates its parts with '/', ',' and '='.
        if (!accessKey.matches("[A-Za-z0-9._@+-]{3,128}")) {
            throw new OperatorException(
                    ACCESS_KEY + ": expected 3 to 128 letters, digits or characters of ._@+-");
        }
        if (!secretKey.matches("[!-~]{8,128}")) {
            throw new OperatorException(
                    SECRET_KEY + ": expected 8 to 128 printable ASCII characters without spaces");
        }
        return Optional.of(new RootCredentials(accessKey, secretKey));
    }

    /** Returns the join token or {@code @FILE}, or an empty string. The file may not exist yet. */
    public static String joinToken(Map<String, String> environment) {
        String file = file(environment, JOIN_TOKEN);
        return file.isEmpty() ? environment.getOrDefault(JOIN_TOKEN, "") : "@" + file;
    }

    private static String secret(Map<String, String> environment, String name) {
        String file = file(environment, name);
        if (file.isEmpty()) {
            return environment.getOrDefault(name, "");
        }
        try (var in = Files.newInputStream(Path.of(file))) {
            String text = new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8).strip();
            if (text.isEmpty()) {
                throw new OperatorException("%s%s: %s is empty".formatted(name, FILE, file));
            }
            return text;
        } catch (IOException e) {
            throw new OperatorException("%s%s cannot be read: %s".formatted(name, FILE, e), e);
        }
    }

    private static String file(Map<String, String> environment, String name) {
        String file = environment.getOrDefault(name + FILE, "");
        if (!file.isEmpty() && !environment.getOrDefault(name, "").isEmpty()) {
            throw new OperatorException("set either %s or %s%s".formatted(name, name, FILE));
        }
        return file;
    }
}
