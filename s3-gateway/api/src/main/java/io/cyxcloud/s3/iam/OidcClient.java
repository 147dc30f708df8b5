package io.cyxcloud.s3.iam;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.InvalidJwtException;

/**
 * An OpenID Connect client for the authorization code flow with PKCE. It keeps no state: the state,
 * the nonce and the code verifier of an attempt all derive from one random seed, which only the
 * user's browser holds. Blocking and thread-safe.
 */
public final class OidcClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int RESPONSE_BYTES_MAX = 256 << 10;

    /**
     * The registration at the provider.
     *
     * @param secret empty for a public client
     */
    public record Registration(
            String issuer,
            String clientId,
            String secret,
            String redirectUri,
            String scopes,
            String groupsClaim) {
        public Registration {
            if (!WebIdentities.isSecure(issuer)
                    || !WebIdentities.isSecure(redirectUri)
                    || clientId.isEmpty()
                    || !List.of(scopes.split(" ")).contains("openid")) {
                throw new IllegalArgumentException(
                        "OpenID Connect needs https URLs of the issuer and the console, a client id, and the scope openid");
            }
        }

        /** Omits the secret. */
        @Override
        public String toString() {
            return "Registration[" + issuer + ", " + clientId + "]";
        }
    }

    /**
     * A verified user.
     *
     * @param ownerId derived from the issuer and the subject, so it is the same at each sign-in
     * @param name for people only; it need not be unique
     */
    public record User(String ownerId, String name, List<String> groups) {}

    private final Registration client;
    private final OidcIssuer issuer;
    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .build();

    public OidcClient(Registration client) {
        this.client = client;
        this.issuer = new OidcIssuer(client.issuer(), List.of(client.clientId()));
    }

    /** Returns the provider's page that starts the attempt with this seed. */
    public String authorizationUrl(String seed) throws IOException {
        String endpoint = issuer.endpoint("authorization_endpoint");
        return endpoint
                + (endpoint.contains("?") ? "&" : "?")
                + form(
                        Map.of(
                                "response_type",
                                "code",
                                "client_id",
                                client.clientId(),
                                "redirect_uri",
                                client.redirectUri(),
                                "scope",
                                client.scopes(),
                                "state",
                                digest("state " + seed),
                                "nonce",
                                digest("nonce " + seed),
                                "code_challenge",
                                digest(digest("verifier " + seed)),
                                "code_challenge_method",
                                "S256"));
    }

    /** Returns whether a response belongs to the attempt with this seed. */
    public static boolean matches(String seed, String state) {
        return Hashes.constantTimeEquals(digest("state " + seed), state);
    }

    /**
     * Redeems a code, and verifies the ID token.
     *
     * @throws IOException if the provider is unreachable, rejects the code, or returns an invalid
     *     token
     */
    public User redeem(String seed, String code) throws IOException, InterruptedException {
        try {
            JwtClaims claims = issuer.verify(idToken(seed, code));
            if (!digest("nonce " + seed).equals(claims.getClaimValue("nonce"))) {
                throw new IOException("the ID token has the nonce of another sign-in");
            }
            if ((claims.hasClaim("azp") || claims.getAudience().size() > 1)
                    && !client.clientId().equals(claims.getClaimValue("azp"))) {
                throw new IOException("the ID token was issued to another client");
            }
            String subject = claims.getSubject();
            String name =
                    Stream.of("preferred_username", "email")
                            .filter(claims::hasClaim)
                            .map(claims::getClaimValueAsString)
                            .findFirst()
                            .orElse(subject);
            return new User(
                    Hashes.hex(sha256("oidc " + client.issuer() + " " + subject)),
                    name,
                    claims.isClaimValueString(client.groupsClaim())
                            ? List.of(claims.getStringClaimValue(client.groupsClaim()))
                            : claims.getStringListClaimValue(client.groupsClaim()));
        } catch (InvalidJwtException e) {
            throw new IOException(
                    "the ID token is invalid: " + WebIdentities.rejection(e).getMessage(), e);
        } catch (MalformedClaimException e) {
            throw new IOException("the ID token is invalid: " + e.getMessage(), e);
        }
    }

    private String idToken(String seed, String code) throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(issuer.endpoint("token_endpoint")))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        form(
                                                Map.of(
                                                        "grant_type",
                                                        "authorization_code",
                                                        "code",
                                                        code,
                                                        "client_id",
                                                        client.clientId(),
                                                        "redirect_uri",
                                                        client.redirectUri(),
                                                        "code_verifier",
                                                        digest("verifier " + seed)))));
        if (!client.secret().isEmpty()) {
            String pair =
                    UriCodec.encode(client.clientId()) + ":" + UriCodec.encode(client.secret());
            request.header(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
        }
        // The timeout of a request would not cover its response body.
        var pending =
                http.sendAsync(
                        request.build(),
                        HttpResponse.BodyHandlers.limiting(
                                HttpResponse.BodyHandlers.ofByteArray(), RESPONSE_BYTES_MAX));
        try {
            HttpResponse<byte[]> response = pending.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            JsonNode body = Json.MAPPER.readTree(response.body());
            if (response.statusCode() != 200 || !body.path("id_token").isTextual()) {
                throw new IOException(
                        "the provider returned no ID token (HTTP %d %s)"
                                .formatted(response.statusCode(), body.path("error").asText()));
            }
            return body.path("id_token").asText();
        } catch (ExecutionException | TimeoutException e) {
            var _ = pending.cancel(true);
            throw new IOException("the provider's token endpoint does not respond", e);
        }
    }

    private static String form(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + UriCodec.encode(field.getValue()))
                .collect(Collectors.joining("&"));
    }

    private static String digest(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(sha256(text));
    }

    private static byte[] sha256(String text) {
        return MessageDigests.sha256().digest(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
