package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.http.Probes;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.proxy.ReportedClients;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests over HTTP that only a console can report the client of a request. */
class ReportedClientsIT {
    private static final Peer BROWSER = new Peer("203.0.113.7", true, "1.3");
    private static final ReportedClients CONSOLE =
            new ReportedClients(LoopbackGateway.ROOT.secretKey());
    private static final String POLICY =
            """
            {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:ListBucket",
              "Resource": "arn:aws:s3:::reported", "Condition": {
                "IpAddress": {"aws:SourceIp": "203.0.113.0/24"},
                "Bool": {"aws:SecureTransport": "true"}}}}
            """;

    private final List<AccessRecord> log = new CopyOnWriteArrayList<>();

    @Test
    void policiesAndTheLogSeeTheBrowserUnlessTheHeaderIsForged(@TempDir Path directory)
            throws Exception {
        try (var gateway =
                new LoopbackGateway(directory, Probes.NONE, config -> config, log::add)) {
            gateway.client().createBucket(b -> b.bucket("reported"));
            gateway.client().putBucketPolicy(b -> b.bucket("reported").policy(POLICY));
            var _ = gateway.addUser("alice", "alice-id");

            assertThat(list(gateway, signature -> CONSOLE.sign(BROWSER, signature)).statusCode())
                    .isEqualTo(200);
            await().until(() ->
                    log.stream()
                            .anyMatch(r ->
                                    r.sourceAddress().equals(BROWSER.address()) && r.secure()));
            for (Peer other :
                    List.of(new Peer("198.51.100.1", true), new Peer(BROWSER.address(), false))) {
                assertThat(list(gateway, signature -> CONSOLE.sign(other, signature)).body())
                        .contains("AccessDenied")
                        .doesNotContain("not authentic");
            }

            List<UnaryOperator<String>> forgeries =
                    List.of(
                            signature ->
                                    new ReportedClients("another secret").sign(BROWSER, signature),
                            signature -> CONSOLE.sign(BROWSER, signature + "0"),
                            signature ->
                                    CONSOLE.sign(new Peer("198.51.100.1", true), signature)
                                            .replace("198.51.100.1", BROWSER.address()),
                            _ -> BROWSER.address());
            for (UnaryOperator<String> forgery : forgeries) {
                HttpResponse<String> response = list(gateway, forgery);
                assertThat(response.statusCode()).isEqualTo(403);
                assertThat(response.body()).contains("not authentic");
            }
        }
    }

    private static HttpResponse<String> list(LoopbackGateway gateway, UnaryOperator<String> header)
            throws Exception {
        URI url = gateway.url("/reported");
        Map<String, String> signed =
                new RequestSigner("alice", "secret", null, "us-east-1", "s3")
                        .sign(
                                RequestHead.of(
                                        "GET",
                                        "/reported",
                                        Headers.of(Map.of("host", url.getAuthority()))),
                                "UNSIGNED-PAYLOAD",
                                System.currentTimeMillis());
        HttpRequest.Builder request = HttpRequest.newBuilder(url);
        signed.forEach(request::header);
        return LoopbackGateway.send(
                request.header(
                                ReportedClients.HEADER,
                                header.apply(Objects.requireNonNull(signed.get("authorization"))))
                        .build());
    }
}
