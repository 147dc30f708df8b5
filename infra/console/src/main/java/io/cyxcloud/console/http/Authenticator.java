package io.cyxcloud.console.http;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.console.core.Sessions;
import io.cyxcloud.console.core.Sessions.Login;
import io.cyxcloud.console.core.SignInLimiter;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.auth.core.SigV4;
import io.cyxcloud.s3.http.Peers;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.proxy.TrustedProxies;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the sender of a request by its signature or its session cookie. Methods throw {@link
 * AdminException} if that fails. Thread-safe; does not block.
 */
public final class Authenticator {
    static final String COOKIE = "cyx-session";
    static final String CSRF_HEADER = "X-Cyx-Csrf";

    private static final int TOKEN_BYTES = 32;
    private static final Set<HttpMethod> SAFE_METHODS = Set.of(HttpMethod.GET, HttpMethod.HEAD);

    /**
     * The user of a session.
     *
     * @param sessionToken the token of a temporary key; otherwise null
     */
    public record SignedIn(Caller caller, @Nullable String sessionToken) {}

    private final Credentials credentials;
    private final SigV4 signatures;
    private final TrustedProxies proxies;
    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();
    private final Sessions sessions =
            new Sessions(ConsoleLimits.SESSIONS_MAX, ConsoleLimits.SESSIONS_PER_OWNER_MAX);
    private final SignInLimiter attempts = new SignInLimiter(ConsoleLimits.FAILURES_MAX);

    public Authenticator(
            Credentials credentials, Regions regions, TrustedProxies proxies, InstantSource clock) {
        this.proxies = proxies;
        this.credentials = credentials;
        this.signatures = new SigV4(regions);
        this.clock = clock;
    }

    /** Returns the user of the request's session, with its current policies. */
    public SignedIn session(RoutingContext call) {
        Login login = login(call);
        if (!SAFE_METHODS.contains(call.request().method())
                && !Hashes.constantTimeEquals(
                        Objects.requireNonNullElse(call.request().getHeader(CSRF_HEADER), ""),
                        login.csrfToken())) {
            throw AdminException.denied(
                    "the request lacks the session's " + CSRF_HEADER + " header; reload the page");
        }
        Credential credential =
                resolve(login.accessKey(), login.secret(), login.sessionToken())
                        .orElseThrow(() -> {
                            token(call).ifPresent(sessions::end);
                            return AdminException.unauthenticated(
                                    "the key of this session is no longer valid; sign in again");
                        });
        if (login.sessionToken() != null) {
            // Routes find the token of a temporary key in the same place as in a signed request.
            call.request().headers().set("x-amz-security-token", login.sessionToken());
        }
        return new SignedIn(caller(call, credential, Caller.Origin.SESSION), login.sessionToken());
    }

    /**
     * Starts a session for a key, and sets its cookie. Failures count against the client's address.
     *
     * @param expiresMs when the key expires, Unix ms; the session may end earlier
     */
    public void begin(
            RoutingContext call,
            String accessKey,
            String secret,
            @Nullable String sessionToken,
            long expiresMs) {
        String address = peer(call).address();
        long nowMs = clock.millis();
        if (!attempts.isAllowed(address, nowMs)) {
            call.response().putHeader("Retry-After", "60");
            throw new AdminException(429, "too many failed attempts: wait a minute");
        }
        Credential credential =
                resolve(accessKey, secret, sessionToken)
                        .orElseThrow(() -> {
                            attempts.recordFailure(address, nowMs);
                            return AdminException.denied(
                                    "the access key or the secret key is wrong, or the key is disabled or has expired");
                        });
        token(call).ifPresent(sessions::end);
        String token = newToken();
        long keyEndMs = Math.min(expiresMs, credentials.expiresMs(credential));
        long endMs = Math.min(keyEndMs, nowMs + ConsoleLimits.SESSION_MS);
        sessions.begin(
                token,
                new Login(
                        credential.ownerId(), accessKey, secret, sessionToken, newToken(), endMs));
        setCookie(call, token, (endMs - nowMs) / 1_000);
    }

    /** Returns the client of a request. */
    public Peer peer(RoutingContext call) {
        return Peers.of(call.request(), proxies);
    }

    /** Returns the sender of an admin request. A signature takes precedence over a cookie. */
    Caller caller(RoutingContext call, byte[] body) {
        if (call.request().getHeader("Authorization") == null || isBasic(call)) {
            return session(call).caller();
        }
        try {
            return caller(
                    call,
                    signatures.verifyWithBody(
                            Set.of(HttpAdminClient.SERVICE),
                            head(call),
                            body,
                            credentials,
                            clock.millis()),
                    Caller.Origin.ACCESS_KEY);
        } catch (S3Exception e) {
            throw e.error().status() >= 500 ? e : AdminException.denied(e.text());
        }
    }

    Login login(RoutingContext call) {
        return token(call)
                .flatMap(token -> sessions.find(token, clock.millis()))
                .orElseThrow(() ->
                        AdminException.unauthenticated(
                                "sign in first, or sign the request with an access key"));
    }

    void end(RoutingContext call) {
        token(call).ifPresent(sessions::end);
        setCookie(call, "", 0);
    }

    /** Browsers send such a header for a proxy that has its own password. */
    private static boolean isBasic(RoutingContext call) {
        return String.valueOf(call.request().getHeader("Authorization")).startsWith("Basic ");
    }

    private Optional<Credential> resolve(
            String accessKey, String secret, @Nullable String sessionToken) {
        try {
            // A deleted key may have been created again with another secret.
            return Optional.of(credentials.require(accessKey, sessionToken, clock.millis()))
                    .filter(found -> Hashes.constantTimeEquals(found.secretKey(), secret));
        } catch (S3Exception e) {
            if (e.error().status() >= 500) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Caller caller(RoutingContext call, Credential credential, Caller.Origin origin) {
        String requestId = UUID.randomUUID().toString();
        if (!call.response().headWritten()) {
            call.response().putHeader("X-Request-Id", requestId);
        }
        String token =
                credential.session() == null
                        ? null
                        : call.request().getHeader("x-amz-security-token");
        UnaryOperator<Credential> lookUp =
                key ->
                        resolve(key.accessKey(), key.secretKey(), token)
                                .orElseThrow(() ->
                                        AdminException.denied(
                                                "the caller's key is no longer valid"));
        return new Caller(
                credential, origin, peer(call), head(call), requestId, clock.millis(), lookUp);
    }

    private static RequestHead head(RoutingContext call) {
        HttpServerRequest request = call.request();
        return RequestHead.of(
                request.method().name(), request.uri(), Headers.of(request.headers()));
    }

    private String newToken() {
        byte[] token = new byte[TOKEN_BYTES];
        random.nextBytes(token);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    }

    private static Optional<String> token(RoutingContext call) {
        return Optional.ofNullable(call.request().getCookie(COOKIE)).map(Cookie::getValue);
    }

    private void setCookie(RoutingContext call, String token, long seconds) {
        call.response()
                .addCookie(
                        Cookie.cookie(COOKIE, token)
                                .setHttpOnly(true)
                                .setSecure(peer(call).secure())
                                .setSameSite(CookieSameSite.STRICT)
                                .setPath("/")
                                .setMaxAge(seconds));
    }
}
