package io.cyxcloud.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.s3.protocol.core.Query;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;

/**
 * An OpenID Connect provider that checks the client secret and PKCE, and redeems each code once.
 */
final class TestProvider implements AutoCloseable {
    private record Grant(String challenge, JwtClaims claims) {}

    private final HttpServer http =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final RsaJsonWebKey key = RsaJwkGenerator.generateJwk(2_048);
    private final Map<String, Grant> grants = new ConcurrentHashMap<>();

    TestProvider() throws IOException, JoseException {
        http.createContext(
                "/.well-known/openid-configuration",
                call ->
                        reply(
                                call,
                                200,
                                Json.MAPPER.writeValueAsString(
                                        Map.of(
                                                "issuer",
                                                url(),
                                                "jwks_uri",
                                                url() + "/keys",
                                                "authorization_endpoint",
                                                url() + "/authorize",
                                                "token_endpoint",
                                                url() + "/token"))));
        http.createContext("/keys", call -> reply(call, 200, new JsonWebKeySet(key).toJson()));
        http.createContext("/token", this::redeem);
        http.start();
    }

    String url() {
        return "http://127.0.0.1:" + http.getAddress().getPort();
    }

    /** Returns a code for an authorization request. */
    String authorize(Query request, Consumer<JwtClaims> change) {
        assertThat(request.first("code_challenge_method")).isEqualTo("S256");
        JwtClaims claims = new JwtClaims();
        claims.setIssuer(url());
        claims.setSubject("1234");
        claims.setAudience(request.first("client_id"));
        claims.setExpirationTimeMinutesInTheFuture(30);
        claims.setClaim("nonce", request.first("nonce"));
        claims.setClaim("preferred_username", "alice");
        claims.setStringListClaim("groups", "other", "staff");
        change.accept(claims);
        String code = UUID.randomUUID().toString();
        grants.put(code, new Grant(String.valueOf(request.first("code_challenge")), claims));
        return code;
    }

    private void redeem(HttpExchange call) throws IOException {
        Query form = Query.parse(new String(call.getRequestBody().readAllBytes(), UTF_8));
        Grant grant = grants.remove(String.valueOf(form.first("code")));
        byte[] hash =
                MessageDigests.sha256()
                        .digest(String.valueOf(form.first("code_verifier")).getBytes(UTF_8));
        String client =
                "Basic " + Base64.getEncoder().encodeToString("console:secret".getBytes(UTF_8));
        if (grant == null
                || !grant.challenge()
                        .equals(Base64.getUrlEncoder().withoutPadding().encodeToString(hash))
                || !client.equals(call.getRequestHeaders().getFirst("Authorization"))) {
            reply(call, 400, "{\"error\":\"invalid_grant\"}");
            return;
        }
        JsonWebSignature token = new JsonWebSignature();
        token.setPayload(grant.claims().toJson());
        token.setKey(key.getPrivateKey());
        token.setAlgorithmHeaderValue("RS256");
        try {
            reply(
                    call,
                    200,
                    Json.MAPPER.writeValueAsString(
                            Map.of("id_token", token.getCompactSerialization())));
        } catch (JoseException e) {
            throw new IOException(e);
        }
    }

    private static void reply(HttpExchange call, int status, String text) throws IOException {
        try (call) {
            byte[] body = text.getBytes(UTF_8);
            call.sendResponseHeaders(status, body.length);
            call.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        http.stop(0);
    }
}
