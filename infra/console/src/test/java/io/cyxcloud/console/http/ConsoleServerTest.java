package io.cyxcloud.console.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.EventStream;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.console.http.TestConsole.Browser;
import io.cyxcloud.runtime.json.Secret;
import io.cyxcloud.s3.auth.core.Credential;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the real server over sockets, with a few routes of its own. */
class ConsoleServerTest {
    private static final String API = Endpoint.PREFIX;

    record Echo(String text, int count, List<String> names, @Nullable @Secret String secret) {}

    private static final Endpoint<Echo, Echo> READ =
            Endpoint.get("read", "/echo", "admin:GetEcho", Echo.class, Echo.class, "");
    private static final Endpoint<Echo, Echo> WRITE =
            Endpoint.post("write", "/echo", "admin:PutEcho", Echo.class, Echo.class, "")
                    .with(Endpoint.Access.RESOURCE);
    private static final Endpoint<None, None> BROKEN =
            Endpoint.post("broken", "/broken", "admin:Break", None.class, None.class, "");
    private static final Endpoint<None, EventStream> EVENTS =
            Endpoint.get("events", "/events", "admin:GetEvents", None.class, EventStream.class, "");

    private final List<EventStream.Listener> listeners = new CopyOnWriteArrayList<>();
    private TestConsole console;
    private Browser root;

    @BeforeEach
    void start() throws Exception {
        console =
                new TestConsole(
                        List.of(
                                Route.of(READ, (_, echo) -> echo),
                                new Route<>(
                                        WRITE,
                                        echo -> "arn:echo:" + echo.text(),
                                        (_, echo) -> echo),
                                Route.of(
                                        BROKEN,
                                        (_, _) -> {
                                            throw new IllegalStateException("secret detail");
                                        }),
                                Route.of(EVENTS, (_, _) -> this::subscribe)));
        root = console.browser(FakeKeys.ROOT);
    }

    @AfterEach
    void stop() {
        console.close();
    }

