package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.RawHttp.Response;
import io.cyxcloud.s3.protocol.core.ObjectHeaders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CORSRule;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** Responses follow RFC 9110 and RFC 9112, as seen on the wire. */
class HttpSemanticsIT {
    private final LoopbackGateway gateway;
    private final S3Client s3;
    private final RawHttp http;

    HttpSemanticsIT(@TempDir Path directory) throws IOException {
        gateway = new LoopbackGateway(directory);
        s3 = gateway.client();
        http = new RawHttp(gateway);
        s3.createBucket(b -> b.bucket("bucket"));
        http.signed("PUT /bucket/k", "0123456789", "cache-control: max-age=60", "expires: 0");
        http.signed("PUT /bucket/empty", "");
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    @Test
    void systemHeadersAreReturnedOctetForOctet() {
        List<String> values =
                List.of(
                        utf8("attachment; filename=\"café — 報告 👑.pdf\""),
                        "attachment; filename=\"café.pdf\"", // Latin-1
                        utf8("\u3000private use \uf7e9\u3000"),
                        "a,b ,  c\td =?UTF-8?B?YWJj?=");
        for (String name : ObjectHeaders.SYSTEM) {
            for (String value : values) {
                assertThat(http.signed("PUT /bucket/h", "x", name + ": " + value).status())
                        .isEqualTo(200);
                http.signed("PUT /bucket/copy", "", "x-amz-copy-source: bucket/h");
                for (String line : List.of("GET /bucket/h", "HEAD /bucket/h", "GET /bucket/copy")) {
                    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
                    headers.putAll(http.signed(line, "").headers());
                    assertThat(headers).as(line).containsEntry(name, value);
                }
            }
        }
    }

    @Test
    void aClientThatSignsUtf8ButSendsLatin1IsAccepted() {
        for (String value : List.of("café", utf8("café"))) {
            s3.putObject(
                    b -> b.bucket("bucket").key("h").contentDisposition(value),
                    RequestBody.fromString("x"));
            assertThat(s3.headObject(b -> b.bucket("bucket").key("h")).contentDisposition())
                    .isEqualTo(value);
        }
    }

    @Test
    void userMetadataOutsideAsciiIsAnEncodedWord() {
        for (String value : List.of("é", utf8("é"))) {
            http.signed("PUT /bucket/h", "", "x-amz-meta-a: " + value, "x-amz-meta-b: 1\t2");
            assertThat(http.signed("HEAD /bucket/h", "").headers())
                    .containsEntry("x-amz-meta-a", "=?UTF-8?B?w6k=?=")
                    .containsEntry("x-amz-meta-b", "1\t2");
        }
    }

    @Test
    void overridesAreReturnedAsSentAndCannotAddHeaders() {
        String get = "GET /bucket/k?response-content-disposition=";
        assertThat(http.signed(get + "caf%C3%A9%E2%80%94", "").headers())
                .containsEntry("Content-Disposition", utf8("café—"));
        assertThat(http.signed(get + "a%0D%0ASet-Cookie:b", "").error())
                .containsEntry("Code", "InvalidArgument")
                .containsEntry("ArgumentName", "response-content-disposition");
    }

    @Test
    void ranges() {
        Response suffix = http.signed("GET /bucket/empty", "", "range: bytes=-1");
        assertThat(suffix.status()).isEqualTo(200);
        assertThat(suffix.headers())
                .containsEntry("Content-Length", "0")
                .doesNotContainKey("Content-Range");
        assertThat(http.signed("GET /bucket/empty?partNumber=1", "").status()).isEqualTo(200);
        for (String method : List.of("GET", "HEAD")) {
            Response outside = http.signed(method + " /bucket/k", "", "range: bytes=10-");
            assertThat(outside.status()).isEqualTo(416);
            assertThat(outside.headers()).containsEntry("Content-Range", "bytes */10");
            assertThat(http.signed(method + " /bucket/k", "", "range: bytes=-3").headers())
                    .containsEntry("Content-Range", "bytes 7-9/10")
                    .containsEntry("Content-Length", "3");
        }
        String etag = etag();
        for (String validator : List.of(etag, "W/" + etag, "\"other\"")) {
            Response response =
                    http.signed("GET /bucket/k", "", "range: bytes=8-", "if-range: " + validator);
            assertThat(response.body()).isEqualTo(validator.equals(etag) ? "89" : "0123456789");
        }
    }

    @Test
    void anEmptyLastPartHasNoBytes() {
        String id = s3.createMultipartUpload(b -> b.bucket("bucket").key("m")).uploadId();
        List<CompletedPart> parts = List.of(part(id, 1, 5 << 20), part(id, 2, 0));
        s3.completeMultipartUpload(
                b -> b.bucket("bucket").key("m").uploadId(id).multipartUpload(u -> u.parts(parts)));
        Response last = http.signed("GET /bucket/m?partNumber=2", "");
        assertThat(last.status()).isEqualTo(206);
        assertThat(last.body().length()).isZero();
    }

    private CompletedPart part(String id, int number, int sizeBytes) {
        String etag =
                s3.uploadPart(
                                b -> b.bucket("bucket").key("m").uploadId(id).partNumber(number),
                                RequestBody.fromBytes(new byte[sizeBytes]))
                        .eTag();
        return CompletedPart.builder().partNumber(number).eTag(etag).build();
    }

    @Test
    void notModifiedRepeatsTheValidatorsAndTheFreshness() {
        Response response = http.signed("GET /bucket/k", "", "if-none-match: \"a\", W/" + etag());
        assertThat(response.status()).isEqualTo(304);
        assertThat(response.body()).isEmpty();
        assertThat(response.headers())
                .containsKeys("Date", "ETag", "Last-Modified")
                .containsEntry("Cache-Control", "max-age=60")
                .containsEntry("Expires", "0")
                .doesNotContainKeys("Content-Type", "Content-Length", "content-length");
    }

    @Test
    void conditionsApplyInTheOrderOfTheRfc() {
        String past = "Thu, 01 Jan 1970 00:00:00 GMT";
        String etag = etag();
        assertThat(get("if-match: " + etag, "if-unmodified-since: " + past)).isEqualTo(200);
        assertThat(get("if-none-match: " + etag, "if-modified-since: " + past)).isEqualTo(304);
        assertThat(get("if-match: \"a\"", "if-none-match: " + etag)).isEqualTo(412);
        assertThat(get("if-none-match: " + etag, "range: bytes=99-")).isEqualTo(304);
        assertThat(http.signed("HEAD /bucket/k", "", "if-match: \"\"").status()).isEqualTo(412);
        assertThat(http.signed("HEAD /bucket/no", "", "if-match: \"\"").status()).isEqualTo(404);
    }

    @Test
    void doubtfulConditionsNeverAllowAWrite() {
        for (String condition :
                List.of(
                        "if-none-match: \"*\"",
                        "if-match: W/" + etag(),
                        "if-match: \"\"",
                        "if-match:")) {
            assertThat(http.signed("PUT /bucket/k", "x", condition).status())
                    .as(condition)
                    .isEqualTo(412);
        }
    }

    @Test
    void responsesWithoutContentHaveNoBody() {
        Response missing = http.signed("HEAD /bucket/no", "");
        assertThat(missing.status()).isEqualTo(404);
        assertThat(missing.body()).isEmpty();
        assertThat(missing.headers()).containsKeys("Date", "x-amz-request-id", "x-amz-id-2");
        assertThat(http.signed("DELETE /bucket/no", "").headers())
                .doesNotContainKeys("Content-Length", "content-length");
    }

    @Test
    void methodNotAllowedListsTheMethods() {
        assertThat(http.signed("PATCH /bucket/k", "").headers())
                .containsEntry("Allow", "DELETE, GET, HEAD, PUT");
        assertThat(http.signed("DELETE /", "").headers()).containsEntry("Allow", "GET");
        assertThat(anonymous("PUT /", "Host: bucket.web.localhost").headers())
                .containsEntry("Allow", "GET, HEAD");
    }

    @Test
    void anAbsoluteTargetNamesTheHost() {
        makePublic();
        assertThat(anonymous("GET http://localhost/bucket/k", "Host: localhost").body())
                .isEqualTo("0123456789");
        assertThat(anonymous("GET HTTP://bucket.localhost:1/k?a", "Host: other.localhost").body())
                .isEqualTo("0123456789");
        assertThat(anonymous("GET bucket/k", "Host: localhost").error())
                .containsEntry("Code", "InvalidURI");
    }

    @Test
    void ambiguousMessagesAreRejected() {
        makePublic();
        for (String hosts : List.of("X: y", "Host: a\r\nHost: b", "Host: a/b")) {
            assertThat(anonymous("GET /bucket/k", hosts).status()).as(hosts).isEqualTo(400);
        }
        Response coded = sendChunked("PUT", "gzip, chunked");
        assertThat(coded.error()).containsEntry("Header", "Transfer-Encoding");
    }

    @Test
    void http10NeedsNoHostAndGetsNoInterimResponse() {
        makePublic();
        Response put =
                http.send(
                        "PUT /bucket/k HTTP/1.0\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\nx");
        assertThat(put.status()).isEqualTo(200);
        assertThat(http.send("GET /bucket/k HTTP/1.0\r\n\r\n").body()).isEqualTo("x");
    }

    @Test
    void aDownloadWithAnUnreadRequestBodyClosesTheConnection() {
        makePublic();
        Response response = sendChunked("GET", "chunked");
        assertThat(response.headers()).containsEntry("Connection", "close");
        assertThat(response.body()).isEqualTo("0123456789");
    }

    @Test
    void responsesOfABucketWithCorsRulesVaryByOrigin() {
        makePublic();
        assertThat(anonymous("GET /bucket/k", "Host: a").headers()).doesNotContainKey("Vary");
        CORSRule rule = CORSRule.builder().allowedMethods("GET").allowedOrigins("http://a").build();
        s3.putBucketCors(b -> b.bucket("bucket").corsConfiguration(c -> c.corsRules(rule)));
        for (String headers : List.of("Host: a", "Host: a\r\nOrigin: http://b")) {
            assertThat(anonymous("GET /bucket/k", headers).headers())
                    .containsKey("Vary")
                    .doesNotContainKey("Access-Control-Allow-Origin");
        }
        Response rejected =
                anonymous("GET /bucket/k?X-Amz-Signature=0", "Host: a\r\nOrigin: http://a");
        assertThat(rejected.status()).isEqualTo(403);
        assertThat(rejected.headers()).containsEntry("Access-Control-Allow-Origin", "http://a");
    }

    @Test
    void theRegionIsReportedWithAndWithoutPermission() {
        for (String line : List.of("HEAD /bucket", "GET /bucket", "GET /bucket?list-type=2")) {
            for (Response response : List.of(http.signed(line, ""), anonymous(line, "Host: a"))) {
                assertThat(response.headers())
                        .as(line)
                        .containsEntry("x-amz-bucket-region", "us-east-1");
            }
        }
    }

    private Response sendChunked(String method, String coding) {
        String head = method + " /bucket/k HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: " + coding;
        return http.send(head + "\r\n\r\n1\r\nx\r\n0\r\n\r\n");
    }

    private int get(String... headers) {
        return http.signed("GET /bucket/k", "", headers).status();
    }

    private String etag() {
        return s3.headObject(b -> b.bucket("bucket").key("k")).eTag();
    }

    private Response anonymous(String line, String headers) {
        return http.send(line + " HTTP/1.1\r\nConnection: close\r\n" + headers + "\r\n\r\n");
    }

    private void makePublic() {
        String policy =
                """
                {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:*",
                 "Resource": "arn:aws:s3:::bucket/*"}]}
                """;
        s3.putBucketPolicy(b -> b.bucket("bucket").policy(policy));
    }

    private static String utf8(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
