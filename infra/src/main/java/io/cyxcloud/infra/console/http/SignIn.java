package io.cyxcloud.infra.console.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cyxcloud.infra.console.core.Attempts;
import io.cyxcloud.infra.console.core.Sessions;
import io.cyxcloud.infra.console.core.Sight;
import io.cyxcloud.infra.roles.RootCredentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * Authenticates console users. Only the root key pair and the health-only key pair may sign in, because the console shows all buckets and users must not see each other's. Thread-safe.
 */
final class SignIn {
    private static final int TOKEN_BYTES = 32;
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
 * The result of a sign-in attempt.
 */
    sealed interface Outcome {
        record SignedIn(String token) implements Outcome {}

        /**
 * The key pair is not accepted.
 */
        record Refused() implements Outcome {}

        /**
 * The address has too many recent failures.
 */
        record TooMany() implements Outcome {}

        /**
 * The request body is not valid JSON.
 */
        record Malformed() implements Outcome {}
    }

    private final Map<Sight, RootCredentials> keyPairs;
    private final Clock clock;
    private final SecureRandom random = new SecureRandom();
    private final Sessions sessions =
            new Sessions(ConsoleLimits.SESSIONS_MAX, ConsoleLimits.SESSION_MS);
    private final Attempts attempts = new Attempts(ConsoleLimits.FAILURES_MAX);

    SignIn(Map<Sight, RootCredentials> keyPairs, Clock clock) {
        this.keyPairs = Map.copyOf(keyPairs);
        this.clock = clock;
    }

    /**
 * Attempts to sign in.
 * @param body {@code {"accessKey": ..., "secret": ...}}
 */
    Outcome tryOnce(String address, byte[] body) {
        if (!attempts.mayTry(address, clock.millis())) {
            return new Outcome.TooMany();
        }
        JsonNode json;
        try {
            json = JSON.readTree(body);
        } catch (IOException e) {
            return new Outcome.Malformed();
        }
        String accessKey = json.path("accessKey").asText("");
        String secret = json.path("secret").asText("");
        Sight sight = null;
        for (Map.Entry<Sight, RootCredentials> one : keyPairs.entrySet()) {
            boolean isKeyRight = same(accessKey, one.getValue().accessKey());
            boolean isSecretRight = same(secret, one.getValue().secret()); // Always compare both, to keep the timing constant.
            if (isKeyRight && isSecretRight) {
                sight = one.getKey();
            }
        }
        if (sight == null) {
            attempts.failed(address, clock.millis());
            return new Outcome.Refused();
        }
        attempts.succeeded(address);
        byte[] token = new byte[TOKEN_BYTES];
        random.nextBytes(token);
        String text = Base64.getUrlEncoder().withoutPadding().encodeToString(token);
        sessions.begin(text, sight, clock.millis());
        return new Outcome.SignedIn(text);
    }

    Optional<Sight> sight(String token) {
        return sessions.sight(token, clock.millis());
    }

    void end(String token) {
        sessions.end(token);
    }

    /**
 * Compares two strings in constant time.
 */
    private static boolean same(String given, String right) {
        return MessageDigest.isEqual(
                given.getBytes(StandardCharsets.UTF_8), right.getBytes(StandardCharsets.UTF_8));
    }
}
