package io.cyxcloud.console.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.AuditTrail;
import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.proxy.TrustedProxies;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A real console server with given routes, fake keys and a fake clock, and a client for it. */
final class TestConsole implements AutoCloseable, AuditTrail {
    static final Duration SOON = Duration.ofSeconds(20);

    /** The headers of a signed-in browser. */
    record Browser(String cookie, String csrfToken) {
        static final Browser ANONYMOUS = new Browser("", "");
    }

    final FakeKeys keys = new FakeKeys();
    final AtomicLong aheadMs = new AtomicLong();
    final List<String> audited = new CopyOnWriteArrayList<>();
    final AdminService admin;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ConsoleServer server;

    TestConsole(List<Route<?, ?>> routes) throws InterruptedException {
        admin = new AdminService(routes, this);
        server = ConsoleServer.start("127.0.0.1", 0, null, authenticator(), admin, List.of());
    }

    Authenticator authenticator() {
        return new Authenticator(
                keys,
                Regions.of("us-east-1"),
                TrustedProxies.NONE,
                () -> Instant.now().plusMillis(aheadMs.get()));
    }

    URI uri(String path) {
        return URI.create("http://127.0.0.1:" + server.port() + path);
    }

    AdminClient signing(String accessKey, String secret) throws InterruptedException {
        return HttpAdminClient.connect(
                uri("/"),
                () -> new RequestSigner(accessKey, secret, null, "any", HttpAdminClient.SERVICE));
    }

    HttpResponse<String> signIn(String accessKey, String secret) throws Exception {
        return post(
                "/sign-in",
                Browser.ANONYMOUS,
                "{\"accessKey\":\"%s\",\"secret\":\"%s\"}".formatted(accessKey, secret));
    }

    Browser browser(String accessKey) throws Exception {
        String set =
                signIn(accessKey, FakeKeys.SECRET).headers().firstValue("Set-Cookie").orElseThrow();
        String cookie = set.substring(0, set.indexOf(';'));
        return new Browser(
                cookie,
                Json.MAPPER
                        .readTree(get("/session", new Browser(cookie, "")).body())
                        .required("csrfToken")
                        .asText());
    }

    HttpResponse<String> get(String path, Browser browser) throws Exception {
        return send(request(path, browser));
    }

    HttpResponse<String> post(String path, Browser browser, String json) throws Exception {
        return send(
                request(path, browser)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<InputStream> stream(String path, Browser browser) throws Exception {
        return client.send(
                request(path, browser).build(), HttpResponse.BodyHandlers.ofInputStream());
    }

    HttpRequest.Builder request(String path, Browser browser) {
        return HttpRequest.newBuilder(uri(path))
                .timeout(SOON)
                .header("Cookie", browser.cookie())
                .header(Authenticator.CSRF_HEADER, browser.csrfToken());
    }

    @Override
    public Pending begin(Caller caller, Endpoint<?, ?> endpoint, JsonNode request) {
        audited.add(caller.name() + " " + endpoint.id() + " " + request);
        return (status, _) -> audited.add("status " + status);
    }

    @Override
    public void denied(Caller caller, Endpoint<?, ?> endpoint) {
        audited.add(caller.name() + " " + endpoint.id() + " denied");
    }

    @Override
    public void close() {
        server.close();
        client.shutdownNow();
    }
}
