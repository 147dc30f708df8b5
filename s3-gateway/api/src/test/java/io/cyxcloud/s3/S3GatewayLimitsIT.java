package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyChoice;
import io.cyxcloud.s3.auth.core.AmzDate;
import io.cyxcloud.s3.auth.core.CanonicalRequest;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.SigningScope;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests requests that no SDK sends: raw, slow, too many and too large. */
class S3GatewayLimitsIT {
    private static final Credential ROOT = Credential.root("KEY", "secret", "root", "root");
    private static final int IN_FLIGHT_MAX = 4;
    private static final long LARGE_BYTES = 300L << 20;

    @TempDir private static Path dir;
    private static S3Gateway gateway;
    private static final Gate GATE = new Gate();

    /** A data path that discards its input and can be blocked. */
    private static final class Gate implements StreamWriter {
        private static final int CHUNK_BYTES = 1 << 20;
        volatile CountDownLatch open = new CountDownLatch(0);

        @Override
        public StreamManifest write(
                StreamId stream, StorageClass storageClass, BodySource body, long lengthBytes)
                throws IOException {
            try {
                open.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            ByteBuffer discard = ByteBuffer.allocateDirect(1 << 20);
            while (body.read(discard.clear()) >= 0) {
                // drain the body
            }
            return StreamManifest.uniform(
                    stream,
                    CHUNK_BYTES,
                    (int) Math.ceilDiv(lengthBytes, (long) CHUNK_BYTES),
                    lengthBytes,
                    new WrappedKey("none", Bytes.EMPTY, Bytes.copyOf(new byte[8])));
        }

        @Override
        public StreamWriter with(KeyChoice choice) {
            return this;
        }

        @Override
        public WrappedKey rewrap(WrappedKey key) {
            return key;
        }

        @Override
        public void requireWritable(StorageClass storageClass) {}
    }

    @BeforeAll
    static void start() throws IOException {
        gateway = start(0, 0);
        assertThat(send("PUT", "localhost", "/bucket", "Content-Length: 0", "")).contains(" 200 ");
    }

    private static S3Gateway start(int requestsPerSecondMax, int requestsPerKeyMax)
            throws IOException {
        return TestGateways.start(
                ConfigChanges.apply(
                        GatewayConfig.of("127.0.0.1", 0, ROOT),
                        Map.ofEntries(
                                Map.entry(
                                        "addressing",
                                        new Addressing(List.of("localhost"), List.of())),
                                Map.entry("headerBytesMax", 16 << 10),
                                Map.entry("connectionsMax", 64),
                                Map.entry("requestsInFlightMax", IN_FLIGHT_MAX),
                                Map.entry("requestsPerSecondMax", requestsPerSecondMax),
                                Map.entry("requestsPerKeyMax", requestsPerKeyMax),
                                Map.entry("headerTimeoutMs", 1_000),
                                Map.entry("idleTimeoutMs", 1_000),
                                Map.entry("bodyTimeoutMs", 1_000),
                                Map.entry("queueTimeoutMs", 200),
                                Map.entry("pauseTimeoutMs", 1_000),
                                Map.entry("keepAliveAfterMs", 0),
                                Map.entry("shutdownTimeoutMs", 5_000))),
                new InMemoryPlacement().metadata(),
                GATE,
                new MemoryStreams(),
                new InlineBodies(FileKeyProvider.open(dir.resolve("kek"))));
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private static String target(String method, String host, String path) {
        SigningScope scope = scope();
        String query =
                "X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential="
                        + UriCodec.encode(ROOT.accessKey() + "/" + scope.text())
                        + "&X-Amz-Date="
                        + AmzDate.format(System.currentTimeMillis())
                        + "&X-Amz-Expires=60&X-Amz-SignedHeaders=host";
        String target = path + (path.contains("?") ? "&" : "?") + query;
        String canonical =
                CanonicalRequest.of(
                        RequestHead.of(method, target, Headers.of(Map.of("host", host))),
                        List.of("host"),
                        "UNSIGNED-PAYLOAD");
        String date = target.replaceAll(".*X-Amz-Date=([^&]*).*", "$1");
        String signature =
                scope.key(ROOT.secretKey())
                        .sign(CanonicalRequest.stringToSign(canonical, date, scope));
        return target + "&X-Amz-Signature=" + signature;
    }

    private static SigningScope scope() {
        String today = AmzDate.format(System.currentTimeMillis()).substring(0, 8);
        return new SigningScope(today, "us-east-1", "s3");
    }

    private static Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port());
        socket.setSoTimeout(20_000);
        return socket;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        socket.getOutputStream().flush();
    }

    private static String head(String method, String host, String path, String headers) {
        return "%s %s HTTP/1.1\r\nHost: %s\r\n%s\r\n\r\n"
                .formatted(method, target(method, host, path), host, headers);
    }

