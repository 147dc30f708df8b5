package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.object.ObjectEvent.OfKey;
import io.cyxcloud.events.topic.SchemaAdded;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.ObjectOwnership;
import software.amazon.awssdk.services.s3.model.S3Response;
import software.amazon.awssdk.services.s3.model.Tag;

/** Checks what an analyst finds in the log: the origin of each object event, and the schemas. */
@ExtendWith(SharedCluster.class)
class RequestOriginIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final KafkaAccess log;
    private final S3AsyncClient s3;
    private final String bucket = "origin-" + UUID.randomUUID();

    /** The expected events, as their type and request id. */
    private final List<String> expected = new ArrayList<>();

    RequestOriginIT(TestCluster cluster, TestBucketClient objects) {
        this.log = cluster.kafka();
        this.s3 = objects.client();
    }

    @Test
    void everyEventNamesItsRequest() {
        s3.createBucket(b ->
                        b.bucket(bucket)
                                .objectLockEnabledForBucket(true)
                                .objectOwnership(ObjectOwnership.OBJECT_WRITER))
                .join();
        var body = AsyncRequestBody.fromString("content");
        String version =
                expect(s3.putObject(b -> b.bucket(bucket).key("a"), body), "ObjectCommitted")
                        .versionId();
        expect(
                s3.copyObject(b ->
                        b.sourceBucket(bucket)
                                .sourceKey("a")
                                .destinationBucket(bucket)
                                .destinationKey("b")),
                "ObjectCommitted");
        expect(
                s3.putObjectTagging(b ->
                        b.bucket(bucket)
                                .key("a")
                                .tagging(t -> t.tagSet(Tag.builder().key("k").value("v").build()))),
                "ObjectTagged");
        expect(
                // An unchanged ACL would cause no event.
                s3.putObjectAcl(
                        b -> b.bucket(bucket).key("a").grantRead("id=" + RootCredentials.OWNER_ID)),
                "ObjectAclSet");
        expect(
                s3.putObjectLegalHold(
                        b -> b.bucket(bucket).key("b").legalHold(h -> h.status("ON"))),
                "ObjectLegalHoldSet");
        expect(
                s3.putObjectRetention(b ->
                        b.bucket(bucket)
                                .key("b")
                                .retention(r ->
                                        r.mode("GOVERNANCE")
                                                .retainUntilDate(
                                                        Instant.now().plus(Duration.ofDays(1))))),
                "ObjectRetentionSet");
        String upload =
                expect(s3.createMultipartUpload(b -> b.bucket(bucket).key("m")), "UploadStarted")
                        .uploadId();
        String etag =
                expect(
                                s3.uploadPart(
                                        b ->
                                                b.bucket(bucket)
                                                        .key("m")
                                                        .uploadId(upload)
                                                        .partNumber(1),
                                        body),
                                "PartCommitted")
                        .eTag();
        expect(
                s3.completeMultipartUpload(b ->
                        b.bucket(bucket)
                                .key("m")
                                .uploadId(upload)
                                .multipartUpload(m ->
                                        m.parts(
                                                CompletedPart.builder()
                                                        .partNumber(1)
                                                        .eTag(etag)
                                                        .build()))),
                "UploadCompleted",
                "ObjectCommitted");
        expect(s3.deleteObject(b -> b.bucket(bucket).key("a").versionId(version)), "ObjectDeleted");
        expect(
                s3.deleteObjects(b ->
                        b.bucket(bucket)
                                .delete(d ->
                                        d.objects(
                                                ObjectIdentifier.builder().key("b").build(),
                                                ObjectIdentifier.builder().key("m").build()))),
                "DeleteMarkerCreated",
                "DeleteMarkerCreated");

        List<OfKey> events =
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        events().filter(event ->
                                                        !event.origin()
                                                                .principal()
                                                                .startsWith("system:"))
                                                .toList(),
                                found -> found.size() >= expected.size());
        assertThat(events)
                .extracting(event ->
                        event.getClass().getSimpleName() + " " + event.origin().requestId())
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(events)
                .allSatisfy(event -> {
                    assertThat(event.origin().principal()).matches("arn:aws:iam::\\d{12}:root");
                    assertThat(event.origin().sourceAddress()).isEqualTo("127.0.0.1");
                });
    }

    @Test
    void theLogHasEverySchema() {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        read(Topics.SCHEMAS).stream()
                                                .map(SchemaAdded::schema)
                                                .collect(Collectors.toSet()))
                                .hasSizeGreaterThanOrEqualTo(SchemaBundle.events().size()));
    }

    private <R extends S3Response> R expect(CompletableFuture<R> request, String... types) {
        R response = request.join();
        for (String type : types) {
            expected.add(type + " " + response.responseMetadata().requestId());
        }
        return response;
    }

    private Stream<OfKey> events() {
        return read(Topics.OBJECT_EVENTS).stream()
                .filter(OfKey.class::isInstance)
                .map(OfKey.class::cast)
                .filter(event -> event.origin().bucketName().equals(bucket));
    }

    private <T> List<T> read(Topic<T> topic) {
        List<T> found = new ArrayList<>();
        EventTail.readAll(log, topic, (_, _, event) -> found.add(event));
        return found;
    }
}
