package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that writes succeed until the bucket's quota is used up. */
class QuotaTest {
    private static final String PUBLIC_WRITE_POLICY =
            """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
             "Action": "s3:PutObject", "Resource": "arn:aws:s3:::open/*"}]}\
            """;

    @TempDir private Path directory;
    private Map<String, String> importHeaders = Map.of();

    private S3Dispatcher gateway(Quota quota) throws IOException {
        Metadata metadata = new InMemoryPlacement().metadata();
        BucketId bucket = new BucketId(UUID.randomUUID());
        metadata.execute(new CreateBucket(command(), "open", bucket, "o", "", 0));
        Bytes policy = Bytes.copyOf(PUBLIC_WRITE_POLICY.getBytes(StandardCharsets.UTF_8));
        Map.of(BucketSetting.POLICY, policy, BucketSetting.QUOTA, QuotaDocument.of(quota))
                .forEach((setting, document) ->
                        metadata.execute(
                                new ConfigureBucket(
                                        command(), "open", setting, document, 0, bucket)));
        return TestGateways.dispatcher(
                new Addressing(List.of("localhost"), List.of()),
                MemoryBackend.of(metadata, directory.resolve("kek"), false));
    }

    private static CommandId command() {
        return new CommandId(UUID.randomUUID());
    }

    private void put(S3Dispatcher gateway, String key, String body) throws IOException {
        Map<String, String> headers = new TreeMap<>(importHeaders);
        headers.put("host", "localhost");
        if (!importHeaders.isEmpty()) {
            ProbedGateway.sign(
                    "PUT", "/open/" + key, headers, System.currentTimeMillis(), MemoryBackend.ROOT);
        }
        RequestHead head = RequestHead.of("PUT", "/open/" + key, Headers.of(headers));
        assertThat(
                        gateway.dispatch(
                                        head,
                                        MemoryBackend.body(body),
                                        new Peer("10.0.0.1", true),
                                        new RequestContext("id"))
                                .status())
                .isEqualTo(200);
    }

    private void rejected(S3Dispatcher gateway, String key, String body, String message) {
        assertThatThrownBy(() -> put(gateway, key, body))
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.error()).isEqualTo(S3Error.QUOTA_EXCEEDED))
                .hasMessageContaining(message);
    }

    @Test
    void bytesAreCounted() throws IOException {
        S3Dispatcher gateway = gateway(new Quota(10, 0));
        put(gateway, "a", "123456");
        rejected(gateway, "b", "12345", "may hold 10 bytes. Current usage is 6 bytes in 1 object");
        put(gateway, "b", "1234");
        rejected(gateway, "c", "1", "10 bytes");
        put(gateway, "c", "");
    }

    /** Migrations and read-through copies write with these headers. */
    @Test
    void importsAreCounted() throws IOException {
        S3Dispatcher gateway = gateway(new Quota(10, 2));
        importHeaders =
                Map.of(ImportHeaders.TIME, "2020-01-01T00:00:00Z", ImportHeaders.AFTER, "none");
        put(gateway, "a", "123456");
        rejected(gateway, "b", "12345", "6 bytes in 1 object");
        put(gateway, "b", "");
        rejected(gateway, "c", "", "6 bytes in 2 objects");
    }

    @Test
    void objectsAreCounted() throws IOException {
        S3Dispatcher gateway = gateway(new Quota(0, 2));
        put(gateway, "a", "");
        put(gateway, "b", "123");
        rejected(gateway, "c", "", "2 objects");
    }
}
