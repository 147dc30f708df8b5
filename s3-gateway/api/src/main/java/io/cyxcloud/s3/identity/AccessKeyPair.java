package io.cyxcloud.s3.identity;

import io.cyxcloud.events.identity.IdentityLimits;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/** A randomly generated access key (100 bits) and its secret (238 bits). */
public record AccessKeyPair(String accessKey, String secret) {
    private static final int ACCESS_KEY_CHARS = 20;
    private static final int SECRET_CHARS = 40;
    private static final int ID_BYTES = 32;
    private static final String UPPER = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final String MIXED =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    /** Throws {@link IllegalArgumentException} unless a user may choose this pair. */
    public static void requireValid(String accessKey, String secret) {
        Optional<String> problem =
                IdentityLimits.accessKeyProblem(accessKey)
                        .or(() -> IdentityLimits.secretProblem(secret));
        if (problem.isPresent()) {
            throw new IllegalArgumentException(problem.get());
        }
    }

    public static AccessKeyPair generate() {
        SecureRandom random = new SecureRandom();
        return new AccessKeyPair(
                text(random, UPPER, ACCESS_KEY_CHARS), text(random, MIXED, SECRET_CHARS));
    }

    /** Generates a unique random id of 64 hex digits. */
    public static String newId() {
        byte[] id = new byte[ID_BYTES];
        new SecureRandom().nextBytes(id);
        return HexFormat.of().formatHex(id);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "key pair of " + accessKey;
    }

    private static String text(SecureRandom random, String alphabet, int chars) {
        StringBuilder text = new StringBuilder(chars);
        for (int i = 0; i < chars; i++) {
            text.append(alphabet.charAt(random.nextInt(alphabet.length())));
        }
        return text.toString();
    }
}
