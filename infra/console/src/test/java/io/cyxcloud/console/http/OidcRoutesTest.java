package io.cyxcloud.console.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.AuditTrail;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.s3.auth.core.AccessKeys;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.identity.SessionTokens;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.proxy.TrustedProxies;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jose4j.jwt.JwtClaims;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OidcRoutesTest {
    private static final String CONSOLE = "https://console.example";

    /** A browser that was sent to the provider. */
    private record Attempt(String cookie, Query request) {}

    private static final class NoAudit implements AuditTrail {
        @Override
        public Pending begin(Caller caller, Endpoint<?, ?> endpoint, JsonNode request) {
            return (_, _) -> {};
        }

        @Override
        public void denied(Caller caller, Endpoint<?, ?> endpoint) {}
    }

    private final CloseableStack parts = new CloseableStack();
    private final HttpClient http = parts.add(HttpClient.newHttpClient());
    private final BlockingQueue<Caller> callers = new LinkedBlockingQueue<>();
    private TestProvider provider;
    private ConsoleServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        provider = parts.add(new TestProvider());
        SecretCipher secrets = new SecretCipher(FileKeyProvider.open(directory.resolve("kek")));
        UserCredentials credentials =
                new UserCredentials(
                        Credential.root("ROOTKEY", "secret", "root-id", "root"), secrets);
        credentials.setUsers(new AccessKeys());
        var config =
                new CyxConfig.Console(
                        "",
                        0,
                        "",
                        "",
                        provider.url(),
                        "console",
                        Files.writeString(directory.resolve("secret"), "secret\n").toString(),
                        "openid",
                        "groups",
                        Map.of("staff", "read-only", "typo", "no-such-policy"));
        ConsoleExtension whoAmI =
                (_, router, authenticator) ->
                        router.get("/who")
                                .handler(call -> {
                                    callers.add(authenticator.session(call).caller());
                                    var _ = call.end();
                                });
        server =
                parts.add(
                        ConsoleServer.start(
                                "127.0.0.1",
                                0,
                                null,
                                new Authenticator(
                                        credentials,
                                        Regions.of("us-east-1"),
                                        TrustedProxies.NONE,
                                        InstantSource.system()),
                                new AdminService(List.of(), new NoAudit()),
                                List.of(
                                        parts.add(
                                                new OidcRoutes(
                                                        config,
                                                        CONSOLE,
                                                        new SessionTokens(secrets))),
                                        whoAmI)));
    }

    @AfterEach
    void stop() {
        parts.close();
    }

    private HttpResponse<Void> get(String target, String cookie) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + target))
                        .header("Cookie", cookie)
                        .build(),
                HttpResponse.BodyHandlers.discarding());
    }

    private static Optional<String> cookie(HttpResponse<Void> response, String name) {
        return response.headers().allValues("Set-Cookie").stream()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(0, line.indexOf(';')))
                .findFirst();
    }

    private static URI location(HttpResponse<Void> response) {
        return URI.create(response.headers().firstValue("Location").orElseThrow());
    }

    private Attempt begin() throws Exception {
        HttpResponse<Void> response = get("/oidc/start", "a=b");
        return new Attempt(
                cookie(response, "cyx-oidc").orElseThrow(),
                Query.parse(location(response).getRawQuery()));
    }

    private HttpResponse<Void> finish(Attempt attempt, String code) throws Exception {
        return get(
                "/oidc/callback?state=" + attempt.request().first("state") + "&code=" + code,
                attempt.cookie());
    }

    private HttpResponse<Void> signIn(Consumer<JwtClaims> change) throws Exception {
        Attempt attempt = begin();
        return finish(attempt, provider.authorize(attempt.request(), change));
    }

    private Caller caller(HttpResponse<Void> response) throws Exception {
        assertThat(location(response)).hasToString(CONSOLE + "/");
        assertThat(get("/who", cookie(response, Authenticator.COOKIE).orElseThrow()).statusCode())
                .isEqualTo(200);
        return callers.remove();
    }

    private static void assertRejected(HttpResponse<Void> response, String reason) {
        assertThat(cookie(response, Authenticator.COOKIE)).isEmpty();
        assertThat(location(response).getFragment()).startsWith("/?error=").contains(reason);
    }

    @Test
    void aUserHasAStableOwnerIdAndOnlyThePoliciesOfTheirGroups() throws Exception {
        Caller alice = caller(signIn(_ -> {}));
        assertThat(alice.name()).isEqualTo("oidc:alice");
        assertThat(alice.isAllowed("s3:GetObject", "arn:aws:s3:::b/k")).isTrue();
        assertThat(alice.isAllowed("s3:PutObject", "arn:aws:s3:::b/k")).isFalse();
        assertThat(alice.isAllowed("admin:DrainDisk", "*")).isFalse();

        Caller again = caller(signIn(claims -> claims.setClaim("groups", "typo")));
        assertThat(again.credential().ownerId()).isEqualTo(alice.credential().ownerId());
        assertThat(again.isAllowed("s3:GetObject", "arn:aws:s3:::b/k")).isFalse();
        assertThat(again.isAllowed("s3:CreateBucket", "arn:aws:s3:::b")).isFalse();
        assertThat(again.credential().requester().isMember()).isTrue();
        Credential namesake = caller(signIn(claims -> claims.setSubject("5678"))).credential();
        assertThat(namesake.ownerId()).isNotEqualTo(alice.credential().ownerId());
        assertThat(namesake.arn()).isNotEqualTo(alice.credential().arn());
    }

    @Test
    void rejectsTokensThatAreNotForThisSignInOrHaveNoMappedGroup() throws Exception {
        assertRejected(signIn(claims -> claims.setClaim("nonce", "other")), "nonce");
        assertRejected(signIn(claims -> claims.setAudience("other")), "Audience");
        assertRejected(signIn(claims -> claims.setAudience("console", "other")), "another client");
        assertRejected(signIn(claims -> claims.setIssuer("https://other.example")), "Issuer");
        assertRejected(
                signIn(claims -> claims.setExpirationTimeMinutesInTheFuture(-10)), "expired");
        assertRejected(signIn(claims -> claims.unsetClaim("groups")), "no group of alice");
    }

    @Test
    void aCodeWorksOnceAndOnlyInTheBrowserThatRequestedIt() throws Exception {
        Attempt first = begin();
        Attempt second = begin();
        String code = provider.authorize(first.request(), _ -> {});
        assertRejected(finish(new Attempt("a=b", first.request()), code), "another browser");
        assertRejected(
                finish(new Attempt(second.cookie(), first.request()), code), "another browser");
        assertRejected(
                finish(second, provider.authorize(first.request(), _ -> {})), "invalid_grant");
        assertThat(caller(finish(first, code)).name()).isEqualTo("oidc:alice");
        assertRejected(finish(first, code), "invalid_grant");
    }
}
