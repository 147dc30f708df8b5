package io.cyxcloud.console.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.admin.AdminService;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.http.EndpointTls;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.proxy.ReportedClients;
import io.cyxcloud.s3.proxy.TrustedProxies;
import io.cyxcloud.testkit.PemPair;
import io.cyxcloud.testkit.TestAuthority;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.PoolOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the console with TLS, in front of a scripted gateway that uses the same certificate. */
@SuppressWarnings("NullAway.Init") // set before each test
class S3ProxyTest {
    private static final ReportedClients CLIENTS = new ReportedClients("root secret");
    private static final int MIB = 1 << 20;

    @TempDir private Path directory;

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final CloseableStack parts = new CloseableStack();
    private final CompletableFuture<Void> abandoned = new CompletableFuture<>();
    private TestAuthority authority;
    private GatewayConfig.Tls files;
    private PemPair certificate;
    private HttpClient browser;
    private int gatewayPort;
    private URI console;
    private String cookie = "";

    @BeforeEach
    void startGateway() throws Exception {
        authority = new TestAuthority(directory);
        certificate = authority.issueEndpoint("EC");
        files = certificate.write(directory, GatewayConfig.Tls::new);
        browser = trusting(certificate);
        HttpServerOptions options = new HttpServerOptions();
        new EndpointTls(vertx, files, false).addTo(options);
        gatewayPort =
                vertx.createHttpServer(options)
                        .requestHandler(this::serve)
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort();
    }

    @AfterEach
    void stop() {
        parts.close();
        vertx.close().await();
    }

    @Test
    void reportsTheClientBehindATrustedProxy() throws Exception {
        start(files.certificate());
        assertThat(text("/s3?_bucket=b&_key=peer")).isEqualTo("127.0.0.1 true");
        var proxied =
                request("/s3?_bucket=b&_key=peer")
                        .header("X-Forwarded-For", "203.0.113.7")
                        .header("X-Forwarded-Proto", "http")
                        .header(ReportedClients.HEADER, "forged");
        assertThat(browser.send(proxied.build(), BodyHandlers.ofString()).body())
                .isEqualTo("203.0.113.7 false");
    }

    @Test
    void doesNotTalkToAGatewayWithAnUnknownCertificate() throws Exception {
        start(
                PemPair.replace(
                        directory.resolve("other.pem"), authority.issueEndpoint("EC").chainPem()));
        assertThat(text("/s3?_bucket=b&_key=peer")).contains("cannot reach the S3 gateway");
    }

    @Test
    void servesARenewedCertificate() throws Exception {
        start(files.certificate());
        PemPair renewed = authority.issueEndpoint("EC");
        PemPair.replace(files.certificate(), renewed.chainPem());
        PemPair.replace(files.key(), renewed.keyPem());
        browser = trusting(renewed);
        await().atMost(TestConsole.SOON)
                .ignoreExceptions()
                .until(() -> text("/s3?_bucket=b&_key=peer").equals("127.0.0.1 true"));
    }

    @Test
    void aBrokenTransferFailsInTheBrowser() throws Exception {
        start(files.certificate());
        for (String path :
                List.of(
                        "/s3?_bucket=b&_key=cut",
                        "/s3/zip?bucket=b&prefix=cut",
                        "/s3/zip?bucket=b&prefix=denied")) {
            assertThatThrownBy(() -> text(path), path)
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(HttpTimeoutException.class);
        }
    }