    /** Sends one signed request on a new connection and returns the response's headers and body. */
    private static String send(String method, String host, String path, String headers, String body)
            throws IOException {
        try (Socket socket = connect()) {
            write(socket, head(method, host, path, headers + "\r\nConnection: close") + body);
            return readAll(socket);
        }
    }

    private static String readAll(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Reads up to the end of the response headers. */
    private static String readHead(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        StringBuilder text = new StringBuilder();
        while (text.indexOf("\r\n\r\n") < 0) {
            int b = in.read();
            if (b < 0) {
                break;
            }
            text.append((char) b);
        }
        return text.toString();
    }

    @Test
    void virtualHostStyle() throws IOException {
        String host = "bucket.localhost:" + gateway.port();
        assertThat(send("PUT", host, "/virtual", "Content-Length: 5", "hello")).contains(" 200 ");
        assertThat(send("GET", "localhost", "/bucket/virtual", "X: y", "")).endsWith("hello");
    }

    @Test
    void chunkedBodyNeedsNoContentLength() throws IOException {
        String chunked = "Transfer-Encoding: chunked";
        String body = "5\r\nhello\r\n0\r\n\r\n";
        assertThat(send("PUT", "localhost", "/bucket/chunked", chunked, body)).contains(" 200 ");
        assertThat(send("GET", "localhost", "/bucket/chunked", "X: y", "")).endsWith("hello");
        String tags = "<Tagging><TagSet/></Tagging>";
        body = Integer.toHexString(tags.length()) + "\r\n" + tags + "\r\n0\r\n\r\n";
        assertThat(send("PUT", "localhost", "/bucket?tagging", chunked, body)).contains(" 204 ");
        try (Socket socket = connect()) {
            write(socket, head("PUT", "localhost", "/bucket/cut", chunked) + "5\r\nhello\r\n");
            socket.shutdownOutput();
            assertThat(readAll(socket)).isEmpty();
        }
        assertThat(send("GET", "localhost", "/bucket/cut", "X: y", "")).contains(" 404 ");
    }

    @Test
    void limitsRequestRatePerKey() throws IOException {
        try (S3Gateway limited = start(2, 0)) {
            String response = "";
            for (int i = 0; i < 100 && !response.startsWith("HTTP/1.1 503 "); i++) {
                response = headBucket(limited);
            }
            assertThat(response)
                    .startsWith("HTTP/1.1 503 ")
                    .containsIgnoringCase("\r\nretry-after: 1\r\n");
        }
    }

    @Test
    void limitsConcurrentRequestsPerKey() throws IOException {
        try (S3Gateway limited = start(0, 1);
                Socket slow = new Socket(InetAddress.getLoopbackAddress(), limited.port())) {
            write(slow, head("PUT", "localhost", "/new", "Content-Length: 0"));
            assertThat(readHead(slow)).startsWith("HTTP/1.1 200 ");
            awaitIdle(limited);
            String headers = "Expect: 100-continue\r\nContent-Length: 5";
            write(slow, head("PUT", "localhost", "/new/k", headers));
            assertThat(readHead(slow)).startsWith("HTTP/1.1 100 ");
            assertThat(headBucket(limited)).startsWith("HTTP/1.1 503 ");
            write(slow, "hello");
            assertThat(readHead(slow)).startsWith("HTTP/1.1 200 ");
            awaitIdle(limited);
            assertThat(headBucket(limited)).startsWith("HTTP/1.1 404 ");
        }
    }

    private static void awaitIdle(S3Gateway gateway) {
        await().atMost(Duration.ofSeconds(10)).until(() -> gateway.requestsInFlight() == 0);
    }

    private static String headBucket(S3Gateway gateway) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port())) {
            write(socket, head("HEAD", "localhost", "/none", "X: y"));
            return readHead(socket);
        }
    }

    @Test
    void lengthIsRequired() throws IOException {
        assertThat(send("PUT", "localhost", "/bucket/none", "X: y", "")).contains(" 411 ");
        assertThat(
                        send(
                                "PUT",
                                "localhost",
                                "/bucket/huge",
                                "Expect: 100-continue\r\nContent-Length: 5368709121",
                                ""))
                .contains("EntityTooLarge");
    }

    @Test
    void continueIsSentWhenTheBodyIsWanted() throws IOException {
        try (Socket socket = connect()) {
            String headers = "Expect: 100-continue\r\nContent-Length: 5";
            write(socket, head("PUT", "localhost", "/bucket/continue", headers));
            assertThat(readHead(socket)).startsWith("HTTP/1.1 100 ");
            write(socket, "hello");
            assertThat(readHead(socket)).startsWith("HTTP/1.1 200 ");
            String empty = "Expect: 100-continue\r\nContent-Length: 0";
            write(socket, head("PUT", "localhost", "/bucket/continue", empty));
            assertThat(readHead(socket)).startsWith("HTTP/1.1 100 ");
            assertThat(readHead(socket)).startsWith("HTTP/1.1 200 ");
            write(socket, head("PUT", "localhost", "/missing-bucket/k", headers));
            assertThat(readAll(socket)).startsWith("HTTP/1.1 404 ").contains("close");
        }
    }

    @Test
    void connectionsAreReused() throws IOException {
        try (Socket socket = connect()) {
            for (int i = 0; i < 3; i++) {
                write(
                        socket,
                        head("PUT", "localhost", "/bucket/k" + i, "Content-Length: 2") + "xx");
                assertThat(readHead(socket)).startsWith("HTTP/1.1 200 ");
                write(socket, head("HEAD", "localhost", "/bucket/k" + i, "X: y"));
                assertThat(readHead(socket))
                        .startsWith("HTTP/1.1 200 ")
                        .containsIgnoringCase("content-length: 2");
            }
        }
    }

    @Test
    void unreadBodyDoesNotLoseTheResponse() throws IOException {
        try (Socket socket = connect()) {
            int size = 4 << 20;
            String headers = "Content-Length: " + size;
            write(socket, head("PUT", "localhost", "/missing-bucket/k", headers));
            write(socket, "x".repeat(size));
            assertThat(readAll(socket)).startsWith("HTTP/1.1 404 ").contains("NoSuchBucket");
        }
    }

    @Test
    void rejectsMalformedRequests() throws IOException {
        for (String malformed :
                new String[] {
                    "nonsense\r\n\r\n",
                    "GET / HTTP/1.1\r\nHost: localhost\r\nX: " + "x".repeat(20_000) + "\r\n\r\n",
                    "GET /%zz HTTP/1.1\r\nHost: localhost\r\n\r\n",
                    "PUT /b/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: x\r\n\r\n",
                }) {
            try (Socket socket = connect()) {
                write(socket, malformed);
                assertThat(readHead(socket))
                        .as(malformed.substring(0, 12))
                        .containsPattern("^HTTP/1.[01] 4");
            }
        }
    }

    @Test
    void slowClientsAreClosed() throws IOException {
        try (Socket silent = connect();
                Socket trickling = connect();
                Socket slowBody = connect()) {
            write(slowBody, head("PUT", "localhost", "/bucket/slow", "Content-Length: 100000"));
            write(slowBody, "x");
            write(trickling, "GET / HTTP/1.1\r\n");
            assertThat(readAll(silent)).isEmpty();
            assertThat(readAll(slowBody)).contains("RequestTimeout");
            await().atMost(Duration.ofSeconds(10))
                    .until(() -> {
                        try {
                            write(trickling, "X: y\r\n");
                            return false;
                        } catch (IOException closed) {
                            return true;
                        }
                    });
        }
    }

    @Test
    void respondsSlowDownUnderOverload() throws IOException {
        CountDownLatch latch = new CountDownLatch(1);
        GATE.open = latch;
        Socket[] held = new Socket[IN_FLIGHT_MAX];
        try {
            for (int i = 0; i < held.length; i++) {
                held[i] = connect();
                write(
                        held[i],
                        head("PUT", "localhost", "/bucket/held", "Content-Length: 20000")
                                + "x".repeat(20_000));
            }
            await().atMost(Duration.ofSeconds(10))
                    .until(() -> gateway.requestsInFlight() == IN_FLIGHT_MAX);
            assertThat(send("GET", "localhost", "/bucket?location", "X: y", ""))
                    .contains(" 503 ")
                    .contains("SlowDown")
                    .containsIgnoringCase("\r\nretry-after: 1\r\n")
                    .contains("\r\nx-amz-retry-after: 1000\r\n");
        } finally {
            GATE.open = new CountDownLatch(0);
            latch.countDown();
            for (Socket socket : held) {
                if (socket != null) {
                    socket.close();
                }
            }
        }
        await().atMost(Duration.ofSeconds(10)).until(() -> gateway.requestsInFlight() == 0);
    }

    @Test
    void aLargeBodyTakesLittleMemory() throws IOException {
        System.gc();
        long before = used();
        long peak = 0;
        try (Socket socket = connect()) {
            write(
                    socket,
                    head("PUT", "localhost", "/bucket/large", "Content-Length: " + LARGE_BYTES));
            byte[] piece = new byte[1 << 20];
            for (long sent = 0; sent < LARGE_BYTES; sent += piece.length) {
                socket.getOutputStream().write(piece);
            }
            System.gc();
            peak = used() - before;
            assertThat(readHead(socket)).startsWith("HTTP/1.1 200 ");
        }
        assertThat(peak).isLessThan(64L << 20);
    }

    private static long used() {
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
