package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectLockEventHold;
import software.amazon.awssdk.services.s3.model.ObjectOwnership;
import software.amazon.awssdk.services.s3.model.Permission;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.Tag;

/** Requests that once lost data or input behind a 2xx, sent by real clients over real sockets. */
class DroppedInputIT {
    private static final String OLD = "old content";
    @TempDir private static Path directory;
    private static LoopbackGateway gateway;
    private static S3Client s3;
    private static int bucketCount;

    private final String bucket = "bucket" + bucketCount++;

    @BeforeAll
    static void start() throws IOException {
        gateway = new LoopbackGateway(directory);
        s3 = gateway.client();
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @BeforeEach
    void createPublicBucket() {
        s3.createBucket(b -> b.bucket(bucket).objectOwnership(ObjectOwnership.OBJECT_WRITER));
        allowPublicAccess("");
        put("k", OLD);
    }

    @Test
    void newerOperationsDoNotRunAsOlderOnes() throws Exception {
        s3.putObjectAnnotation(
                b -> b.bucket(bucket).key("k").annotationName("n"), RequestBody.fromString("note"));
        s3.deleteObjectAnnotation(b -> b.bucket(bucket).key("k").annotationName("n"));
        assertThat(send("PUT", "/k?annotation", "new").statusCode()).isEqualTo(501);
        assertThat(send("DELETE", "/k?annotation", "").statusCode()).isEqualTo(501);
        assertFails(
                501, () -> s3.renameObject(b -> b.bucket(bucket).key("k").renameSource("other")));
        assertThat(get("k")).isEqualTo(OLD);

        s3.createBucket(b -> b.bucket("empty"));
        assertFails(501, () -> s3.deleteBucketMetadataConfiguration(b -> b.bucket("empty")));
        s3.headBucket(b -> b.bucket("empty"));

        assertThat(send("GET", "/k?part&partNumber=1", "").statusCode()).isEqualTo(501);
        assertThat(send("HEAD", "/k?annotation", "").statusCode()).isEqualTo(501);
        assertThat(send("GET", "/k?_=1&v=2&v=3", "").body()).isEqualTo(OLD);
    }

    @Test
    void ambiguousWritesChangeNothing() throws Exception {
        assertThat(send("PUT", "/k?partNumber=1", "new").statusCode()).isEqualTo(501);
        assertThat(send("PUT", "/k?x-id=CopyObject", "").statusCode()).isEqualTo(501);
        assertThat(send("PUT", "/k", "new", "Content-Range", "bytes 0-2/11").statusCode())
                .isEqualTo(501);
        assertThat(
                        send("PUT", "/k", "new", "If-None-Match", "\"a\"", "If-None-Match", "*")
                                .statusCode())
                .isEqualTo(501);
        assertThat(
                        send("PUT", "/k", "new", "x-amz-acl", "private", "x-amz-acl", "public-read")
                                .statusCode())
                .isEqualTo(400);
        assertThat(send("PUT", "/k?If-None-Match=*", "new", "If-None-Match", "a").statusCode())
                .isEqualTo(400);
        assertThat(send("PUT", "/k?x-amz-meta-a=1%0d%0ab:c", "new").statusCode()).isEqualTo(400);
        assertThat(send("DELETE", "/k?versionId=null&versionId=other", "").statusCode())
                .isEqualTo(400);
        assertThat(send("DELETE", "/k", "<Delete/>").statusCode()).isEqualTo(400);
        assertThat(get("k")).isEqualTo(OLD);
    }

    @Test
    void unverifiedChecksumsAreNeverAccepted() throws Exception {
        for (String name : List.of("sha512", "md5", "xxhash64", "xxhash3", "xxhash128", "future")) {
            assertThat(send("PUT", "/k", "new", "x-amz-checksum-" + name, "AAAA").statusCode())
                    .as(name)
                    .isEqualTo(name.equals("future") ? 501 : 400);
        }
        String framed = "3\r\nnew\r\n0\r\nx-amz-checksum-sha512:AAAA\r\n\r\n";
        for (String mode : List.of("STREAMING-UNSIGNED-PAYLOAD-TRAILER", "UNSIGNED-PAYLOAD")) {
            assertThat(
                            send(
                                            "PUT",
                                            "/k",
                                            framed,
                                            "x-amz-content-sha256",
                                            mode,
                                            "x-amz-decoded-content-length",
                                            "3")
                                    .statusCode())
                    .as(mode)
                    .isEqualTo(400);
        }
        assertThat(get("k")).isEqualTo(OLD);
    }

    @Test
    void multipartObjectSizeIsVerified() {
        String upload = s3.createMultipartUpload(b -> b.bucket(bucket).key("k")).uploadId();
        String etag =
                s3.uploadPart(
                                b -> b.bucket(bucket).key("k").uploadId(upload).partNumber(1),
                                RequestBody.fromString("new"))
                        .eTag();
        CompletedPart part = CompletedPart.builder().partNumber(1).eTag(etag).build();
        assertFails(400, () -> complete(upload, part, 99));
        assertThat(get("k")).isEqualTo(OLD);
        complete(upload, part, 3);
        assertThat(get("k")).isEqualTo("new");

        complete(upload, part, 3); // a retry
        assertFails(404, () -> complete(upload, part.toBuilder().partNumber(2).build(), 3));
        assertFails(
                404, () -> complete(upload, part.toBuilder().checksumCRC32("AAAAAA==").build(), 3));
        assertFails(400, () -> complete(upload, part, 99));
        assertFails(
                400,
                () ->
                        s3.completeMultipartUpload(b ->
                                b.bucket(bucket)
                                        .key("k")
                                        .uploadId(upload)
                                        .multipartUpload(m -> m.parts(part))
                                        .checksumCRC32("AAAAAA==")));
    }

    private void complete(String upload, CompletedPart part, long sizeBytes) {
        s3.completeMultipartUpload(b ->
                b.bucket(bucket)
                        .key("k")
                        .uploadId(upload)
                        .multipartUpload(m -> m.parts(part))
                        .mpuObjectSize(sizeBytes));
    }

    @Test
    void protectionsThatAreNotEnforcedAreRejected() {
        assertFails(
                400,
                () ->
                        s3.putObject(
                                b ->
                                        b.bucket(bucket)
                                                .key("k")
                                                .objectLockMode("GOVERNANCE")
                                                .objectLockEventHold(ObjectLockEventHold.ON)
                                                .objectLockEventHoldDurationDays(1),
                                RequestBody.fromString("new")));
        assertThat(get("k")).isEqualTo(OLD);
    }

    @Test
    void createBucketStoresTags() {
        Tag tag = Tag.builder().key("team").value("a").build();
        createTagged("tagged", tag);
        createTagged("tagged", tag);
        assertFails(409, () -> createTagged("tagged", tag.toBuilder().value("b").build()));
        assertThat(s3.getBucketTagging(b -> b.bucket("tagged")).tagSet()).containsExactly(tag);
        assertFails(400, () -> createTagged("invalid", tag.toBuilder().key("aws:a").build()));
        assertFails(404, () -> s3.headBucket(b -> b.bucket("invalid")));
    }

    private static void createTagged(String name, Tag tag) {
        s3.createBucket(b -> b.bucket(name).createBucketConfiguration(c -> c.tags(tag)));
    }

    @Test
    void createBucketReadsAChunkedBody() throws Exception {
        URI url = gateway.presignPut("/chunked", _ -> {});
        byte[] body =
                "<CreateBucketConfiguration><LocationConstraint>mars</LocationConstraint></CreateBucketConfiguration>"
                        .getBytes(StandardCharsets.UTF_8);
        HttpRequest request =
                HttpRequest.newBuilder(url)
                        .PUT(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body)))
                        .build();
        assertThat(LoopbackGateway.send(request).body()).contains("InvalidLocationConstraint");
    }

    @Test
    void presignedQueryParametersWorkLikeHeaders() throws Exception {
        assertThat(putPresigned(Map.of("If-None-Match", "*"))).isEqualTo(412);
        assertThat(putPresigned(Map.of("x-amz-checksum-crc32", "AAAAAQ=="))).isEqualTo(400);
        assertThat(get("k")).isEqualTo(OLD);

        gateway.enableObjectLock(bucket);
        Map<String, String> likeJavaScript =
                Map.of(
                        "x-amz-meta-colour",
                        "dark blue",
                        "x-amz-tagging",
                        "a=b&c=d",
                        "x-amz-acl",
                        "public-read",
                        "x-amz-object-lock-legal-hold",
                        "ON",
                        "x-amz-checksum-crc32",
                        "AAAAAA==",
                        "x-amz-sdk-checksum-algorithm",
                        "CRC32",
                        "x-id",
                        "PutObject");
        assertThat(putPresigned(likeJavaScript)).isEqualTo(200);
        assertThat(get("k")).isEqualTo("new");
        HeadObjectResponse head = s3.headObject(b -> b.bucket(bucket).key("k"));
        assertThat(head.metadata()).isEqualTo(Map.of("colour", "dark blue"));
        assertThat(head.objectLockLegalHoldStatusAsString()).isEqualTo("ON");
        assertThat(s3.getObjectTagging(b -> b.bucket(bucket).key("k")).tagSet()).hasSize(2);
        assertThat(s3.getObjectAcl(b -> b.bucket(bucket).key("k")).grants())
                .anyMatch(grant -> grant.permission() == Permission.READ);
    }

    private int putPresigned(Map<String, String> query) throws Exception {
        URI url =
                gateway.presignPut(
                        "/" + bucket + "/k", r -> query.forEach(r::putRawQueryParameter));
        return LoopbackGateway.send(
                        HttpRequest.newBuilder(url).PUT(BodyPublishers.ofString("new")).build())
                .statusCode();
    }

    @Test
    void policiesSeeHeadersInTheQuery() throws Exception {
        allowPublicAccess(
                """
                , {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": "ARN",
                   "Condition": {"StringEquals": {"s3:x-amz-acl": "public-read"}}},
                  {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObjectLegalHold",
                   "Resource": "ARN"}
                """);
        assertThat(send("PUT", "/k?X-Amz-Acl=public-read", "new").statusCode()).isEqualTo(403);
        assertThat(send("PUT", "/k?x-amz-object-lock-legal-hold=ON", "new").statusCode())
                .isEqualTo(403);
        assertThat(send("PUT", "/k?x-amz-acl=private", "new").statusCode()).isEqualTo(200);
    }

    @Test
    void formFieldsWorkLikeHeaders() throws Exception {
        assertThat(post("If-None-Match", "*")).isEqualTo(412);
        assertThat(post("x-amz-checksum-xxhash64", "AAAAAAAAAAA=")).isEqualTo(400);
        assertThat(post("Content-MD5", "AAAAAAAAAAAAAAAAAAAAAA==")).isEqualTo(400);
        assertThat(post("x-minio-fanout-list", "{}\n")).isEqualTo(501);
        assertThat(post("x-amz-meta-snowball-auto-extract", "true")).isEqualTo(501);
        assertThat(post("tagging", "<Tagging><TagSet/><Future/></Tagging>")).isEqualTo(400);
        for (String name : List.of("x-amz-checksum-future", "x-amz-copy-source", "x-amz-future")) {
            assertThat(post(name, bucket + "/k")).as(name).isEqualTo(501);
        }
        assertThat(get("k")).isEqualTo(OLD);
        assertThat(post("x-amz-tagging", "a=b")).isEqualTo(204);
        assertThat(s3.getObjectTagging(b -> b.bucket(bucket).key("k")).tagSet()).hasSize(1);
    }

    private int post(String name, String value) throws Exception {
        String field = "--b\r\nContent-Disposition: form-data; name=\"%s\"\r\n\r\n%s\r\n";
        String form =
                field.formatted("key", "k")
                        + field.formatted(name, value)
                        + field.formatted("file", "new")
                        + "--b--\r\n";
        return send("POST", "", form, "Content-Type", "multipart/form-data; boundary=b")
                .statusCode();
    }

    @Test
    void aRangeAppliesOnlyIfIfRangeMatches() throws Exception {
        String staleEtag = send("HEAD", "/k", "").headers().firstValue("ETag").orElseThrow();
        put("k", "replaced");
        var current = send("HEAD", "/k", "").headers();
        String etag = current.firstValue("ETag").orElseThrow();
        for (String validator : List.of(etag, current.firstValue("Last-Modified").orElseThrow())) {
            assertThat(resume("bytes=3-", validator)).as(validator).isEqualTo("206 laced");
        }
        for (String validator :
                List.of(
                        staleEtag,
                        "W/" + etag,
                        "*",
                        "Thu, 01 Jan 2015 00:00:00 GMT",
                        "Fri, 01 Jan 2100 00:00:00 GMT")) {
            assertThat(resume("bytes=3-", validator)).as(validator).isEqualTo("200 replaced");
        }
        assertThat(resume("bytes=9-", staleEtag)).isEqualTo("200 replaced");
    }

    private String resume(String range, String validator) throws Exception {
        HttpResponse<String> response =
                send("GET", "/k", "", "Range", range, "If-Range", validator);
        return response.statusCode() + " " + response.body();
    }

    @Test
    void aPlusInTheCopySourceIsASpace() throws Exception {
        put("a b", "space");
        put("a+b", "plus");
        for (var source : Map.of("a+b", "space", "a%20b", "space", "a%2Bb", "plus").entrySet()) {
            String header = bucket + "/" + source.getKey();
            URI url =
                    gateway.presignPut(
                            "/" + bucket + "/c", r -> r.putHeader("x-amz-copy-source", header));
            HttpRequest copy =
                    HttpRequest.newBuilder(url)
                            .header("x-amz-copy-source", header)
                            .PUT(BodyPublishers.noBody())
                            .build();
            assertThat(LoopbackGateway.send(copy).statusCode()).isEqualTo(200);
            assertThat(get("c")).as(source.getKey()).isEqualTo(source.getValue());
        }
    }

    private void allowPublicAccess(String moreStatements) {
        String policy =
                """
                {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:*",
                 "Resource": "ARN"} %s]}
                """
                        .formatted(moreStatements)
                        .replace("ARN", "arn:aws:s3:::" + bucket + "/*");
        s3.putBucketPolicy(b -> b.bucket(bucket).policy(policy));
    }

    private void put(String key, String content) {
        s3.putObject(b -> b.bucket(bucket).key(key), RequestBody.fromString(content));
    }

    private String get(String key) {
        return s3.getObjectAsBytes(b -> b.bucket(bucket).key(key)).asUtf8String();
    }

    /** Sends an anonymous request. Headers alternate between name and value. */
    private HttpResponse<String> send(String method, String target, String body, String... headers)
            throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(gateway.url("/" + bucket + target))
                        .method(method, BodyPublishers.ofString(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return LoopbackGateway.send(request.build());
    }

    private static void assertFails(int status, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.statusCode()).as(e.getMessage()).isEqualTo(status));
    }
}
