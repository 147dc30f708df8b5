package io.cyxcloud.events.identity;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Limits on users, access keys and policies. The decider enforces them, and readers rely on them.
 */
public final class IdentityLimits {
    /** Maximum users per cluster. */
    public static final int USERS_MAX = 10_000;

    /** Maximum access keys per user, active or not. Each reply about a user lists them. */
    public static final int KEYS_PER_USER_MAX = 1_000;

    /**
     * Maximum access keys per cluster. One response of 16 MiB lists them all, at up to 150 bytes
     * each. A gateway keeps them in memory.
     */
    public static final int KEYS_MAX = 50_000;

    /** MinIO allows 4,096, and a translation can be ten times as long. */
    public static final int KEY_POLICY_CHARS_MAX = 40_960;

    /** Maximum total length of all keys' policies, which a gateway keeps in memory. */
    public static final long KEY_POLICIES_CHARS_MAX = 128L << 20;

    public static final int NAME_CHARS_MAX = 64;
    public static final int DISPLAY_NAME_CHARS_MAX = 128;

    /** As in MinIO, so that its keys can be kept. */
    public static final int ACCESS_KEY_CHARS_MIN = 3;

    public static final int ACCESS_KEY_CHARS_MAX = 128;

    /** Excludes the separators of Authorization headers and credential scopes. */
    private static final Pattern ACCESS_KEY =
            Pattern.compile(
                    "[A-Za-z0-9][A-Za-z0-9._@+-]{%d,%d}"
                            .formatted(ACCESS_KEY_CHARS_MIN - 1, ACCESS_KEY_CHARS_MAX - 1));

    /** Maximum size of an encrypted secret. */
    public static final int SECRET_BYTES_MAX = 1_024;

    public static final int GROUPS_PER_USER_MAX = 100;

    /**
     * Maximum managed policies attached to one user, group or role. IAM allows 10, MinIO any
     * number.
     */
    public static final int ATTACHED_MAX = 100;

    public static final int POLICY_NAME_CHARS_MAX = 128;
    public static final int DESCRIPTION_CHARS_MAX = 1_000;

    /** The default and lowest limit for the sessions of a role, as in AWS. */
    public static final int ROLE_SECONDS_DEFAULT = 3_600;

    private static final int ROLE_SECONDS_MAX = 43_200;

    private IdentityLimits() {}

    /** Returns why a secret is invalid. Credentials files cannot hold all other characters. */
    public static Optional<String> secretProblem(String secret) {
        return secret.matches("[!-~]{8,128}")
                ? Optional.empty()
                : Optional.of(
                        "a secret must have 8 to 128 printable ASCII characters, without spaces");
    }

    /** Returns why a role cannot have this session limit, if it cannot. */
    public static Optional<String> roleSecondsProblem(int seconds) {
        return seconds >= ROLE_SECONDS_DEFAULT && seconds <= ROLE_SECONDS_MAX
                ? Optional.empty()
                : Optional.of(
                        "MaxSessionDuration must be between %d and %d seconds"
                                .formatted(ROLE_SECONDS_DEFAULT, ROLE_SECONDS_MAX));
    }

    /** Returns why an access key id is invalid, or empty if it is valid. */
    public static Optional<String> accessKeyProblem(String accessKey) {
        return ACCESS_KEY.matcher(accessKey).matches()
                ? Optional.empty()
                : Optional.of(
                        "an access key must have %d to %d letters, digits or any of ._@+- and start with a letter or digit"
                                .formatted(ACCESS_KEY_CHARS_MIN, ACCESS_KEY_CHARS_MAX));
    }
}
