package io.cyxcloud.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.protocol.core.Hashes;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.Tag;

/** Tests conditional completion, GetPart and the version id of a multipart upload. */
class MultipartUploadIT {
    private static final String FIRST = "a".repeat(5 << 20);
    private static final String LAST = "123456789";
    private static final String BOB = "b".repeat(64);
    private static final String VERSION = "x-amz-version-id";

    @TempDir private static Path directory;
    private static LoopbackGateway gateway;
    private static S3Client s3;

    private final String bucket = "b" + UUID.randomUUID();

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
    void createBucket() {
        s3.createBucket(b -> b.bucket(bucket));
    }

    private HttpResponse<String> send(String method, String target, String body, String... headers)
            throws Exception {
        return gateway.sendSigned(method, "/" + bucket + target, body, headers);
    }

    @ParameterizedTest
    @CsvSource({
        // before the upload, during the upload, If-Match or else If-None-Match, status
        ",,, 200",
        "a,,, 412",
        ", a,, 412",
        "a, -,, 409",
        ", a -,, 409",
        "a -,,, 200",
        "a,, a, 200",
        "a, tag, a, 200",
        "a, b, a, 412",
        "a, b, b, 409",
        "a, a, a, 409",
        "a, - a, a, 409",
        ", a, a, 409",
        "a, -, a, 404"
    })
    void aConditionalCompletionFailsAfterAnInterveningWrite(
            @Nullable String before, @Nullable String during, @Nullable String match, int status)
            throws Exception {
        for (String key : List.of("unversioned", "versioned")) {
            if (key.equals("versioned")) {
                versioning("Enabled");
            }
            change(key, before);
            String other = create(key);
            String id = create(key);
            upload(key, id, 1, LAST);
            s3.abortMultipartUpload(b -> b.bucket(bucket).key(key).uploadId(other));
            change(key, during);
            String document =
                    "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
                            + etag(LAST)
                            + "</ETag></Part></CompleteMultipartUpload>";
            String target = "/" + key + "?uploadId=" + id;
            String header = match == null ? "if-none-match" : "if-match";
            String condition = match == null ? "*" : etag(match);
            HttpResponse<String> response = send("POST", target, document, header, condition);
            assertThat(response.statusCode()).as(key).isEqualTo(status);
            if (status == 409) {
                assertThat(response.body())
                        .contains(
                                "<Code>ConditionalRequestConflict</Code>",
                                "<Key>" + key + "</Key>",
                                "<Condition>"
                                        + (match == null ? "If-None-Match" : "If-Match")
                                        + "</Condition>");
            }
            assertThat(send("POST", target, document, header, condition).statusCode())
                    .as("an identical retry")
                    .isEqualTo(status);
            // A rejected completion leaves the upload open. A successful one is not repeated
            // without its condition.
            assertThat(send("POST", target, document).statusCode())
                    .isEqualTo(status == 200 ? 404 : 200);
        }
    }

    /** Applies steps such as "a -", which writes "a" and then deletes the key. */
    private void change(String key, @Nullable String steps) {
        for (String step : steps == null ? new String[0] : steps.split(" ", -1)) {
            switch (step) {
                case "-" -> s3.deleteObject(b -> b.bucket(bucket).key(key));
                case "tag" ->
                        s3.putObjectTagging(b ->
                                b.bucket(bucket)
                                        .key(key)
                                        .tagging(t ->
                                                t.tagSet(
                                                        Tag.builder()
                                                                .key("a")
                                                                .value("b")
                                                                .build())));
                default ->
                        s3.putObject(b -> b.bucket(bucket).key(key), RequestBody.fromString(step));
            }
        }
    }

    @Test
    void theVersionIdExistsFromTheStartAndSurvivesOtherWrites() throws Exception {
        versioning("Enabled");
        String oldest = put();
        HttpResponse<String> created = send("POST", "/k?uploads", "");
        String version = header(created, VERSION);
        String id = created.body().replaceAll("(?s).*<UploadId>(.*)</UploadId>.*", "$1");
        String part = "/k?partNumber=1&uploadId=" + id;
        assertThat(header(send("PUT", part, "", "x-amz-copy-source", bucket + "/k"), VERSION))
                .isEqualTo(version);
        assertThat(header(send("PUT", part, LAST), VERSION)).isEqualTo(version);
        assertThat(header(send("GET", "/k?uploadId=" + id, ""), VERSION)).isEqualTo(version);
        assertThat(header(getPart(id, 1), VERSION)).isEqualTo(version);
        assertThat(send("GET", "?uploads", "").body())
                .contains("<VersionId>" + version + "</VersionId>");
        assertThat(send("HEAD", "/k?versionId=" + version, "").statusCode()).isEqualTo(404);
        String during = put();
        assertThat(complete(id, Map.of(1, LAST)).versionId()).isEqualTo(version);
        assertThat(header(send("HEAD", "/k", ""), VERSION)).isEqualTo(version);
        String newest = put();

        assertThat(complete(id, Map.of(1, LAST)).versionId()).isEqualTo(version);
        assertThat(getPart(id, 1).body()).isEqualTo(LAST);
        assertThat(send("GET", "/k?versionId=" + version, "").body()).isEqualTo(LAST);
        assertThat(s3.listObjectVersionsPaginator(b -> b.bucket(bucket).maxKeys(1)).versions())
                .extracting(ObjectVersion::versionId)
                .containsExactly(newest, version, during, oldest);
        assertThat(versionsAfter(version)).containsExactly(during, oldest);
        assertThat(
                        s3.deleteObjectTagging(b -> b.bucket(bucket).key("k").versionId(version))
                                .versionId())
                .isEqualTo(version);
        s3.deleteObject(b -> b.bucket(bucket).key("k").versionId(version));
        assertThat(getPart(id, 1).body()).contains("NoSuchUpload");
        assertThat(versionsAfter(version)).containsExactly(newest, during, oldest);
    }