    @Test
    void aZipOfTooManyObjectsIsRejectedBeforeItStarts() throws Exception {
        start(files.certificate());
        assertThat(text("/s3/zip?bucket=b&prefix=many")).contains("at most 50000 objects");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/s3?_bucket=b&_key=endless", "/s3/zip?bucket=b&prefix=endless"})
    void aCancelledDownloadEndsAtTheGateway(String path) throws Exception {
        start(files.certificate());
        try (InputStream body =
                browser.send(request(path).build(), BodyHandlers.ofInputStream()).body()) {
            body.skipNBytes(4 * MIB);
        }
        assertThat(abandoned).succeedsWithin(TestConsole.SOON);
    }

    @Test
    void anAbortSparesTheRequestThatHasTakenItsConnection() throws Exception {
        var client =
                vertx.createHttpClient(
                        new HttpClientOptions().setSsl(true).setTrustAll(true).setVerifyHost(false),
                        new PoolOptions().setHttp1MaxSize(1));
        var first = client.request(HttpMethod.GET, gatewayPort, "127.0.0.1", "/b").await();
        Runnable abort = S3Proxy.aborter(vertx, first, new AtomicBoolean(true));
        first.response().onSuccess(HttpClientResponse::pause);
        first.end();
        var second =
                client.request(HttpMethod.GET, gatewayPort, "127.0.0.1", "/b/large")
                        .compose(request -> {
                            abort.run();
                            return request.send().compose(HttpClientResponse::body);
                        });
        assertThat(second.await(1, TimeUnit.MINUTES).length()).isEqualTo(MIB);
        client.close();
    }

    /** The key of an object selects the behaviour. */
    private void serve(HttpServerRequest request) {
        HttpServerResponse response = request.response().setChunked(true);
        switch (String.valueOf(request.path())) {
            case "/b" -> response.end(listing(request.getParam("prefix", "")));
            case "/b/large" -> response.end(Buffer.buffer(new byte[MIB]));
            case "/b/cut" ->
                    response.write(Buffer.buffer(new byte[MIB]))
                            .onComplete(_ -> request.connection().close());
            case "/b/endless" -> pour(response.closeHandler(abandoned::complete));
            case "/b/peer" -> {
                Peer peer =
                        CLIENTS.verify(
                                        String.valueOf(request.getHeader(ReportedClients.HEADER)),
                                        request.getHeader("Authorization"))
                                .orElseThrow();
                response.end(peer.address() + " " + peer.secure());
            }
            default ->
                    response.setStatusCode(403)
                            .end("<Error><Message>Access Denied</Message></Error>");
        }
    }

    private static String listing(String prefix) {
        String item =
                "<Contents><Key>%s</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>";
        return "<ListBucketResult>"
                + (prefix.equals("many")
                        ? item.formatted(prefix).repeat(1_000)
                                + "<NextContinuationToken>t</NextContinuationToken>"
                        : item.formatted("large") + item.formatted(prefix))
                + "</ListBucketResult>";
    }

    private static void pour(HttpServerResponse response) {
        response.write(Buffer.buffer(new byte[MIB])).onSuccess(_ -> pour(response));
    }

    /**
     * Starts the console and signs in. The gateway's certificate is not valid for its host name.
     */
    private void start(Path pinned) throws Exception {
        var access =
                new GatewayAccess(
                        URI.create("https://localhost:" + gatewayPort),
                        pinned,
                        "us-east-1",
                        CLIENTS);
        var authenticator =
                new Authenticator(
                        new FakeKeys(),
                        Regions.of("us-east-1"),
                        TrustedProxies.parse(List.of("127.0.0.1"), "x-forwarded"),
                        InstantSource.system());
        AdminService admin = parts.add(new TestConsole(List.of())).admin;
        ConsoleServer server =
                parts.add(
                        ConsoleServer.start(
                                "127.0.0.1",
                                0,
                                files,
                                authenticator,
                                admin,
                                List.of(new S3Proxy(access))));
        console = URI.create("https://127.0.0.1:" + server.port());
        String pair =
                "{\"accessKey\":\"%s\",\"secret\":\"%s\"}"
                        .formatted(FakeKeys.ROOT, FakeKeys.SECRET);
        var signIn =
                request("/sign-in")
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString(pair));
        String set =
                browser.send(signIn.build(), BodyHandlers.discarding())
                        .headers()
                        .firstValue("Set-Cookie")
                        .orElseThrow();
        assertThat(set).contains("; Secure");
        cookie = set.substring(0, set.indexOf(';'));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(console.resolve(path))
                .timeout(TestConsole.SOON)
                .header("Cookie", cookie);
    }

    private String text(String path) throws Exception {
        return browser.send(request(path).build(), BodyHandlers.ofString()).body();
    }

    private HttpClient trusting(PemPair server) throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        store.setCertificateEntry("server", server.certificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        HttpClient client = HttpClient.newBuilder().sslContext(context).build();
        parts.<AutoCloseable>add(client::shutdownNow);
        return client;
    }
}
