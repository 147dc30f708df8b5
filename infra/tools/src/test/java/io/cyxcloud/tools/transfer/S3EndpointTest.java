package io.cyxcloud.tools.transfer;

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
import java.util.concurrent.TimeUnit;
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
        Thread responder = Thread.ofVirtual().start(() -> respondOnce(""));
        endpoint.buckets(bucket -> fail("unexpected " + bucket));
        responder.join();
    }

    private void respondOnce(String headers) {
        try (Socket client = server.accept()) {
            var _ = client.getInputStream().read(new byte[10_000]);
            String response =
                    "HTTP/1.1 200 OK\r\n%sContent-Length: %d\r\n\r\n%s"
                            .formatted(headers, NO_BUCKETS.length(), NO_BUCKETS);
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
        var _ = Thread.ofVirtual().start(() -> respondOnce("ETag: \"0\"\r\n"));
        assertThatThrownBy(() -> endpoint.createBucket("inner"))
                .hasMessageContaining("stored an object named 'inner'");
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
