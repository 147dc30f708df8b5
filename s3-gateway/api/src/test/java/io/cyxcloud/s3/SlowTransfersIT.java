package io.cyxcloud.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

/** Tests operations that take long, and clients that pause their downloads. */
@Timeout(120)
@SuppressWarnings("NullAway.Init") // set before each test
class SlowTransfersIT {
    private static final Credential ROOT = Credential.root("CYXKEY", "secret", "root", "root");
    private static final int BODY_TIMEOUT_MS = 200;

    /** More than the socket buffers of a loopback connection hold. */
    private static final int LARGE_BYTES = 12 << 20;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final InMemoryPlacement placement = new InMemoryPlacement();
    @TempDir private Path directory;
    private volatile CountDownLatch commitsMayEnd = new CountDownLatch(0);
    private volatile boolean commitsFail;
    private volatile Runnable afterPin = () -> {};
    private S3Gateway gateway;

    private void start(int pauseTimeoutMs) throws IOException {
        GatewayConfig base = GatewayConfig.of("127.0.0.1", 0, ROOT);
        assertThat(base.pauseTimeoutMs()).isGreaterThan(5 * 60_000);
        assertThat(base.keepAliveAfterMs()).isLessThan(2_000);
        MemoryStreams streams = new MemoryStreams();
        gateway =
                TestGateways.start(
                        ConfigChanges.apply(
                                base,
                                Map.of(
                                        "requestsInFlightMax",
                                        1,
                                        "bodyTimeoutMs",
                                        BODY_TIMEOUT_MS,
                                        "queueTimeoutMs",
                                        60_000,
                                        "pauseTimeoutMs",
                                        pauseTimeoutMs,
                                        "keepAliveAfterMs",
                                        50)),
                        slow(placement.metadata()),
                        streams,
                        streams,
                        new InlineBodies(FileKeyProvider.open(directory.resolve("kek"))));
        opened.add(gateway);
        assertThat(exchange("PUT", "/bucket", "")).startsWith("HTTP/1.1 200 ");
        assertThat(exchange("PUT", "/bucket/small", "hello")).startsWith("HTTP/1.1 200 ");
    }

