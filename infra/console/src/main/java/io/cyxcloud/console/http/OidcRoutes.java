package io.cyxcloud.console.http;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.console.core.SignInLimiter;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.auth.core.Session;
import io.cyxcloud.s3.iam.OidcClient;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.identity.SessionToken;
import io.cyxcloud.s3.identity.SessionTokens;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;

/**
 * Signs users in by OpenID Connect, and gives each a temporary key with the policies of their
 * groups.
 */
public final class OidcRoutes implements ConsoleExtension, AutoCloseable {
    private static final String COOKIE = "cyx-oidc";
    private static final long ATTEMPT_SECONDS = 600;
    private static final int SEED_BYTES = 32;

    /** Anonymous requests wait for the provider, so they have their own worker threads. */
    private static final int CONCURRENT_MAX = 8;

    private final OidcClient client;
    private final String consoleUrl;
    private final Map<String, String> policiesByGroup;
    private final SessionTokens tokens;
    private final SecureRandom random = new SecureRandom();
    private final SignInLimiter attempts = new SignInLimiter(ConsoleLimits.FAILURES_MAX);
    private final Semaphore slots = new Semaphore(CONCURRENT_MAX);

    /**
     * Creates the routes, without contacting the provider.
     *
     * @param consoleUrl the URL of the console in browsers
     * @throws OperatorException if the settings are incomplete
     */
    public OidcRoutes(CyxConfig.Console config, String consoleUrl, SessionTokens tokens) {
        this.consoleUrl = consoleUrl.replaceFirst("/+$", "");
        this.policiesByGroup = config.oidcPolicies();
        this.tokens = tokens;
        try {
            String file = config.oidcClientSecretFile();
            String secret = file.isEmpty() ? "" : Files.readString(Path.of(file)).strip();
            this.client = new OidcClient(registration(config, this.consoleUrl, secret));
        } catch (IOException e) {
            throw new OperatorException("console.oidcClientSecretFile cannot be read: " + e, e);
        }
    }

    /** Throws {@link OperatorException} if the settings are incomplete. Reads no file. */
    public static void check(CyxConfig.Console config, String consoleUrl) {
        var _ = registration(config, consoleUrl, "");
    }

    private static OidcClient.Registration registration(
            CyxConfig.Console config, String consoleUrl, String secret) {
        if (config.oidcPolicies().isEmpty()) {
            throw new OperatorException("console.oidcPolicies: map at least one group to a policy");
        }
        try {
            return new OidcClient.Registration(
                    config.oidcIssuer(),
                    config.oidcClientId(),
                    secret,
                    consoleUrl + "/oidc/callback",
                    config.oidcScopes(),
                    config.oidcGroupsClaim());
        } catch (IllegalArgumentException e) {
            throw new OperatorException(
                    e.getMessage()
                            + "; check gateway.console, and console.oidcIssuer, oidcClientId and oidcScopes",
                    e);
        }
    }

    @Override
    public Optional<String> signInMethod() {
        return Optional.of("oidc");
    }

    @Override
    public void addRoutes(Vertx vertx, Router router, Authenticator authenticator) {
        WorkerExecutor workers = vertx.createSharedWorkerExecutor("oidc", CONCURRENT_MAX);
        router.get("/oidc/start")
                .handler(call -> {
                    byte[] bytes = new byte[SEED_BYTES];
                    random.nextBytes(bytes);
                    String seed = Hashes.hex(bytes);
                    setCookie(call, seed, ATTEMPT_SECONDS);
                    redirect(call, blocking(workers, () -> client.authorizationUrl(seed)));
                });
        router.get("/oidc/callback")
                .handler(call -> {
                    Cookie cookie = call.request().getCookie(COOKIE);
                    String seed = cookie == null ? "" : cookie.getValue();
                    if (seed.length() != 2 * SEED_BYTES
                            || !OidcClient.matches(seed, call.request().getParam("state", ""))) {
                        redirect(
                                call,
                                Future.failedFuture(
                                        "it has expired, or was started in another browser. Try again"));
                        return;
                    }
                    setCookie(call, "", 0);
                    String code = call.request().getParam("code", "");
                    if (code.isEmpty()) {
                        redirect(
                                call,
                                Future.failedFuture(
                                        "the provider reports "
                                                + call.request().getParam("error", "no code")));
                        return;
                    }
                    String address = authenticator.peer(call).address();
                    if (!attempts.isAllowed(address, System.currentTimeMillis())) {
                        redirect(
                                call,
                                Future.failedFuture("too many failed attempts. Wait a minute"));
                        return;
                    }
                    redirect(
                            call,
                            blocking(workers, () -> client.redeem(seed, code))
                                    .onFailure(_ ->
                                            attempts.recordFailure(
                                                    address, System.currentTimeMillis()))
                                    .map(user -> {
                                        begin(call, authenticator, user);
                                        return consoleUrl + "/";
                                    }));
                });
    }

    private void begin(RoutingContext call, Authenticator authenticator, OidcClient.User user) {
        List<String> policies =
                user.groups().stream()
                        .flatMap(group ->
                                Arrays.stream(policiesByGroup.getOrDefault(group, "").split(" ")))
                        .filter(name -> !name.isEmpty())
                        .distinct()
                        .toList();
        if (policies.isEmpty()) {
            throw AdminException.denied(
                    "no group of %s has a policy. Ask an administrator to add one to console.oidcPolicies"
                            .formatted(user.name()));
        }
        long nowMs = System.currentTimeMillis();
        long expiresMs = nowMs + ConsoleLimits.SESSION_MS;
        AccessKeyPair pair = AccessKeyPair.generate();
        Session session = new Session(Session.FEDERATED_ROLE, user.name(), "", nowMs);
        String token =
                tokens.encrypt(
                        pair.accessKey(),
                        new SessionToken(
                                pair.secret(), user.ownerId(), session, expiresMs, "", policies));
        authenticator.begin(call, pair.accessKey(), pair.secret(), token, expiresMs);
    }

    private <T> Future<T> blocking(WorkerExecutor workers, Callable<T> work) {
        if (!slots.tryAcquire()) {
            return Future.failedFuture("too many sign-ins are waiting for the provider. Try again");
        }
        return workers.executeBlocking(work, false)
                .andThen(_ -> slots.release())
                .map(result -> Objects.requireNonNull(result));
    }

    private void redirect(RoutingContext call, Future<String> target) {
        var _ =
                target.otherwise(failure ->
                                consoleUrl
                                        + "/#/?error="
                                        + UriCodec.encode(
                                                "Sign-in failed: " + failure.getMessage()))
                        .compose(url ->
                                call.response()
                                        .setStatusCode(303)
                                        .putHeader("Location", url)
                                        .putHeader("Cache-Control", "no-store")
                                        .end());
    }

    /** Lax, because the browser must send it when it returns from the provider's site. */
    private void setCookie(RoutingContext call, String seed, long seconds) {
        call.response()
                .addCookie(
                        Cookie.cookie(COOKIE, seed)
                                .setHttpOnly(true)
                                .setSecure(consoleUrl.startsWith("https:"))
                                .setSameSite(CookieSameSite.LAX)
                                .setPath("/")
                                .setMaxAge(seconds));
    }

    @Override
    public void close() {
        client.close();
    }
}
