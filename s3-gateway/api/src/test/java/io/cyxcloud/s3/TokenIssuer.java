package io.cyxcloud.s3;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;

/** A minimal OpenID Connect issuer, served over HTTP. */
public final class TokenIssuer implements AutoCloseable {
    private static final int KEY_BITS = 2_048;

    private final HttpServer http;
    private final AtomicInteger fetches = new AtomicInteger();
    private volatile RsaJsonWebKey key = generateKey("k1");

    public TokenIssuer() throws IOException {
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve(
                "/.well-known/openid-configuration",
                () -> "{\"issuer\":\"%s\",\"jwks_uri\":\"%s/keys\"}".formatted(url(), url()));
        serve(
                "/keys",
                () -> {
                    fetches.incrementAndGet();
                    return new JsonWebKeySet(List.of(key))
                            .toJson(JsonWebKey.OutputControlLevel.PUBLIC_ONLY);
                });
        http.start();
    }

    private interface Document {
        String text();
    }

    private void serve(String path, Document document) {
        http.createContext(
                path,
                exchange -> {
                    try (exchange) {
                        byte[] body = document.text().getBytes(StandardCharsets.UTF_8);
                        exchange.sendResponseHeaders(200, body.length);
                        exchange.getResponseBody().write(body);
                    }
                });
    }

    private static RsaJsonWebKey generateKey(String id) {
        try {
            RsaJsonWebKey key = RsaJwkGenerator.generateJwk(KEY_BITS);
            key.setKeyId(id);
            return key;
        } catch (JoseException e) {
            throw new IllegalStateException(e);
        }
    }

    public String url() {
        return "http://127.0.0.1:" + http.getAddress().getPort();
    }

    /** Returns the provider name used in trust policies. */
    public String provider() {
        return url().substring("http://".length());
    }

    /** Returns how often the key set was fetched. */
    public int fetchCount() {
        return fetches.get();
    }

    /** Replaces the issuer's only signing key. */
    public void rotateKey(String id) {
        key = generateKey(id);
    }

    /** Issues a signed token for an audience. */
    public String token(String subject, String audience, int validMinutes) {
        JwtClaims claims = new JwtClaims();
        claims.setIssuer(url());
        claims.setSubject(subject);
        claims.setAudience(audience);
        claims.setExpirationTimeMinutesInTheFuture(validMinutes);
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setKey(key.getPrivateKey());
        signature.setKeyIdHeaderValue(key.getKeyId());
        signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.RSA_USING_SHA256);
        try {
            return signature.getCompactSerialization();
        } catch (JoseException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        http.stop(0);
    }
}
