package io.cyxcloud.e2e.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.EventTail.From;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.placement.client.routing.HttpRoute;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.MachineCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.Part;

/**
 * Completes an upload with the maximum number of parts. To avoid sending 50 GB (5 MiB per part),
 * all parts but the last are committed directly to metadata, as a gateway would do. All other calls
 * use S3. Those parts have no shards, so the test cannot share a cluster.
 */
@Tag("faults")
@Tag("long")
class ManyPartsIT {
    private static final String BUCKET = "many-parts";
    private static final String KEY = "many";
    private static final int COUNT = UploadPart.NUMBER_MAX;
    private static final int PART_BYTES = 5 << 20;
    private static final int CONCURRENCY = 64;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(30);

    private MachineCluster cluster;
    private S3AsyncClient s3;
    private CyxConfig gateway;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = MachineCluster.start(directory.resolve("data"), 2);
        s3 = cluster.client();
        gateway = cluster.configuration(PeerRole.GATEWAY).load();
    }

    @AfterEach
    void stop() throws IOException {
        s3.close();
        cluster.close();
    }

    @Test
    void completesUploadWithTenThousandParts() throws Exception {
        s3.createBucket(b -> b.bucket(BUCKET)).join();
        String upload =
                s3.createMultipartUpload(b ->
                                b.bucket(BUCKET)
                                        .key(KEY)
                                        .checksumAlgorithm(ChecksumAlgorithm.SHA256))
                        .join()
                        .uploadId();
        commitAllButTheLast(UploadId.parse(upload));
        s3.uploadPart(
                        b ->
                                b.bucket(BUCKET)
                                        .key(KEY)
                                        .uploadId(upload)
                                        .partNumber(COUNT)
                                        .checksumAlgorithm(ChecksumAlgorithm.SHA256),
                        AsyncRequestBody.fromString("the end"))
                .join();
        List<CompletedPart> parts =
                listed(upload).stream()
                        .map(part ->
                                CompletedPart.builder()
                                        .partNumber(part.partNumber())
                                        .eTag(part.eTag())
                                        .checksumSHA256(part.checksumSHA256())
                                        .build())
                        .toList();
        assertThat(parts).hasSize(COUNT);
        EventTail<ObjectEvent> events =
                new EventTail<>(cluster.kafka(), Topics.OBJECT_EVENTS, From.NOW);
        try {
            String etag =
                    s3.completeMultipartUpload(b ->
                                    b.bucket(BUCKET)
                                            .key(KEY)
                                            .uploadId(upload)
                                            .multipartUpload(m -> m.parts(parts)))
                            .join()
                            .eTag();
            assertThat(etag).endsWith("-" + COUNT + "\"");
            awaitCommitEvent(events);
        } finally {
            events.closeIdle();
        }
        assertObjectReadable();
    }

    /** Waits for the commit event, which is the largest possible event. */
    private static void awaitCommitEvent(EventTail<ObjectEvent> events) {
        AtomicBoolean seen = new AtomicBoolean();
        await().atMost(EVENT_TIMEOUT)
                .until(() -> {
                    events.drain((_, _, event) -> {
                        if (event instanceof ObjectCommitted committed
                                && committed.version().body() instanceof Streamed body
                                && body.streams().size() == COUNT) {
                            seen.set(true);
                        }
                    });
                    return seen.get();
                });
    }

    private void commitAllButTheLast(UploadId upload) throws Exception {
        var tls =
                new TlsFiles(
                        gateway.tls().certificate(),
                        gateway.tls().key(),
                        gateway.tls().authority());
        var endpoint = QueryEndpoint.parse(gateway.metadata().query());
        try (EventLog log = new EventLog(cluster.kafka(), "it", EventLog.Limits.LOW_LATENCY);
                ExecutorService senders = Executors.newFixedThreadPool(CONCURRENCY)) {
            Metadata metadata =
                    new RoutedMetadata(
                            new HttpRoute(List.of(endpoint), tls),
                            CommandLog.of(log),
                            CALL_TIMEOUT);
            BucketId id = metadata.bucket(BUCKET).orElseThrow().bucket();
            List<Future<?>> sent = new ArrayList<>();
            for (int number = 1; number < COUNT; number++) {
                UploadPart part = part(number);
                var command =
                        new CommitPart(
                                new CommandId(UUID.randomUUID()), id, KEY, upload, part, false);
                sent.add(
                        senders.submit(() ->
                                assertThat(metadata.execute(command))
                                        .isInstanceOf(ObjectAccepted.class)));
            }
            for (Future<?> one : sent) {
                one.get();
            }
            metadata.close();
        }
    }

    private static UploadPart part(int number) throws Exception {
        byte[] text = ("part " + number).getBytes(StandardCharsets.UTF_8);
        byte[] sha = MessageDigest.getInstance("SHA-256").digest(text);
        var key =
                new WrappedKey(
                        "file-0123456789abcdef",
                        Bytes.copyOf(new byte[60]),
                        Bytes.copyOf(new byte[WrappedKey.NONCE_PREFIX_BYTES]));
        return UploadPart.ofOneStream(
                number,
                "%032x".formatted(number),
                System.currentTimeMillis(),
                Map.of("SHA256", Base64.getEncoder().encodeToString(sha)),
                StreamManifest.uniform(
                        new StreamId(UUID.randomUUID()), PART_BYTES, 1, PART_BYTES, key));
    }

    /** Lists all parts, following pagination. */
    private List<Part> listed(String upload) {
        List<Part> parts = new ArrayList<>();
        s3.listPartsPaginator(b -> b.bucket(BUCKET).key(KEY).uploadId(upload))
                .parts()
                .subscribe(parts::add)
                .join();
        return parts;
    }

    private void assertObjectReadable() {
        long size = (COUNT - 1L) * PART_BYTES + "the end".length();
        assertThat(s3.headObject(b -> b.bucket(BUCKET).key(KEY)).join().contentLength())
                .isEqualTo(size);
        assertThat(s3.listObjectsV2(b -> b.bucket(BUCKET)).join().contents().getFirst().size())
                .isEqualTo(size);
        var last =
                s3.getObject(
                                b -> b.bucket(BUCKET).key(KEY).partNumber(COUNT),
                                AsyncResponseTransformer.toBytes())
                        .join();
        assertThat(last.asUtf8String()).isEqualTo("the end");
        assertThat(last.response().partsCount()).isEqualTo(COUNT);
    }
}
