package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.RawHttp.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/** Error documents have the elements that S3's have, because clients read them. */
class ErrorDocumentIT {
    private static final String PART_ETAG = "0cc175b9c0f1b6a831c399e269772661";

    private final LoopbackGateway gateway;
    private final S3Client s3;
    private final RawHttp http;

    ErrorDocumentIT(@TempDir Path directory) throws IOException {
        gateway = new LoopbackGateway(directory);
        s3 = gateway.client();
        http = new RawHttp(gateway);
        s3.createBucket(b -> b.bucket("bucket").objectOwnership("ObjectWriter"));
        http.signed("PUT /bucket/k", "0123456789");
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    @Test
    void preconditionFailedNamesTheCondition() {
        String past = "Thu, 01 Jan 1970 00:00:00 GMT";
        String source = "x-amz-copy-source: bucket/k";
        expectCondition("If-None-Match", "PUT /bucket/k", "if-none-match: *");
        expectCondition("If-None-Match", "PUT /bucket/k?If-None-Match=%2A");
        expectCondition("If-Match", "PUT /bucket/k", "if-match: a");
        expectCondition("If-Match", "DELETE /bucket/k", "if-match: a");
        expectCondition("If-Match", "GET /bucket/k", "if-match: a", "if-none-match: b");
        expectCondition("If-Unmodified-Since", "GET /bucket/k", "if-unmodified-since: " + past);
        expectCondition(
                "x-amz-copy-source-If-None-Match",
                "PUT /bucket/c",
                source,
                "if-none-match: *",
                "x-amz-copy-source-if-none-match: *");
        expectCondition(
                "x-amz-copy-source-If-Unmodified-Since",
                "PUT /bucket/c",
                source,
                "x-amz-copy-source-if-unmodified-since: " + past);
        http.signed("PUT /bucket/c", "");
        expectCondition("If-None-Match", "PUT /bucket/c", source, "if-none-match: *");
        String upload = "/bucket/k?uploadId=" + startUpload();
        expect(
                complete(upload, List.of(1), "if-none-match: *"),
                "412 PreconditionFailed Condition=If-None-Match");
    }

    private void expectCondition(String condition, String line, String... headers) {
        expect(http.signed(line, "", headers), "412 PreconditionFailed Condition=" + condition);
    }

    @Test
    void missingThingsAreNamed() {
        expect(http.signed("GET /none/k", ""), "404 NoSuchBucket BucketName=none");
        expect(http.signed("GET /bucket/a%26b", ""), "404 NoSuchKey Key=a&b");
        expect(http.signed("PUT /bucket/n", "", "if-match: a"), "404 NoSuchKey Key=n");
        expect(http.signed("DELETE /bucket/n?tagging", ""), "404 NoSuchKey Key=n");
        expect(
                http.signed("DELETE /bucket/n?tagging&versionId=null", ""),
                "404 NoSuchVersion Key=n VersionId=null");
        expect(
                http.signed("PUT /bucket/c", "", "x-amz-copy-source: bucket/a+b%2Bc"),
                "404 NoSuchKey Key=a b\\+c");
        expect(
                http.signed("PUT /bucket/c", "", "x-amz-copy-source: none/k"),
                "404 NoSuchBucket BucketName=none");
        expect(http.signed("DELETE /bucket/k?uploadId=u", ""), "404 NoSuchUpload UploadId=u");
        expect(http.signed("DELETE /bucket", ""), "409 BucketNotEmpty BucketName=bucket");
        for (String setting :
                List.of(
                        "cors",
                        "lifecycle",
                        "object-lock",
                        "policy",
                        "replication",
                        "tagging",
                        "website")) {
            expect(http.signed("GET /bucket?" + setting, ""), "404 \\w+ BucketName=bucket");
        }
    }

    @Test
    void rangesReportTheObjectsSize() {
        expect(
                http.signed("GET /bucket/k", "", "range: bytes=10-"),
                "416 InvalidRange ActualObjectSize=10 RangeRequested=bytes=10-");
        expect(
                http.signed("GET /bucket/k?partNumber=2", ""),
                "416 InvalidPartNumber ActualPartCount=1 PartNumberRequested=2");
        expect(
                http.signed(
                        "PUT /bucket/k?partNumber=1&uploadId=" + startUpload(),
                        "",
                        "x-amz-copy-source: bucket/k",
                        "x-amz-copy-source-range: bytes=0-10"),
                "400 InvalidArgument ArgumentName=x-amz-copy-source-range ArgumentValue=bytes=0-10");
    }

    @Test
    void methodNotAllowedNamesTheMethodAndTheResource() {
        expect(http.signed("PUT /", ""), "405 MethodNotAllowed Method=PUT ResourceType=SERVICE");
        expect(
                http.signed("PATCH /bucket/k", ""),
                "405 MethodNotAllowed Method=PATCH ResourceType=OBJECT");
        s3.putBucketVersioning(
                b -> b.bucket("bucket").versioningConfiguration(v -> v.status("Enabled")));
        String marker =
                "/bucket/k?versionId="
                        + s3.deleteObject(b -> b.bucket("bucket").key("k")).versionId();
        for (String method : List.of("GET", "DELETE")) {
            Response response = http.signed(method + " " + marker + "&tagging", "");
            expect(
                    response,
                    "405 MethodNotAllowed Method=" + method + " ResourceType=DeleteMarker");
            assertThat(response.headers()).containsEntry("Allow", "DELETE");
        }
        expect(
                http.signed("PUT /bucket/c", "", "x-amz-copy-source: " + marker),
                "400 InvalidRequest");
        expect(
                http.signed(
                        "OPTIONS /bucket/k", "", "origin: a", "access-control-request-method: PUT"),
                "403 AccessForbidden Method=PUT ResourceType=BUCKET");
    }

    @Test
    void invalidInputIsNamed() {
        expect(
                http.signed("GET /bucket?versions&key-marker=k&version-id-marker=v", ""),
                "400 InvalidArgument ArgumentName=version-id-marker ArgumentValue=v");
        expect(
                http.signed("GET /bucket?list-type=2&fetch-owner=yes", ""),
                "400 InvalidArgument ArgumentName=fetch-owner ArgumentValue=yes");
        expect(
                http.signed("PUT /bucket/k", "", "x-amz-tagging: a=%21"),
                "400 InvalidTag TagKey=a TagValue=!");
        expect(
                http.signed("PUT /bucket/k", "", "if-match: a, b"),
                "501 NotImplemented Header=If-Match");
        expect(
                http.signed("PUT /bucket/" + "k".repeat(1025), ""),
                "400 KeyTooLongError MaxSizeAllowed=1024 Size=1025");
        String id = startUpload();
        expect(
                complete("/bucket/k?uploadId=" + id, List.of(2, 1)),
                "400 InvalidPartOrder UploadId=" + id);
        expect(
                complete("/bucket/k?uploadId=" + id, List.of(3)),
                "400 InvalidPart ETag=" + PART_ETAG + " PartNumber=3 UploadId=" + id);
        expect(
                complete("/bucket/k?uploadId=" + id, List.of(1, 2)),
                "400 EntityTooSmall ETag="
                        + PART_ETAG
                        + " MinSizeAllowed=5242880 PartNumber=1 ProposedSize=1");
        expect(
                http.signed("PUT /bucket/k", "", "x-amz-grant-read: a=b"),
                "400 InvalidArgument ArgumentName=x-amz-grant-read ArgumentValue=a=b");
        expect(
                http.signed(
                        "PUT /bucket/k",
                        "",
                        "x-amz-object-lock-mode: A",
                        "x-amz-object-lock-retain-until-date: 2999-01-01T00:00:00Z"),
                "400 InvalidArgument ArgumentName=x-amz-object-lock-mode ArgumentValue=A");
        expect(
                http.signed("GET /bucket/k?asOf=noon", ""),
                "400 InvalidArgument ArgumentName=x-cyx-as-of ArgumentValue=noon");
    }

    @Test
    void bodiesReportTheirSizesAndDigests() {
        expect(
                http.signed("PUT /bucket/k", "a", "content-md5: AAAAAAAAAAAAAAAAAAAAAA=="),
                "400 BadDigest CalculatedDigest=DMF1ucDxtqgxw5niaXcmYQ== ExpectedDigest=0{32}");
        expect(
                http.signed("PUT /bucket/k?tagging", " ".repeat(70_000)),
                "400 EntityTooLarge MaxSizeAllowed=65536 ProposedSize=70000");
    }

    @Test
    void aConflictNamesTheConditionAndTheKey() {
        String upload = "/bucket/k?uploadId=" + startUpload();
        http.signed("DELETE /bucket/k", "");
        expect(
                complete(upload, List.of(1), "if-none-match: *"),
                "409 ConditionalRequestConflict Condition=If-None-Match Key=k");
    }

    @Test
    void aWrongSignatureShowsWhatWasSigned() {
        String target = "/bucket/k?AWSAccessKeyId=CYXKEY&Signature=a&Expires=99999999999";
        assertThat(http.send("GET " + target + " HTTP/1.0\r\n\r\n").error())
                .containsEntry("SignatureProvided", "a")
                .containsKey("StringToSign")
                .hasEntrySatisfying(
                        "StringToSignBytes", hex -> assertThat(hex).startsWith("47 45 54 0a "));
    }

    /** Starts an upload with two parts of one byte. */
    private String startUpload() {
        String id = s3.createMultipartUpload(b -> b.bucket("bucket").key("k")).uploadId();
        for (int number = 1; number <= 2; number++) {
            http.signed("PUT /bucket/k?uploadId=" + id + "&partNumber=" + number, "a");
        }
        return id;
    }

    private Response complete(String target, List<Integer> numbers, String... headers) {
        StringBuilder body = new StringBuilder("<CompleteMultipartUpload>");
        for (int number : numbers) {
            body.append(
                    "<Part><PartNumber>"
                            + number
                            + "</PartNumber><ETag>"
                            + PART_ETAG
                            + "</ETag></Part>");
        }
        return http.signed("POST " + target, body + "</CompleteMultipartUpload>", headers);
    }

    /** Matches the status, the code and all other details, sorted, against a regular expression. */
    private static void expect(Response response, String pattern) {
        Map<String, String> details = response.error();
        assertThat(details.remove("RequestId"))
                .isEqualTo(response.headers().get("x-amz-request-id"));
        assertThat(details.remove("HostId")).isEqualTo(response.headers().get("x-amz-id-2"));
        assertThat(details.remove("Message")).isNotBlank();
        details.remove("Resource");
        StringBuilder text = new StringBuilder(response.status() + " " + details.remove("Code"));
        details.forEach((name, value) -> text.append(" " + name + "=" + value));
        assertThat(text).matches(pattern);
    }
}
