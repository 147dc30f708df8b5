package io.cyxcloud.runtime.pki;

import io.cyxcloud.events.file.GuardedFiles;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.identity.AccessKeyPair;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * A cluster's root access key and secret. They are stored in the AWS shared credentials format, so
 * clients can use the same file.
 */
public record RootCredentials(String accessKey, String secret) {
    /** The owner id of buckets created with the root key. */
    public static final String OWNER_ID = "cyxcloud-root";

    private static final String PROFILE = "[default]";
    private static final String ACCESS_KEY = "aws_access_key_id";
    private static final String SECRET = "aws_secret_access_key";

    /**
     * Reads a credentials file.
     *
     * @throws OperatorException if the file is unreadable or incomplete
     */
    public static RootCredentials read(Path file) {
        Map<String, String> values = new HashMap<>();
        try {
            for (String line : GuardedFiles.readText(file).lines().toList()) {
                int at = line.indexOf('=');
                if (at > 0) {
                    values.putIfAbsent(
                            line.substring(0, at).strip(), line.substring(at + 1).strip());
                }
            }
        } catch (IOException e) {
            throw new OperatorException("credentials " + file + " cannot be read: " + e, e);
        }
        String accessKey = values.getOrDefault(ACCESS_KEY, "");
        String secret = values.getOrDefault(SECRET, "");
        if (accessKey.isEmpty() || secret.isEmpty()) {
            throw new OperatorException(
                    "credentials " + file + ": expected " + ACCESS_KEY + " and " + SECRET);
        }
        return new RootCredentials(accessKey, secret);
    }

    /** Generates random credentials without storing them. */
    public static RootCredentials random() {
        AccessKeyPair pair = AccessKeyPair.generate();
        return new RootCredentials(pair.accessKey(), pair.secret());
    }

    /** Returns the content of a credentials file, including the secret. */
    public String text() {
        return "%s%n%s = %s%n%s = %s%n".formatted(PROFILE, ACCESS_KEY, accessKey, SECRET, secret);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "credentials of " + accessKey;
    }
}
