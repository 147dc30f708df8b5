package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.denied;
import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectAttributes;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.OptionalObjectAttributes;
import software.amazon.awssdk.services.s3.model.RestoreStatus;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Tests storage class names, RestoreObject and the bucket's default class over HTTP. */
class StorageClassIT {
    private static final String BUCKET = "classes";
    private static final String DEFAULT_CLASS = "?default-storage-class";

    private LoopbackGateway gateway;
    private S3Client s3;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        gateway = new LoopbackGateway(directory);
        s3 = gateway.client();
        s3.createBucket(b -> b.bucket(BUCKET));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "REDUCED_REDUNDANCY",
                "STANDARD_IA",
                "ONEZONE_IA",
                "INTELLIGENT_TIERING",
                "GLACIER_IR",
                "GLACIER",
                "DEEP_ARCHIVE",
                "COMPACT"
            })
    void everyWriteKeepsTheNameAndEveryReadReturnsIt(String name) throws Exception {
        put("put", name);
        s3.copyObject(b ->
                b.sourceBucket(BUCKET)
                        .sourceKey("put")
                        .destinationBucket(BUCKET)
                        .destinationKey("copy")
                        .storageClass(name));
        URI presigned =
                gateway.presignPut(
                        "/" + BUCKET + "/url",
                        r -> r.putRawQueryParameter("x-amz-storage-class", name));
        assertThat(
                        LoopbackGateway.send(
                                        HttpRequest.newBuilder(presigned)
                                                .PUT(BodyPublishers.ofString("text"))
                                                .build())
                                .statusCode())
                .isEqualTo(200);
        allowEveryone("s3:PutObject");
        post("form", Map.of("x-amz-storage-class", name));
        String upload =
                s3.createMultipartUpload(b -> b.bucket(BUCKET).key("parts").storageClass(name))
                        .uploadId();
        String etag =
                s3.uploadPart(
                                b -> b.bucket(BUCKET).key("parts").uploadId(upload).partNumber(1),
                                RequestBody.fromString("text"))
                        .eTag();
        assertThat(
                        s3.listParts(b -> b.bucket(BUCKET).key("parts").uploadId(upload))
                                .storageClassAsString())
                .isEqualTo(name);
        assertThat(
                        s3.listMultipartUploads(b -> b.bucket(BUCKET))
                                .uploads()
                                .getFirst()
                                .storageClassAsString())
                .isEqualTo(name);
        s3.completeMultipartUpload(b ->
                b.bucket(BUCKET)
                        .key("parts")
                        .uploadId(upload)
                        .multipartUpload(m ->
                                m.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));

        for (String key : List.of("put", "copy", "url", "form", "parts")) {
            assertThat(classOf(key)).as(key).isEqualTo(name);
            var read = s3.getObjectAsBytes(b -> b.bucket(BUCKET).key(key));
            assertThat(read.asUtf8String()).isEqualTo("text");
            assertThat(read.response().storageClassAsString()).isEqualTo(name);
            assertThat(
                            s3.getObjectAttributes(b ->
                                            b.bucket(BUCKET)
                                                    .key(key)
                                                    .objectAttributes(
                                                            ObjectAttributes.STORAGE_CLASS))
                                    .storageClassAsString())
                    .isEqualTo(name);
        }
        assertThat(s3.listObjectsV2(b -> b.bucket(BUCKET)).contents())
                .extracting(S3Object::storageClassAsString)
                .containsOnly(name);
        assertThat(s3.listObjectVersions(b -> b.bucket(BUCKET)).versions())
                .extracting(ObjectVersion::storageClassAsString)
                .containsOnly(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"EXPRESS_ONEZONE", "OUTPOSTS", "SNOW", "glacier", "FROZEN"})
    void rejectsNamesThatGeneralPurposeBucketsDoNotHave(String name) {
        rejected(400, "InvalidStorageClass", () -> put("k", name));
        rejected(
                400,
                "InvalidStorageClass",
                () -> s3.createMultipartUpload(b -> b.bucket(BUCKET).key("k").storageClass(name)));
    }

    @Test
    void aCopyOntoItselfMayNameAnyClass() {
        put("k", "STANDARD");
        for (String name : List.of("GLACIER", "GLACIER", "STANDARD_IA")) {
            s3.copyObject(b ->
                    b.sourceBucket(BUCKET)
                            .sourceKey("k")
                            .destinationBucket(BUCKET)
                            .destinationKey("k")
                            .storageClass(name));
            assertThat(classOf("k")).isEqualTo(name);
        }
    }

    @Test
    void archivedObjectsAreAlwaysRestored() {
        put("a", "GLACIER");
        put("b", "DEEP_ARCHIVE");
        put("c", "GLACIER_IR");
        for (String key : List.of("a", "b")) {
            assertThat(s3.headObject(b -> b.bucket(BUCKET).key(key)).restore())
                    .isEqualTo(
                            "ongoing-request=\"false\", expiry-date=\"Wed, 01 Jan 2200 00:00:00 GMT\"");
            assertThat(restore(s3, key, 1, "Bulk")).isEqualTo(200);
        }
        assertThat(s3.headObject(b -> b.bucket(BUCKET).key("c")).restore()).isNull();
        var restored =
                RestoreStatus.builder()
                        .isRestoreInProgress(false)
                        .restoreExpiryDate(Instant.parse("2200-01-01T00:00:00Z"))
                        .build();
        var status = OptionalObjectAttributes.RESTORE_STATUS;
        assertThat(
                        s3.listObjectsV2(b -> b.bucket(BUCKET).optionalObjectAttributes(status))
                                .contents())
                .extracting(S3Object::restoreStatus)
                .containsExactly(restored, restored, null);
        assertThat(
                        s3.listObjectVersions(
                                        b -> b.bucket(BUCKET).optionalObjectAttributes(status))
                                .versions())
                .extracting(ObjectVersion::restoreStatus)
                .containsExactly(restored, restored, null);
        assertThat(s3.listObjects(b -> b.bucket(BUCKET)).contents())
                .extracting(S3Object::restoreStatus)
                .containsOnlyNulls();

        rejected(403, "InvalidObjectState", () -> restore(s3, "c", 1, "Bulk"));
        rejected(404, "NoSuchKey", () -> restore(s3, "d", 1, "Bulk"));
        rejected(400, "InvalidArgument", () -> restore(s3, "a", 0, "Bulk"));
        rejected(400, "MalformedXML", () -> restore(s3, "a", 1, "Fast"));
    }

    @Test
    void theDefaultClassAppliesToWritesThatNameNone() throws Exception {
        allowEveryone("s3:*");
        put("before", "GLACIER");
        assertThat(send("GET", DEFAULT_CLASS, "").body()).contains(">STANDARD<");
        assertThat(setDefault("FROZEN").body()).contains("InvalidStorageClass");
        assertThat(setDefault("INTELLIGENT_TIERING").statusCode()).isEqualTo(200);
        assertThat(send("GET", DEFAULT_CLASS, "").body())
                .contains("<DefaultStorageClass>INTELLIGENT_TIERING</DefaultStorageClass>");

        put("put", null);
        put("named", "STANDARD");
        post("form", Map.of());
        s3.copyObject(b ->
                b.sourceBucket(BUCKET)
                        .sourceKey("before")
                        .destinationBucket(BUCKET)
                        .destinationKey("copy"));
        s3.createMultipartUpload(b -> b.bucket(BUCKET).key("parts"));
        assertThat(List.of("put", "form", "copy"))
                .extracting(this::classOf)
                .containsOnly("INTELLIGENT_TIERING");
        assertThat(
                        s3.listMultipartUploads(b -> b.bucket(BUCKET))
                                .uploads()
                                .getFirst()
                                .storageClassAsString())
                .isEqualTo("INTELLIGENT_TIERING");
        assertThat(classOf("named")).isNull();
        assertThat(classOf("before")).isEqualTo("GLACIER");

        assertThat(setDefault("STANDARD").statusCode()).isEqualTo(200);
        put("put", null);
        assertThat(classOf("put")).isNull();
    }

    @Test
    void eachOperationNeedsItsOwnAction() throws Exception {
        put("k", "GLACIER");
        S3Client bob = gateway.addUser("bob", "b".repeat(64));
        allowEveryone("s3:GetBucketDefaultStorageClass");
        assertThat(send("GET", DEFAULT_CLASS, "").statusCode()).isEqualTo(200);
        assertThat(setDefault("GLACIER").statusCode()).isEqualTo(403);
        allowEveryone("s3:PutBucketDefaultStorageClass");
        assertThat(send("GET", DEFAULT_CLASS, "").statusCode()).isEqualTo(403);
        assertThat(setDefault("GLACIER").statusCode()).isEqualTo(200);
        allowEveryone("s3:GetObject");
        denied(() -> restore(bob, "k", 1, "Standard"));
        allowEveryone("s3:RestoreObject");
        assertThat(restore(bob, "k", 1, "Standard")).isEqualTo(200);
    }

    private void put(String key, @Nullable String storageClass) {
        s3.putObject(
                b -> b.bucket(BUCKET).key(key).storageClass(storageClass),
                RequestBody.fromString("text"));
    }

    private @Nullable String classOf(String key) {
        return s3.headObject(b -> b.bucket(BUCKET).key(key)).storageClassAsString();
    }

    private static int restore(S3Client client, String key, int days, String tier) {
        return client.restoreObject(b ->
                        b.bucket(BUCKET)
                                .key(key)
                                .restoreRequest(
                                        r -> r.days(days).glacierJobParameters(j -> j.tier(tier))))
                .sdkHttpResponse()
                .statusCode();
    }

    private void allowEveryone(String action) {
        String policy =
                """
                {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "%s",
                 "Resource": ["arn:aws:s3:::classes", "arn:aws:s3:::classes/*"]}]}
                """
                        .formatted(action);
        s3.putBucketPolicy(b -> b.bucket(BUCKET).policy(policy));
    }

    private HttpResponse<String> setDefault(String name) throws Exception {
        return send(
                "PUT",
                DEFAULT_CLASS,
                "<DefaultStorageClassConfiguration><DefaultStorageClass>"
                        + name
                        + "</DefaultStorageClass></DefaultStorageClassConfiguration>");
    }

    private HttpResponse<String> send(String method, String query, String body) throws Exception {
        return LoopbackGateway.send(
                HttpRequest.newBuilder(gateway.url("/" + BUCKET + query))
                        .method(method, BodyPublishers.ofString(body))
                        .build());
    }

    private void post(String key, Map<String, String> fields) throws Exception {
        StringBuilder form = new StringBuilder(field("key", key));
        fields.forEach((name, value) -> form.append(field(name, value)));
        form.append(field("file", "text")).append("--x--\r\n");
        HttpRequest request =
                HttpRequest.newBuilder(gateway.url("/" + BUCKET))
                        .header("Content-Type", "multipart/form-data; boundary=x")
                        .POST(BodyPublishers.ofString(form.toString()))
                        .build();
        assertThat(LoopbackGateway.send(request).statusCode()).isEqualTo(204);
    }

    private static String field(String name, String value) {
        return "--x\r\nContent-Disposition: form-data; name=\""
                + name
                + "\"\r\n\r\n"
                + value
                + "\r\n";
    }
}
