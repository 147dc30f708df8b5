package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests SSE-C keys sent without TLS, using requests with simulated peer addresses. */
class CustomerKeysInClearTest {
    private static final RequestHead PUT =
            RequestHead.of(
                    "PUT",
                    "/open/k",
                    Headers.of(
                            Map.of(
                                    "host",
                                    "localhost",
                                    "x-amz-server-side-encryption-customer-algorithm",
                                    "AES256",
                                    "x-amz-server-side-encryption-customer-key",
                                    "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                                    "x-amz-server-side-encryption-customer-key-md5",
                                    "tP/LI3N87DFaSk0aoqYgzg==")));
    private static final String PUBLIC_WRITE_POLICY =
            """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
             "Action": "s3:PutObject", "Resource": "arn:aws:s3:::open/*"}]}\
            """;
    private static final Peer REMOTE_PLAINTEXT = new Peer("10.0.0.1", false);

    @TempDir private Path directory;

    private S3Dispatcher gateway(boolean inClear) throws IOException {
        Metadata metadata = new InMemoryPlacement().metadata();
        BucketId bucket = new BucketId(UUID.randomUUID());
        metadata.execute(new CreateBucket(command(), "open", bucket, "o", "", 0));
        metadata.execute(
                new ConfigureBucket(
                        command(),
                        "open",
                        BucketSetting.POLICY,
                        Bytes.copyOf(PUBLIC_WRITE_POLICY.getBytes(StandardCharsets.UTF_8)),
                        0,
                        bucket));
        return TestGateways.dispatcher(
                new Addressing(List.of("localhost"), List.of()),
                MemoryBackend.of(metadata, directory.resolve("kek"), inClear));
    }

    private static CommandId command() {
        return new CommandId(UUID.randomUUID());
    }

    @Test
    void rejectsCustomerKeysWithoutTlsUnlessConfigured() throws IOException {
        S3Dispatcher usual = gateway(false);
        assertThatThrownBy(() ->
                        usual.dispatch(
                                PUT,
                                MemoryBackend.body(""),
                                REMOTE_PLAINTEXT,
                                new RequestContext("id")))
                .isInstanceOf(S3Exception.class)
                .hasMessageContaining("must be made over a secure connection");
        for (Peer secure : List.of(new Peer("10.0.0.1", true), new Peer("127.0.0.1", false))) {
            assertThat(
                            usual.dispatch(
                                            PUT,
                                            MemoryBackend.body(""),
                                            secure,
                                            new RequestContext("id"))
                                    .status())
                    .isEqualTo(200);
        }
        assertThat(
                        gateway(true)
                                .dispatch(
                                        PUT,
                                        MemoryBackend.body(""),
                                        REMOTE_PLAINTEXT,
                                        new RequestContext("id"))
                                .status())
                .isEqualTo(200);
    }
}
