package io.cyxcloud.server.console.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.server.console.core.ConsoleAccessLevel;
import io.cyxcloud.server.console.core.Sessions;
import io.cyxcloud.server.console.core.SignInLimiter;
import io.cyxcloud.server.pki.RootCredentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * Authenticates console users. Only the root key pair and the health-only key pair may sign in,
 * because the console shows all buckets and users must not see each other's. Thread-safe.
 */
final class SignIn {
    private static final int TOKEN_BYTES = 32;

    /** The result of a sign-in attempt. */
    sealed interface Outcome {
        record SignedIn(String token) implements Outcome {}

        /** The key pair is not accepted. */
        record Rejected() implements Outcome {}

        /** The address has too many recent failures. */
        record RateLimited() implements Outcome {}

        /** The request body is not valid JSON. */
        record Malformed() implements Outcome {}
    }

    private final Map<ConsoleAccessLevel, RootCredentials> keyPairs;
    private final Clock clock;
    private final SecureRandom random = new SecureRandom();
    private final Sessions sessions =
            new Sessions(ConsoleLimits.SESSIONS_MAX, ConsoleLimits.SESSION_MS);
    private final SignInLimiter attempts = new SignInLimiter(ConsoleLimits.FAILURES_MAX);

    SignIn(Map<ConsoleAccessLevel, RootCredentials> keyPairs, Clock clock) {
        this.keyPairs = Map.copyOf(keyPairs);
        this.clock = clock;
    }

    /**
     * Attempts to sign in.
     *
     * @param body {@code {"accessKey": ..., "secret": ...}}
     */
    Outcome attempt(String address, byte[] body) {
        if (!attempts.isAllowed(address, clock.millis())) {
            return new Outcome.RateLimited();
        }
        JsonNode json;
        try {
            json = Json.MAPPER.readTree(body);
        } catch (IOException e) {
            return new Outcome.Malformed();
        }
        String accessKey = json.path("accessKey").asText("");
        String secret = json.path("secret").asText("");
        ConsoleAccessLevel accessLevel = null;
        for (Map.Entry<ConsoleAccessLevel, RootCredentials> one : keyPairs.entrySet()) {
            boolean isKeyRight = constantTimeEquals(accessKey, one.getValue().accessKey());
            // Always compare both, to keep the timing constant.
            boolean isSecretRight = constantTimeEquals(secret, one.getValue().secret());
            if (isKeyRight && isSecretRight) {
                accessLevel = one.getKey();
            }
        }
        if (accessLevel == null) {
            attempts.recordFailure(address, clock.millis());
            return new Outcome.Rejected();
        }
        attempts.recordSuccess(address);
        byte[] token = new byte[TOKEN_BYTES];
        random.nextBytes(token);
        String text = Base64.getUrlEncoder().withoutPadding().encodeToString(token);
        sessions.begin(text, accessLevel, clock.millis());
        return new Outcome.SignedIn(text);
    }

    Optional<ConsoleAccessLevel> accessLevel(String token) {
        return sessions.accessLevel(token, clock.millis());
    }

    void end(String token) {
        sessions.end(token);
    }

    /** Compares two strings in constant time. */
    private static boolean constantTimeEquals(String given, String expected) {
        return MessageDigest.isEqual(
                given.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }
}
