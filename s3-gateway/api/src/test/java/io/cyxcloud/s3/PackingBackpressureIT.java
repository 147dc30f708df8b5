package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

@SuppressWarnings("NullAway.Init") // the test sets the fields
class PackingBackpressureIT {
    private final Metadata metadata = new InMemoryPlacement().metadata();
    private volatile StoredSize unpacked = new StoredSize(1, 1L << 30);
    @AutoClose private S3Gateway gateway;

    @Test
    void smallBodiesBypassTheLogWhilePackingIsBehind(@TempDir Path directory) throws Exception {
        MemoryStreams disks = new MemoryStreams();
        gateway =
                TestGateways.start(
                        GatewayConfig.of("127.0.0.1", 0, LoopbackGateway.ROOT),
                        withBacklog(),
                        disks,
                        disks,
                        new InlineBodies(FileKeyProvider.open(directory.resolve("kek"))));
        send(SdkHttpMethod.PUT, "/bucket", "");

        putUntil(ObjectBody.Streamed.class);
        assertThat(send(SdkHttpMethod.GET, "/bucket/key", "")).isEqualTo("small");

        unpacked = StoredSize.NONE;
        putUntil(ObjectBody.Inline.class);
    }

    private void putUntil(Class<? extends ObjectBody> kind) {
        BucketId bucket = metadata.bucket("bucket").orElseThrow().bucket();
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    for (int i = 0; i < 100; i++) {
                        send(SdkHttpMethod.PUT, "/bucket/key", "small");
                    }
                    return kind.isInstance(
                            metadata.object(bucket, "key").orElseThrow().version().body());
                });
    }

    private String send(SdkHttpMethod method, String path, String body)
            throws IOException, InterruptedException {
        URI url = URI.create("http://127.0.0.1:" + gateway.port() + path);
        URI signed =
                LoopbackGateway.presign(SdkHttpRequest.builder().method(method).uri(url).build());
        var response =
                LoopbackGateway.send(
                        HttpRequest.newBuilder(signed)
                                .method(method.name(), HttpRequest.BodyPublishers.ofString(body))
                                .build());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private Metadata withBacklog() {
        return (Metadata)
                Proxy.newProxyInstance(
                        Metadata.class.getClassLoader(),
                        new Class<?>[] {Metadata.class},
                        (_, method, arguments) ->
                                method.getName().equals("unpacked")
                                        ? unpacked
                                        : method.invoke(metadata, arguments));
    }
}
