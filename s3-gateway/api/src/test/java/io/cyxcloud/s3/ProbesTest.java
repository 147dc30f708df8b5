package io.cyxcloud.s3;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.s3.http.Probes;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

class ProbesTest {
    private static final List<String> LIVENESS = List.of("/healthz", "/minio/health/live");
    private static final List<String> READINESS =
            List.of("/readyz", "/minio/health/ready", "/minio/health/cluster");
    private static final String BROWSER = "Accept: text/html\r\nUser-Agent: Mozilla/5.0\r\n";

    private final AtomicBoolean alive = new AtomicBoolean(true);
    private final AtomicBoolean ready = new AtomicBoolean(true);
    private final AtomicBoolean readable = new AtomicBoolean(true);
    private final LoopbackGateway gateway;

    ProbesTest(@TempDir Path directory) throws IOException {
        gateway =
                new LoopbackGateway(
                        directory, new Probes(probe(alive), probe(readable), probe(ready), "9001"));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    @Test
    void reportsLivenessAndReadiness() throws IOException {
        expect(LIVENESS, 200);
        expect(READINESS, 200);
        ready.set(false);
        expect(LIVENESS, 200);
        expect(READINESS, 503);
        expect(List.of("/minio/health/cluster/read"), 200);
        readable.set(false);
        expect(List.of("/minio/health/cluster/read"), 503);
        alive.set(false);
        expect(LIVENESS, 503);
    }

    @Test
    void hidesNoBucket() throws IOException {
        S3Client s3 = gateway.client();
        for (String bucket : List.of("healthz", "readyz", "minio")) {
            s3.createBucket(b -> b.bucket(bucket));
            s3.putObject(b -> b.bucket(bucket).key("health/live"), RequestBody.fromString("data"));
            assertThat(s3.listObjects(b -> b.bucket(bucket)).contents()).hasSize(1);
            assertThat(s3.getObjectAsBytes(b -> b.bucket(bucket).key("health/live")).asUtf8String())
                    .isEqualTo("data");
        }
        assertThat(send("GET /healthz", "minio.localhost", "")).contains("AccessDenied");
        assertThat(send("GET /minio/health/live?X-Amz-Signature=0", "localhost", ""))
                .contains("<Error>");
        assertThat(send("DELETE /healthz", "localhost", "")).contains("AccessDenied");
    }

    @Test
    void redirectsOnlyBrowsersOnTheRoot() throws IOException {
        assertThat(send("GET /", "nas.example:9000", BROWSER))
                .startsWith("HTTP/1.1 307")
                .contains("http://nas.example:9001/");
        assertThat(send("GET /", "[::1]:9000", BROWSER)).contains("http://[::1]:9001/");
        assertThat(send("GET /", "localhost", "Accept: text/html\r\n")).contains("AccessDenied");
        assertThat(send("GET /", "site.localhost", BROWSER)).contains("NoSuchBucket");
        assertThat(send("GET /", "site.web.localhost", BROWSER)).contains("NoSuchBucket");
    }

    @Test
    void rejectsAConsoleThatIsNeitherPortNorUrl() {
        assertThatThrownBy(
                        () -> new Probes(probe(alive), probe(readable), probe(ready), "nas:9001"))
                .hasMessageContaining("expected a port or an http");
    }

    private static Probes.Probe probe(AtomicBoolean passes) {
        return () -> CompletableFuture.completedFuture(passes.get());
    }

    private void expect(List<String> paths, int status) throws IOException {
        for (String path : paths) {
            assertThat(send("GET " + path, "localhost", "")).startsWith("HTTP/1.1 " + status);
            assertThat(send("HEAD " + path, "localhost", ""))
                    .startsWith("HTTP/1.1 " + status)
                    .endsWith("\r\n\r\n");
        }
    }

    private String send(String line, String host, String headers) throws IOException {
        URI endpoint = gateway.url("/");
        try (Socket socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
            String request =
                    "%s HTTP/1.1\r\nHost: %s\r\n%sConnection: close\r\n\r\n"
                            .formatted(line, host, headers);
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }
}