    @Test
    void onlyUploadsUnderEnabledVersioningReportAVersionId() throws Exception {
        assertThat(send("POST", "/k?uploads", "").headers().firstValue(VERSION)).isEmpty();
        versioning("Enabled");
        HttpResponse<String> created = send("POST", "/k?uploads", "");
        String id = created.body().replaceAll("(?s).*<UploadId>(.*)</UploadId>.*", "$1");
        assertThat(header(send("DELETE", "/k?uploadId=" + id, ""), VERSION))
                .isEqualTo(header(created, VERSION));
        assertThat(getPart(id, 1).body()).contains("NoSuchUpload");
        versioning("Suspended");
        assertThat(send("POST", "/k?uploads", "").headers().firstValue(VERSION)).isEmpty();
    }

    @Test
    void aPartReadsTheSameDuringAndAfterTheUpload() throws Exception {
        String id =
                s3.createMultipartUpload(b -> b.bucket(bucket).key("k").checksumAlgorithm("CRC32"))
                        .uploadId();
        upload("k", id, 2, LAST);
        assertThat(getPart(id, 1).body()).contains("NoSuchPart");
        upload("k", id, 1, FIRST);
        assertParts(id, "IN_PROGRESS");
        complete(id, Map.of(1, FIRST, 2, LAST));
        assertParts(id, "COMPLETED");
        put();
        assertThat(getPart(id, 1).body()).contains("NoSuchUpload");
    }

    private void assertParts(String id, String status) throws Exception {
        assertThat(getPart(id, 1).body().equals(FIRST)).isTrue();
        HttpResponse<String> whole = getPart(id, 2, "x-amz-checksum-mode", "ENABLED");
        assertThat(whole.statusCode()).isEqualTo(200);
        assertThat(whole.body()).isEqualTo(LAST);
        assertThat(header(whole, "etag")).isEqualTo(etag(LAST));
        assertThat(header(whole, "x-amz-checksum-crc32")).isEqualTo("y/Q5Jg==");
        assertThat(header(whole, "x-amz-multipart-upload-status")).isEqualTo(status);
        assertThat(header(whole, "x-amz-server-side-encryption")).isEqualTo("AES256");
        HttpResponse<String> range =
                getPart(id, 2, "range", "bytes=2-4", "x-amz-checksum-mode", "ENABLED");
        assertThat(range.statusCode()).isEqualTo(206);
        assertThat(range.body()).isEqualTo("345");
        assertThat(header(range, "content-range")).isEqualTo("bytes 2-4/9");
        assertThat(range.headers().firstValue("x-amz-checksum-crc32")).isEmpty();
        assertThat(getPart(id, 2, "range", "bytes=9-").statusCode()).isEqualTo(416);
        assertThat(getPart(id, 2, "x-amz-server-side-encryption", "AES256").statusCode())
                .isEqualTo(400);
        assertThat(getPart(id, 3).statusCode()).isEqualTo(404);
        assertThat(getPart(id, 3).body()).contains("NoSuchPart");
    }

    @Test
    void anEmptyLastPartIsEmpty() throws Exception {
        String id = create("k");
        upload("k", id, 1, FIRST);
        upload("k", id, 2, "");
        complete(id, Map.of(1, FIRST, 2, ""));
        assertThat(header(getPart(id, 2), "content-length")).isEqualTo("0");
        assertThat(header(send("GET", "/k?partNumber=2", ""), "content-length")).isEqualTo("0");
    }