    private Runnable subscribe(EventStream.Listener listener) {
        if (listeners.size() == 2) {
            throw AdminException.unavailable("too many event streams");
        }
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Test
    void pagesArePublicAndSelfContained() throws Exception {
        Path directory = Path.of("src/main/resources/io/cyxcloud/console");
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                HttpResponse<String> page =
                        console.get("/" + directory.relativize(file), Browser.ANONYMOUS);
                assertThat(page.statusCode()).as("%s", file).isEqualTo(200);
                assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                        .contains(
                                "default-src 'none'", "script-src 'self'", "frame-ancestors 'none'")
                        .doesNotContain("unsafe");
                assertThat(page.headers().firstValue("X-Content-Type-Options")).contains("nosniff");
                assertThat(
                                page.body()
                                        .replace("http://www.w3.org/2000/svg", "")
                                        .replace("http://s3.amazonaws.com/doc/2006-03-01/", ""))
                        .as("%s", file)
                        .doesNotContainPattern("https?://\\w")
                        .doesNotContain(
                                " style=\"",
                                " onclick=\"",
                                "innerHTML",
                                "outerHTML",
                                "insertAdjacentHTML");
            }
        }
        for (String path :
                List.of("/../CyxCloud.class", "/http/Assets.class", "/no.js", "/vendor/no/no.js")) {
            assertThat(console.get(path, Browser.ANONYMOUS).statusCode()).as(path).isEqualTo(404);
        }
    }

    @Test
    void assetsSupportHeadAndRevalidation() throws Exception {
        HttpResponse<String> head = console.send(console.request("/app.js", root).HEAD());
        assertThat(head.body()).isEmpty();
        assertThat(head.headers().firstValueAsLong("Content-Length"))
                .hasValue(
                        console.get("/app.js", root)
                                .body()
                                .getBytes(StandardCharsets.UTF_8)
                                .length);
        assertThat(
                        console.send(
                                        console.request("/app.js", root)
                                                .header(
                                                        "If-None-Match",
                                                        head.headers()
                                                                .firstValue("ETag")
                                                                .orElseThrow()))
                                .statusCode())
                .isEqualTo(304);
    }

    @Test
    void signsInAndOut() throws Exception {
        assertThat(
                        console.signIn(FakeKeys.ROOT, FakeKeys.SECRET)
                                .headers()
                                .firstValue("Set-Cookie")
                                .orElseThrow()
                                .toLowerCase(Locale.ROOT))
                .contains("httponly", "samesite=strict", "path=/", "max-age=28800");
        assertThat(read(root)).isEqualTo(200);
        assertThat(console.post("/sign-out", root, "").statusCode()).isEqualTo(204);
        assertThat(read(root)).isEqualTo(401);
        assertThat(read(new Browser("cyx-session=guess", ""))).isEqualTo(401);
    }

    @Test
    void sessionExpires() throws Exception {
        console.aheadMs.set(ConsoleLimits.SESSION_MS);
        assertThat(read(root)).isEqualTo(401);
    }

    @Test
    void sessionFollowsItsKeyAndPolicies() throws Exception {
        String allow = FakeKeys.statement("Allow", "admin:Get*", "*");
        console.keys.add("alice", allow);
        Browser alice = console.browser("alice");
        Browser second = console.browser("alice");
        assertThat(console.get("/session", alice).body())
                .contains("\"allowed\":[\"read\",\"events\"]");
        assertThat(read(alice)).isEqualTo(200);
        console.keys.add("alice");
        assertThat(read(alice)).isEqualTo(403);
        console.keys.keys.remove("alice");
        assertThat(read(alice)).isEqualTo(401);
        console.keys.keys.put(
                "alice", Credential.root("alice", "another secret", "other", "other"));
        assertThat(read(second)).as("the key was created again").isEqualTo(401);
    }

    @Test
    void changeNeedsTheCsrfTokenOfItsSession() throws Exception {
        for (String token : List.of("", console.browser(FakeKeys.ROOT).csrfToken())) {
            for (String path : List.of(API + "/echo", "/sign-out")) {
                assertThat(
                                console.post(
                                                path,
                                                new Browser(root.cookie(), token),
                                                "{\"text\":\"a\"}")
                                        .statusCode())
                        .isEqualTo(403);
            }
        }
        assertThat(console.audited).isEmpty();
    }

    @Test
    void signedClientRoundTripsAndChangesAreAuditedWithoutSecrets() throws Exception {
        Echo echo = new Echo("a b+c&d=%/\u00e9", 7, List.of("x", "y"), "hush");
        console.keys.add("alice", FakeKeys.statement("Allow", "admin:PutEcho", "arn:echo:mine"));
        try (AdminClient admin = console.signing(FakeKeys.ROOT, FakeKeys.SECRET);
                AdminClient alice = console.signing("alice", FakeKeys.SECRET);
                AdminClient wrong = console.signing(FakeKeys.ROOT, "wrong")) {
            assertThat(admin.call(READ, echo)).isEqualTo(echo);
            assertThatThrownBy(() -> wrong.call(READ, echo)).hasMessageContaining("signature");
            assertThat(alice.call(WRITE, new Echo("mine", 0, List.of(), "hush")).secret())
                    .isEqualTo("hush");
            assertThatThrownBy(() -> alice.call(WRITE, echo))
                    .hasMessageContaining("alice is not allowed to perform admin:PutEcho");
        }
        assertThat(console.audited)
                .containsExactly(
                        "alice write {\"text\":\"mine\",\"count\":0,\"names\":[],\"secret\":\"(secret)\"}",
                        "status 200",
                        "alice write denied");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {}                              | text is required
                    []                              | must be a JSON object
                    {                               | not valid JSON
                    {"text":"a","text":"b"}         | not valid JSON
                    {"text":"a","cuont":1}          | unknown field cuont
                    {"text":"a","count":1.5}        | count has an invalid value
                    {"text":"a","count":4294967296} | count has an invalid value
                    {"text":"a","names":[null]}     | each element of names is required
                    """)
    void rejectsInvalidBody(String body, String message) throws Exception {
        HttpResponse<String> response = console.post(API + "/echo", root, body);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(message);
    }

    @Test
    void neverIgnoresAParameter() throws Exception {
        for (String query : List.of("text=a&other=1", "text=a&text=b", "text=a&count=x")) {
            assertThat(console.get(API + "/echo?" + query, root).statusCode())
                    .as(query)
                    .isEqualTo(400);
        }
        assertThat(console.post(API + "/echo?count=1", root, "{\"text\":\"a\"}").statusCode())
                .isEqualTo(400);
    }

    @Test
    void pathSpellingDoesNotBypassAuthorization() throws Exception {
        console.keys.add("nobody");
        Browser nobody = console.browser("nobody");
        for (String path :
                List.of(
                        "/api/v1/echo/../events",
                        "/x/../api/v1/events",
                        "/api/v1//events",
                        "/%61pi/v1/events",
                        "/api/v1/events/")) {
            assertThat(console.get(path, Browser.ANONYMOUS).statusCode()).as(path).isEqualTo(401);
            assertThat(console.get(path, nobody).statusCode()).as(path).isEqualTo(403);
        }
    }

    @Test
    void errorsAreJsonWithSecurityHeadersAndNoDetails() throws Exception {
        Map.of(
                        404,
                        console.get("/no", root),
                        405,
                        console.send(console.request("/app.js", root).DELETE()),
                        413,
                        console.post(
                                "/sign-in", root, "x".repeat(ConsoleLimits.BODY_BYTES_MAX + 1)),
                        415,
                        console.send(
                                console.request("/sign-in", root)
                                        .POST(HttpRequest.BodyPublishers.ofString("{}"))),
                        500,
                        console.post(API + "/broken", root, "{}"))
                .forEach((status, response) -> {
                    assertThat(response.statusCode()).isEqualTo(status);
                    assertThat(response.body())
                            .startsWith("{\"error\":")
                            .doesNotContain("secret detail");
                    assertThat(response.headers().firstValue("Content-Security-Policy"))
                            .isPresent();
                });
        assertThat(console.audited).endsWith("status 500");
    }

    @Test
    void rateLimitsFailedSignInsDespiteSuccessfulOnes() throws Exception {
        console.keys.add("alice");
        for (int i = 0; i < ConsoleLimits.FAILURES_MAX; i++) {
            assertThat(console.signIn("alice", FakeKeys.SECRET).statusCode()).isEqualTo(204);
            assertThat(console.signIn(FakeKeys.ROOT, "guess" + i).statusCode()).isEqualTo(403);
        }
        HttpResponse<String> rejected = console.signIn(FakeKeys.ROOT, FakeKeys.SECRET);
        assertThat(rejected.statusCode()).isEqualTo(429);
        assertThat(rejected.headers().firstValue("Retry-After")).contains("60");
        console.aheadMs.set(60_000);
        assertThat(console.signIn(FakeKeys.ROOT, FakeKeys.SECRET).statusCode()).isEqualTo(204);
    }

    @Test
    void streamsEvents() throws Exception {
        try (InputStream events = stream()) {
            listeners.getFirst().onEvent("{\"type\":\"DiskFailed\"}");
            BufferedReader lines =
                    new BufferedReader(new InputStreamReader(events, StandardCharsets.UTF_8));
            assertThat(lines.lines().filter(line -> line.startsWith("data: ")).findFirst())
                    .contains("data: {\"type\":\"DiskFailed\"}");
        }
        Awaitility.await().atMost(TestConsole.SOON).until(listeners::isEmpty);
    }

    @Test
    void dropsSlowReader() throws Exception {
        try (var _ = stream()) {
            EventStream.Listener listener = listeners.getFirst();
            String event = "x".repeat(10_000);
            Awaitility.await()
                    .atMost(TestConsole.SOON)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> {
                        for (int i = 0; i < 1_000; i++) {
                            listener.onEvent(event);
                        }
                        return listeners.isEmpty();
                    });
        }
    }

    @Test
    void streamsAndConnectionsAreBounded() throws Exception {
        try (var _ = stream();
                var _ = stream()) {
            assertThat(console.get(API + "/events", root).statusCode()).isEqualTo(503);
        }
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i <= ConsoleLimits.CONNECTIONS_MAX; i++) {
                sockets.add(
                        new Socket(InetAddress.getLoopbackAddress(), console.uri("/").getPort()));
            }
            Socket last = sockets.getLast();
            last.setSoTimeout((int) TestConsole.SOON.toMillis());
            assertThat(last.getInputStream().read()).isNegative();
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private int read(Browser browser) throws Exception {
        return console.get(API + "/echo?text=a", browser).statusCode();
    }

    private InputStream stream() throws Exception {
        HttpResponse<InputStream> response = console.stream(API + "/events", root);
        assertThat(response.headers().firstValue("Content-Type")).contains("text/event-stream");
        return response.body();
    }
}
