package io.cyxcloud.s3;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.testkit.PemPair;
import io.cyxcloud.testkit.TestAuthority;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

/** Tests HTTP/2 with the JDK client, which multiplexes presigned requests over one connection. */
@Timeout(120)
class GatewayHttp2IT {
    private static final Credential ROOT = Credential.root("key", "secret", "id", "name");
    private static final Duration VALID = Duration.ofMinutes(5);
    private static final String BUCKET = "http2";

    @TempDir private Path directory;
    private final Metadata metadata = new InMemoryPlacement().metadata();
    private final MemoryStreams streams = new MemoryStreams();
    private final byte[] body = new byte[3_000_000];
    private S3Gateway gateway;
    private S3Presigner presigner;
    private HttpClient client;

    @BeforeEach
    void start() throws Exception {
        new Random(6).nextBytes(body);
        PemPair pair = new TestAuthority(directory).issueEndpoint("EC");
        gateway =
                TestGateways.start(
                        ConfigChanges.apply(
                                GatewayConfig.of("127.0.0.1", 0, ROOT),
                                Map.of("tls", pair.write(directory, GatewayConfig.Tls::new))),
                        metadata,
                        streams,
                        streams,
                        new InlineBodies(FileKeyProvider.open(directory.resolve("kek"))));
        metadata.execute(
                new CreateBucket(
                        new CommandId(UUID.randomUUID()),
                        BUCKET,
                        new BucketId(new UUID(0, 1)),
                        ROOT.ownerId(),
                        "",
                        0));
        presigner =
                S3Presigner.builder()
                        .endpointOverride(URI.create("https://127.0.0.1:" + gateway.port()))
                        .region(Region.US_EAST_1)
                        .serviceConfiguration(
                                S3Configuration.builder().pathStyleAccessEnabled(true).build())
                        .credentialsProvider(
                                StaticCredentialsProvider.create(
                                        AwsBasicCredentials.create("key", "secret")))
                        .build();
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, GatewayTlsIT.trusting(pair.certificate()), null);
        client = HttpClient.newBuilder().sslContext(context).build();
        expect(200, put(BUCKET, body).build());
    }

    @AfterEach
    void stop() {
        client.close();
        presigner.close();
        gateway.close();
    }

    private HttpRequest.Builder put(String bucket, byte[] content) {
        return HttpRequest.newBuilder(
                        URI.create(
                                presigner
                                        .presignPutObject(p ->
                                                p.signatureDuration(VALID)
                                                        .putObjectRequest(
                                                                o -> o.bucket(bucket).key("k")))
                                        .url()
                                        .toString()))
                .PUT(BodyPublishers.ofByteArray(content));
    }

    private HttpRequest.Builder get() {
        return HttpRequest.newBuilder(
                URI.create(
                        presigner
                                .presignGetObject(p ->
                                        p.signatureDuration(VALID)
                                                .getObjectRequest(o -> o.bucket(BUCKET).key("k")))
                                .url()
                                .toString()));
    }

    private void expect(int status, HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request, BodyHandlers.ofString(US_ASCII));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
    }

    @Test
    void transfersEmptyLargeAndRangedBodies() throws Exception {
        expect(200, put(BUCKET, new byte[0]).build());
        expect(200, put(BUCKET, body).expectContinue(true).build());
        HttpRequest range = get().header("Range", "bytes=70000-2000000").build();
        HttpResponse<byte[]> part = client.send(range, BodyHandlers.ofByteArray());
        assertThat(part.statusCode()).isEqualTo(206);
        assertThat(part.body()).isEqualTo(Arrays.copyOfRange(body, 70_000, 2_000_001));
    }

    @Test
    void aDeleteWithoutContentLengthSucceedsOnlyWithoutABody() throws Exception {
        URI url =
                presigner
                        .presignDeleteObject(p ->
                                p.signatureDuration(VALID)
                                        .deleteObjectRequest(o -> o.bucket(BUCKET).key("k")))
                        .url()
                        .toURI();
        var unannounced = BodyPublishers.fromPublisher(BodyPublishers.ofString("x"));
        expect(400, HttpRequest.newBuilder(url).method("DELETE", unannounced).build());
        expect(200, get().build());
        expect(204, HttpRequest.newBuilder(url).DELETE().build());
        expect(404, get().build());
    }

    /** The body exceeds the stream's window, so the client finishes only if it is consumed. */
    @Test
    void theBodyOfAGetIsNotBuffered() throws Exception {
        var unannounced = BodyPublishers.fromPublisher(BodyPublishers.ofByteArray(body));
        HttpRequest request = get().method("GET", unannounced).build();
        assertThat(client.send(request, BodyHandlers.ofByteArray()).body()).isEqualTo(body);
    }

    /** The socket buffer fills and drains constantly, and no stream may stall. */
    @Test
    void concurrentLargeReadsAllComplete() {
        HttpRequest get = get().build();
        for (int round = 0; round < 3; round++) {
            List<CompletableFuture<HttpResponse<byte[]>>> reads =
                    Stream.generate(() -> client.sendAsync(get, BodyHandlers.ofByteArray()))
                            .limit(30)
                            .toList();
            for (CompletableFuture<HttpResponse<byte[]>> read : reads) {
                assertThat(read.join().body()).isEqualTo(body);
            }
        }
        assertThat(gateway.connections()).isEqualTo(1);
    }

    @Test
    void abortedStreamDoesNotAffectOthers() throws Exception {
        HttpRequest get = get().build();
        try (InputStream slow = client.send(get, BodyHandlers.ofInputStream()).body()) {
            assertThat(slow.read()).isEqualTo(body[0] & 0xff);
            expect(404, put("none", body).build());
            streams.failReadsAfterFirstChunk(true);
            assertThatThrownBy(() -> expect(200, get)).isInstanceOf(IOException.class);
            streams.failReadsAfterFirstChunk(false);
            assertThat(slow.readNBytes(1_000_000))
                    .isEqualTo(Arrays.copyOfRange(body, 1, 1_000_001));
        } // the client cancels the rest of the body
        expect(200, get);
        await().atMost(Duration.ofSeconds(10)).until(() -> gateway.requestsInFlight() == 0);
        assertThat(gateway.connections()).isEqualTo(1);
    }
}
