package io.cyxcloud.s3.iam;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import java.io.IOException;
import java.util.List;
import org.jose4j.http.Get;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.HttpsJwks;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.HttpsJwksVerificationKeyResolver;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the tokens of one OpenID Connect issuer. Discovery runs when the first token arrives.
 * Keys are cached for as long as the issuer allows. A token with an unknown key triggers a refresh,
 * which is rate limited because such tokens need no authentication. Blocking and thread-safe.
 *
 * @see <a href="https://openid.net/specs/openid-connect-discovery-1_0.html">Discovery 1.0</a>
 */
final class OidcIssuer {
    private static final String DISCOVERY = "/.well-known/openid-configuration";
    private static final int RESPONSE_BYTES_MAX = 256 << 10;
    private static final int CONNECT_MS = 3_000;
    private static final int READ_MS = 5_000;

    /** The minimum interval between key refreshes, and the backoff after a failed discovery. */
    private static final long BACKOFF_MS = 5_000;

    private static final int SKEW_S_MAX = 60;

    private final String url;
    private final List<String> audiences;
    private final Get http = new Get();
    private JsonNode metadata = Json.MAPPER.missingNode(); // guarded by this
    private @Nullable JwtConsumer consumer; // guarded by this
    private long retryAtNs = System.nanoTime(); // guarded by this

    /**
     * Creates an issuer without contacting it.
     *
     * @param audiences the accepted audiences; a token must name one of them
     */
    OidcIssuer(String url, List<String> audiences) {
        this.url = url;
        this.audiences = List.copyOf(audiences);
        http.setConnectTimeout(CONNECT_MS);
        http.setReadTimeout(READ_MS);
        http.setRetries(0);
        http.setResponseBodySizeLimit(RESPONSE_BYTES_MAX);
    }

    List<String> audiences() {
        return audiences;
    }

    /**
     * Verifies a token's signature and validity, and returns its claims.
     *
     * @throws IOException if discovery fails
     */
    JwtClaims verify(String token) throws IOException, InvalidJwtException {
        return consumer().processToClaims(token);
    }

    private synchronized JwtConsumer consumer() throws IOException {
        JwtConsumer current = consumer;
        if (current == null) {
            if (retryAtNs - System.nanoTime() > 0) {
                throw new IOException(
                        "discovery for " + url + " failed recently; try again in a few seconds");
            }
            try {
                current = consumer(jwksUri());
            } catch (IOException e) {
                retryAtNs = System.nanoTime() + BACKOFF_MS * 1_000_000;
                throw e;
            }
            consumer = current;
        }
        return current;
    }

    /** Returns a URL from the discovery document, such as {@code token_endpoint}. */
    synchronized String endpoint(String name) throws IOException {
        var _ = consumer();
        String endpoint = metadata.path(name).asText();
        if (!WebIdentities.isSecure(endpoint)) {
            throw new IOException(
                    "the discovery document of %s has no secure %s".formatted(url, name));
        }
        return endpoint;
    }

    private String jwksUri() throws IOException {
        String base = url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
        JsonNode found = Json.MAPPER.readTree(http.get(base + DISCOVERY).getBody());
        String keys = found.path("jwks_uri").asText();
        if (!found.path("issuer").asText().equals(url) || !WebIdentities.isSecure(keys)) {
            throw new IOException(
                    base
                            + DISCOVERY
                            + " does not name the issuer "
                            + url
                            + " and a secure jwks_uri");
        }
        metadata = found;
        return keys;
    }

    private JwtConsumer consumer(String jwksUri) {
        HttpsJwks keys = new HttpsJwks(jwksUri);
        keys.setSimpleHttpGet(http);
        keys.setRefreshReprieveThreshold(BACKOFF_MS);
        return new JwtConsumerBuilder()
                .setVerificationKeyResolver(new HttpsJwksVerificationKeyResolver(keys))
                .setJwsAlgorithmConstraints(
                        ConstraintType.PERMIT,
                        AlgorithmIdentifiers.RSA_USING_SHA256,
                        AlgorithmIdentifiers.RSA_USING_SHA384,
                        AlgorithmIdentifiers.RSA_USING_SHA512,
                        AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256,
                        AlgorithmIdentifiers.ECDSA_USING_P384_CURVE_AND_SHA384,
                        AlgorithmIdentifiers.ECDSA_USING_P521_CURVE_AND_SHA512)
                .setExpectedIssuer(url)
                .setExpectedAudience(audiences.toArray(String[]::new))
                .setRequireExpirationTime()
                .setRequireSubject()
                .setAllowedClockSkewInSeconds(SKEW_S_MAX)
                .build();
    }
}
