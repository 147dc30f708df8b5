package io.cyxcloud.tools.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/** Tests against an endpoint that responds once and then responds or fails in different ways. */
@Timeout(value = 30, unit = TimeUnit.SECONDS)
class S3EndpointTest {
    private static final String NO_BUCKETS =
            "<ListAllMyBucketsResult><Buckets/></ListAllMyBucketsResult>";

    private static final String DENIAL = "<Error><Code>AccessDenied</Code></Error>";
    private static final String KEYS = "200 Keys";
    private static final String OBJECT = "200 OK\r\nETag: \"0\"";

    private final List<String> methods = new CopyOnWriteArrayList<>();
    private ServerSocket server;
    private S3Endpoint endpoint;

    @BeforeEach
    void start() throws Exception {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        endpoint =
                new S3Endpoint(
                        new S3Connection(
                                URI.create("http://127.0.0.1:" + server.getLocalPort()),
                                "us-east-1",
                                StaticCredentialsProvider.create(
                                        AwsBasicCredentials.create("key", "s")),
                                null),
                        Duration.ofSeconds(2),
                        () -> {});
        Thread responder = respond("200 OK");
        endpoint.buckets(bucket -> fail("unexpected " + bucket));
        responder.join();
        methods.clear();
    }

    /** Responds to one request with each status and its headers, and notes the requests. */
    private Thread respond(String... heads) {
        return Thread.ofVirtual().start(() -> Stream.of(heads).forEach(this::respondOnce));
    }

    private void respondOnce(String head) {
        try (Socket client = server.accept()) {
            byte[] request = new byte[10_000];
            var _ = client.getInputStream().read(request);
            methods.add(new String(request, StandardCharsets.US_ASCII).split(" ", 2)[0]);
            String body =
                    head.equals(KEYS)
                            ? "<ListBucketResult/>"
                            : head.startsWith("200") ? NO_BUCKETS : DENIAL;
            String response =
                    "HTTP/1.1 %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                            .formatted(head, body.length(), body);
            client.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterEach
    void stop() throws IOException {
        endpoint.close();
        server.close();
    }

    @Test
    void anObjectDoesNotPassForANewBucket() {
        var _ = respond("403 No", "404 No", OBJECT);
        assertThatThrownBy(() -> endpoint.createBucket("inner"))
                .hasMessageContaining("stored an object named 'inner'");
    }

    @Test
    void anEndpointThatListsKeysGetsNoRequestForABucket() {
        var _ = respond(KEYS, KEYS);
        assertThatThrownBy(() -> endpoint.createBucket("inner"))
                .hasMessageContaining("names no bucket");
        assertThatThrownBy(new BucketContents(endpoint, "inner")::deleteAll)
                .hasMessageContaining("names no bucket");
        assertThat(methods).containsOnly("GET");
    }

    @Test
    void aCallerWhoCannotListChangesNoObjectInPlaceOfABucket() {
        var _ = respond("403 No", OBJECT, "403 No", "403 No", "403 No", OBJECT, "403 No", "404 No");
        assertThatThrownBy(() -> endpoint.createBucket("inner"))
                .hasMessageContaining("is an object");
        assertThatThrownBy(() -> endpoint.createBucket("inner"))
                .hasMessageContaining("s3:ListBucket");
        BucketContents contents = new BucketContents(endpoint, "inner");
        assertThatThrownBy(contents::deleteAll).hasMessageContaining("is an object");
        assertThatThrownBy(contents::deleteBucket).hasMessageContaining("no bucket inner");
        assertThat(methods).containsOnly("GET", "HEAD");
    }

    @Test
    void failsWhenPortIsClosed() throws IOException {
        server.close();
        assertThatThrownBy(() -> endpoint.createBucket("bucket"))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("refused");
    }

    @Test
    void failsWhenConnectionsAreDropped() {
        var _ = Thread.ofVirtual().start(this::drop);
        assertThatThrownBy(() -> endpoint.createBucket("bucket"))
                .isInstanceOf(OperatorException.class);
    }

    private void drop() {
        try {
            while (true) {
                server.accept().close();
            }
        } catch (IOException e) {
            // the test is over
        }
    }

    @Test
    void timesOutWithoutResponse() {
        assertThatThrownBy(
                        () -> endpoint.createBucket("bucket")) // The kernel accepts the connection.
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("still running");
    }
}
