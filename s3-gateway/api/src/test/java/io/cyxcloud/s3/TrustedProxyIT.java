package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.http.Probes;
import io.cyxcloud.s3.proxy.TrustedProxies;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;

/** Tests over HTTP that policies, SSE-C and the access log see the client behind a proxy. */
class TrustedProxyIT {
    private static final String POLICY =
            """
            {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:ListBucket",
             "Resource": "arn:aws:s3:::proxied", "Condition": {
               "IpAddress": {"aws:SourceIp": "203.0.113.0/24"},
               "Bool": {"aws:SecureTransport": "true"}}}}
            """;

    @TempDir private Path directory;

    private final List<AccessRecord> log = new CopyOnWriteArrayList<>();

    @Test
    void aTrustedProxyReportsTheClient() throws Exception {
        try (LoopbackGateway gateway = start("127.0.0.1")) {
            assertThat(list(gateway, "203.0.113.7", "https")).isEqualTo(200);
            assertThat(list(gateway, "203.0.113.8", "http")).isEqualTo(403);
            assertThat(list(gateway, "203.0.113.7, 198.51.100.1", "https")).isEqualTo(403);
            assertThat(list(gateway, "unknown", "https")).isEqualTo(403);
            await().until(() ->
                    log.stream()
                            .anyMatch(r -> r.sourceAddress().equals("203.0.113.7") && r.secure()));

            putWithCustomerKey(gateway, "https");
            rejected(400, "InvalidRequest", () -> putWithCustomerKey(gateway, "http"));
        }
    }

    @Test
    void otherSendersCannotReportAClient() throws Exception {
        try (LoopbackGateway gateway = start("10.0.0.0/8")) {
            assertThat(list(gateway, "203.0.113.7", "https")).isEqualTo(403);
        }
    }

    private LoopbackGateway start(String proxy) throws IOException {
        TrustedProxies proxies = TrustedProxies.parse(List.of(proxy), "x-forwarded");
        LoopbackGateway gateway =
                new LoopbackGateway(
                        directory,
                        Probes.NONE,
                        config -> ConfigChanges.apply(config, Map.of("proxies", proxies)),
                        log::add);
        gateway.client().createBucket(b -> b.bucket("proxied"));
        gateway.client().putBucketPolicy(b -> b.bucket("proxied").policy(POLICY));
        return gateway;
    }

    private static int list(LoopbackGateway gateway, String nodes, String protocol)
            throws Exception {
        return LoopbackGateway.send(
                        HttpRequest.newBuilder(gateway.url("/proxied"))
                                .header("X-Forwarded-For", nodes)
                                .header("X-Forwarded-Proto", protocol)
                                .build())
                .statusCode();
    }

    private static void putWithCustomerKey(LoopbackGateway gateway, String protocol) {
        byte[] key = new byte[32];
        Base64.Encoder base64 = Base64.getEncoder();
        gateway.client()
                .putObject(
                        b ->
                                b.bucket("proxied")
                                        .key("k")
                                        .sseCustomerAlgorithm("AES256")
                                        .sseCustomerKey(base64.encodeToString(key))
                                        .sseCustomerKeyMD5(
                                                base64.encodeToString(
                                                        MessageDigests.md5().digest(key)))
                                        .overrideConfiguration(o ->
                                                o.putHeader("X-Forwarded-For", "203.0.113.9")
                                                        .putHeader("X-Forwarded-Proto", protocol)),
                        RequestBody.fromString("x"));
    }
}