    @Test
    void getPartRejectsGapsAndCustomerKeys() throws Exception {
        String id = create("k");
        upload("k", id, 2, LAST);
        complete(id, Map.of(2, LAST));
        assertThat(getPart(id, 1).body()).contains("InvalidRequest", "gaps");
        assertThat(getPart(id, 2).body()).contains("InvalidRequest", "gaps");
        byte[] key = new byte[32];
        Base64.Encoder base64 = Base64.getEncoder();
        String encrypted =
                s3.createMultipartUpload(b ->
                                b.bucket(bucket)
                                        .key("k")
                                        .sseCustomerAlgorithm("AES256")
                                        .sseCustomerKey(base64.encodeToString(key))
                                        .sseCustomerKeyMD5(
                                                base64.encodeToString(
                                                        MessageDigests.md5().digest(key))))
                        .uploadId();
        assertThat(getPart(encrypted, 1).body()).contains("InvalidRequest", "customer-provided");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void getPartNeedsTheReadActionAndOneMoreDuringTheUpload(boolean versioned) throws Exception {
        if (versioned) {
            versioning("Enabled");
        }
        String read = versioned ? "GetObjectVersion" : "GetObject";
        String otherRead = versioned ? "GetObject" : "GetObjectVersion";
        String id = create("k");
        String unknown = UUID.randomUUID().toString();
        upload("k", id, 1, LAST);
        assertThat(statusWith(id, read)).isEqualTo(403);
        assertThat(statusWith(id, "GetIncompleteUpload", otherRead)).isEqualTo(403);
        assertThat(statusWith(id, "GetIncompleteUpload", read)).isEqualTo(200);
        assertThat(statusWith(unknown, "PutObject")).isEqualTo(403);
        assertThat(statusWith(unknown, read)).isEqualTo(404);
        complete(id, Map.of(1, LAST));
        assertThat(statusWith(id, "GetIncompleteUpload", otherRead)).isEqualTo(403);
        assertThat(statusWith(id, read)).isEqualTo(200);
    }

    @Test
    void listingsNameTheInitiatorBesideTheOwner() {
        allow("PutObject");
        String id =
                gateway.addUser("bob", BOB)
                        .createMultipartUpload(b -> b.bucket(bucket).key("k"))
                        .uploadId();
        var listed = s3.listMultipartUploads(b -> b.bucket(bucket)).uploads().getFirst();
        var parts = s3.listParts(b -> b.bucket(bucket).key("k").uploadId(id));
        assertThat(List.of(listed.initiator().id(), parts.initiator().id())).containsOnly(BOB);
        assertThat(List.of(listed.owner().id(), parts.owner().id())).containsOnly("root");
    }

    /** Returns the status of an anonymous GetPart if the bucket's policy allows these actions. */
    private int statusWith(String id, String... actions) throws Exception {
        allow(actions);
        return LoopbackGateway.send(
                        HttpRequest.newBuilder(
                                        gateway.url(
                                                "/"
                                                        + bucket
                                                        + "/k?part&partNumber=1&uploadId="
                                                        + id))
                                .build())
                .statusCode();
    }

    private void allow(String... actions) {
        String policy =
                "{'Statement':{'Effect':'Allow','Principal':'*','Action':['s3:%s'],'Resource':'arn:aws:s3:::%s/*'}}"
                        .formatted(String.join("','s3:", actions), bucket);
        s3.putBucketPolicy(b -> b.bucket(bucket).policy(policy.replace('\'', '"')));
    }

    private List<String> versionsAfter(String version) {
        return s3
                .listObjectVersions(b -> b.bucket(bucket).keyMarker("k").versionIdMarker(version))
                .versions()
                .stream()
                .map(ObjectVersion::versionId)
                .toList();
    }

    private void versioning(String status) {
        s3.putBucketVersioning(
                b -> b.bucket(bucket).versioningConfiguration(v -> v.status(status)));
    }

    private String put() {
        return s3.putObject(b -> b.bucket(bucket).key("k"), RequestBody.fromString("x"))
                .versionId();
    }

    private String create(String key) {
        return s3.createMultipartUpload(b -> b.bucket(bucket).key(key)).uploadId();
    }

    private void upload(String key, String id, int number, String text) {
        s3.uploadPart(
                b -> b.bucket(bucket).key(key).uploadId(id).partNumber(number),
                RequestBody.fromString(text));
    }

    private CompleteMultipartUploadResponse complete(String id, Map<Integer, String> texts) {
        List<CompletedPart> parts = new ArrayList<>();
        new TreeMap<>(texts)
                .forEach((number, text) ->
                        parts.add(
                                CompletedPart.builder()
                                        .partNumber(number)
                                        .eTag(etag(text))
                                        .build()));
        return s3.completeMultipartUpload(
                b -> b.bucket(bucket).key("k").uploadId(id).multipartUpload(m -> m.parts(parts)));
    }

    private HttpResponse<String> getPart(String id, int number, String... headers)
            throws Exception {
        return send("GET", "/k?part&partNumber=" + number + "&uploadId=" + id, "", headers);
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElseThrow();
    }

    private static String etag(String text) {
        return '"' + Hashes.hex(MessageDigests.md5().digest(text.getBytes(UTF_8))) + '"';
    }
}