    @AfterEach
    void stop() throws Exception {
        commitsMayEnd.countDown();
        for (AutoCloseable one : opened.reversed()) {
            one.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1", "HTTP/1.0"})
    void aSlowCopySendsWhitespaceAndThenItsResult(String protocol) throws IOException {
        start(60_000);
        String response = slowly(protocol, "PUT", "/bucket/copy", "", "/bucket/small");
        assertThat(response)
                .containsIgnoringCase("x-amz-server-side-encryption: AES256")
                .contains("</CopyObjectResult>")
                .containsOnlyOnce("<?xml");
        assertThat(exchange("GET", "/bucket/copy", "")).endsWith("hello");
    }

    @Test
    void anUploadThatSpansARecoveryIsNotCommitted() throws IOException {
        start(60_000);
        placement.recover(2);
        afterPin = () -> placement.recover(1); // by a clock that is behind

        assertThat(exchange("PUT", "/bucket/small", "late")).startsWith("HTTP/1.1 503 ");
        assertThat(exchange("GET", "/bucket/small", "")).endsWith("hello");
        assertThat(exchange("PUT", "/bucket/small", "again")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void aSlowPartCopyAndASlowCompletionSendWhitespace() throws IOException {
        start(60_000);
        String upload = element(exchange("POST", "/bucket/parts?uploads", ""), "UploadId");
        String target = "/bucket/parts?uploadId=" + upload;
        String etag =
                element(
                        slowly("HTTP/1.1", "PUT", target + "&partNumber=1", "", "/bucket/small"),
                        "ETag");
        String parts =
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>%s</ETag></Part></CompleteMultipartUpload>"
                        .formatted(etag);
        assertThat(slowly("HTTP/1.1", "POST", target, parts, null))
                .contains("</CompleteMultipartUploadResult>");
    }

    @Test
    void aLateErrorIsReportedInTheBody() throws IOException {
        start(60_000);
        commitsFail = true;
        assertThat(slowly("HTTP/1.1", "PUT", "/bucket/copy", "", "/bucket/small"))
                .contains("<Error><Code>ServiceUnavailable</Code>")
                .containsOnlyOnce("<?xml");
    }

    @Test
    void aPausedDownloadGivesWayOnlyIfOthersNeedItsPlace() throws IOException {
        start(3_600_000);
        List<Socket> paused = pauseDownloads(3); // all that may be open
        assertThat(exchange("GET", "/bucket/small", "")).endsWith("hello");
        int completed = 0;
        for (Socket socket : paused) {
            completed += drain(socket) == LARGE_BYTES ? 1 : 0;
        }
        assertThat(completed).isBetween(1, 2);
    }

    @Test
    void aDownloadThatNeverResumesLosesItsConnection() throws IOException {
        start(BODY_TIMEOUT_MS);
        var _ = pauseDownloads(1);
        await().atMost(Duration.ofSeconds(30)).until(() -> gateway.connections() == 0);
    }

    private List<Socket> pauseDownloads(int count) throws IOException {
        assertThat(exchange("PUT", "/bucket/large", "x".repeat(LARGE_BYTES)))
                .startsWith("HTTP/1.1 200 ");
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Socket socket = send("HTTP/1.1", "GET", "/bucket/large", "", null);
            assertThat(readUntil(socket, text -> text.endsWith("\r\n\r\n")))
                    .startsWith("HTTP/1.1 200 ");
            sockets.add(socket);
        }
        return sockets;
    }

    private static long drain(Socket socket) {
        try {
            return socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException reset) {
            return -1;
        }
    }

    /** Holds up the request's commit until three keep-alive bytes have arrived. */
    private String slowly(
            String protocol, String method, String target, String body, @Nullable String source)
            throws IOException {
        commitsMayEnd = new CountDownLatch(1);
        Socket socket = send(protocol, method, target, body, source);
        String early = readUntil(socket, text -> text.endsWith(XmlWriter.DECLARATION));
        assertThat(early).startsWith(protocol + " 200 ");
        String spaces = readUntil(socket, text -> text.chars().filter(c -> c == ' ').count() == 3);
        commitsMayEnd.countDown();
        return early + spaces + new String(socket.getInputStream().readAllBytes(), UTF_8);
    }

    private static String readUntil(Socket socket, Predicate<String> isEnough) throws IOException {
        StringBuilder text = new StringBuilder();
        while (!isEnough.test(text.toString())) {
            int next = socket.getInputStream().read();
            assertThat(next).as("the byte after %s", text).isNotNegative();
            text.append((char) next);
        }
        return text.toString();
    }

    private static String element(String response, String name) {
        return response.replaceAll("(?s).*<%s>(.*)</%s>.*".formatted(name, name), "$1");
    }

    private String exchange(String method, String target, String body) throws IOException {
        return new String(
                send("HTTP/1.1", method, target, body, null).getInputStream().readAllBytes(),
                UTF_8);
    }

    private Socket send(
            String protocol, String method, String target, String body, @Nullable String source)
            throws IOException {
        SdkHttpRequest.Builder request =
                SdkHttpRequest.builder()
                        .method(SdkHttpMethod.valueOf(method))
                        .uri(URI.create("http://127.0.0.1:" + gateway.port() + target));
        if (source != null) {
            request.putHeader("x-amz-copy-source", source);
        }
        URI url = LoopbackGateway.presign(request.build());
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port());
        opened.add(socket);
        socket.setSoTimeout(60_000);
        String head =
                "%s %s?%s %s\r\nHost: %s\r\nConnection: close\r\nContent-Length: %d\r\n%s\r\n"
                        .formatted(
                                method,
                                url.getRawPath(),
                                url.getRawQuery(),
                                protocol,
                                url.getAuthority(),
                                body.length(),
                                source == null ? "" : "x-amz-copy-source: " + source + "\r\n");
        socket.getOutputStream().write((head + body).getBytes(UTF_8));
        return socket;
    }

    private Metadata slow(Metadata metadata) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (method.getName().equals("execute")) {
                        commitsMayEnd.await();
                        if (commitsFail) {
                            throw new MetadataUnavailableException("no instance responds");
                        }
                    }
                    try {
                        Object result = method.invoke(metadata, arguments);
                        if (method.getName().equals("pinned")) {
                            afterPin.run();
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                };
        return (Metadata)
                Proxy.newProxyInstance(
                        Metadata.class.getClassLoader(), new Class<?>[] {Metadata.class}, handler);
    }
}
