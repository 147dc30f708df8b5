package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.auth.core.AccessKeyLimiter;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.dispatch.WriteLimiter;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteLimiterTest {
    private static final String POLICY =
            """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
             "Action": "s3:*", "Resource": "arn:aws:s3:::open/*"}]}\
            """;

    @Test
    void rejectsOnlyTheWritesThatHaveNoPlaceToWait(@TempDir Path directory) throws IOException {
        Metadata metadata = new InMemoryPlacement().metadata();
        Backend backend = MemoryBackend.of(metadata, directory.resolve("kek"), false);
        BucketId bucket = new BucketId(UUID.randomUUID());
        Bytes policy = Bytes.copyOf(POLICY.getBytes(StandardCharsets.UTF_8));
        metadata.execute(new CreateBucket(backend.commandId(), "open", bucket, "o", "", 0));
        metadata.execute(
                new ConfigureBucket(
                        backend.commandId(), "open", BucketSetting.POLICY, policy, 0, bucket));

        WriteLimiter onePlace = new WriteLimiter(_ -> Duration.ofNanos(1), 1);
        assertThat(send(backend, onePlace, "PUT")).isEqualTo(200);
        assertThat(send(backend, onePlace, "PUT")).isEqualTo(200);

        WriteLimiter full = new WriteLimiter(_ -> Duration.ofNanos(1), 0);
        for (String method : List.of("PUT", "DELETE")) {
            assertThatThrownBy(() -> send(backend, full, method))
                    .hasMessageContaining("reduce your request rate");
        }
        assertThat(send(backend, full, "HEAD")).isEqualTo(200);
    }

    private static int send(Backend backend, WriteLimiter writes, String method)
            throws IOException {
        var addressing = new Addressing(List.of("localhost"), List.of());
        var head = RequestHead.of(method, "/open/k", Headers.of(Map.of("host", "localhost")));
        var peer = new Peer("127.0.0.1", false);
        return new S3Dispatcher(addressing, backend, null, new AccessKeyLimiter(0, 0), writes, true)
                .dispatch(head, MemoryBackend.body(""), peer, new RequestContext("id"))
                .status();
    }
}
