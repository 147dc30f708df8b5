package io.cyxcloud.s3.iam;

import io.cyxcloud.events.net.HttpUrl;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Verifies web identity tokens against the configured OpenID Connect issuers. Blocking and
 * thread-safe.
 */
public final class WebIdentities {

    /** Parses a token without verifying it, only to find its issuer. */
    private static final JwtConsumer UNVERIFIED_PARSER =
            new JwtConsumerBuilder()
                    .setSkipAllValidators()
                    .setDisableRequireSignature()
                    .setSkipSignatureVerification()
                    .build();

    private final Map<String, OidcIssuer> issuers = new TreeMap<>();

    /**
     * Registers the issuers. Their keys are fetched on first use.
     *
     * @param audiences the accepted audiences, by issuer URL
     */
    public WebIdentities(Map<String, List<String>> audiences) {
        audiences.forEach((url, names) -> {
            if (!isSecure(url) || names.isEmpty()) {
                throw new IllegalArgumentException(
                        "issuer %s: expected an https URL and at least one audience"
                                .formatted(url));
            }
            issuers.put(url, new OidcIssuer(url, names));
        });
    }

    /** Returns whether the URL is safe from interception: it uses TLS or a loopback address. */
    static boolean isSecure(String url) {
        return HttpUrl.parse(url)
                .filter(uri ->
                        uri.getScheme().equals("https")
                                || List.of("127.0.0.1", "localhost").contains(uri.getHost()))
                .isPresent();
    }

    /**
     * Verifies a token and returns its identity.
     *
     * @throws IamException InvalidIdentityToken, ExpiredTokenException, IDPCommunicationError
     */
    WebIdentity verify(String token) {
        try {
            String url = String.valueOf(UNVERIFIED_PARSER.processToClaims(token).getIssuer());
            OidcIssuer issuer = issuers.get(url);
            if (issuer == null) {
                throw IamError.INVALID_IDENTITY_TOKEN.failure(
                        "No OpenIDConnect provider found for " + url);
            }
            JwtClaims claims = issuer.verify(token);
            String audience =
                    claims.getAudience().stream()
                            .filter(issuer.audiences()::contains)
                            .findFirst()
                            .orElseThrow();
            return new WebIdentity(
                    url.replaceFirst("^https?://", "").replaceFirst("/$", ""),
                    claims.getSubject(),
                    audience);
        } catch (InvalidJwtException e) {
            throw rejection(e);
        } catch (MalformedClaimException e) {
            throw IamError.INVALID_IDENTITY_TOKEN.failure(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    static IamException rejection(InvalidJwtException e) {
        if (e.hasExpired()) {
            return IamError.EXPIRED_IDENTITY_TOKEN.failure("Token expired");
        }
        for (@Nullable Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException notFetched) {
                return unreachable(notFetched);
            }
        }
        return IamError.INVALID_IDENTITY_TOKEN.failure(
                e.getCause() != null || e.getErrorDetails().isEmpty()
                        ? "The token cannot be read, or its signature cannot be verified"
                        : e.getErrorDetails().getFirst().getErrorMessage());
    }

    private static IamException unreachable(IOException e) {
        return IamError.IDP_COMMUNICATION_ERROR.failure(
                "The keys of the token's issuer cannot be fetched: " + e.getMessage());
    }
}
