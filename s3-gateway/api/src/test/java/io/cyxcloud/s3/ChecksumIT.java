package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.checksum.RunningChecksum;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.Hashes;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** Tests every checksum algorithm in every place where S3 accepts or reports one. */
class ChecksumIT {
    private static final String TEXT = "123456789";
    private static final String TEXT_CRC64 = "rosUhgp5mIg=";
    private static final String FIRST_PART = "a".repeat(5 << 20);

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

    /** The values come from botocore 1.43 with awscrt, as in aws-cli, and from Python for MD5. */
    @ParameterizedTest
    @CsvSource({
        "CRC32, AAAAAA==, y/Q5Jg==, s1O4+g==",
        "CRC32C, AAAAAA==, 4waSgw==, ckf2aw==",
        "CRC64NVME, AAAAAAAAAAA=, rosUhgp5mIg=, rdtuPFGJcz8=",
        "SHA1, 2jmj7l5rSw0yVb/vlWAYkK/YBwk=, 98O8HYCOBHMq32eZZczDTKeuNEE=, I6EGWg9qSFEZBJvyeZF53QFU77s=",
        "SHA256, 47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=, FeKw08M4keuw8e9gnsQZQgwg4yDOlMZfvIwzEkSOsiU=, zS32lOQkvHlozDf0d1EBnlygzRvfLkeepTfDocMu4ao=",
        "SHA512, z4PhNX7vuL3xVChQ1m2AB9Yg5AULVxXcg/SpIdNs6c5H0NE8XYXysP+DGNKHfuwvY7kxvUdBeoGlODJ6+SfaPg==, 2eZ2LdHI6vbWGzxhkvxAjU1tXxF20MKRabwk5xw/J0rSf81YEbMT1oH35V7ALXPUmclUVba1u1A6z1dPuo/+hQ==, mmMxSnGQeYKqicot/W4itcWkNt86e1X5N4XX95cTJKP9UArnLgZqU2ex8tQHqCBQPG4vE99Yhfg6Sa7bBwbbhA==",
        "XXHASH64, 70bbN1HY6Zk=, jLhB20DmroM=, TPde5yzY9Mw=",
        "XXHASH3, LQaABTjTlMI=, ctyxi2ehff8=, QsI67q2WdQ0=",
        "XXHASH128, maoG0wFHmNhgAcMkRo1Jfw==, MxGUd+3l3NXpcWQnaB1YYA==, VBgsWLuxM3xCwjrurZZ1DQ==",
        "MD5, 1B2M2Y8AsgTpgAmY7PhCfg==, JfnnlDI7RTiF9RgfG2JNCw==, KMtZXBWOm3TjSuno2nEP/w=="
    })
    void valuesAgreeWithAwsClients(
            ChecksumAlgorithm algorithm, String empty, String text, String large) {
        assertThat(sum(algorithm, "")).isEqualTo(empty);
        assertThat(sum(algorithm, TEXT)).isEqualTo(text);
        ByteBuffer bytes = ByteBuffer.allocateDirect(100_000);
        IntStream.range(0, bytes.capacity()).forEach(i -> bytes.put(i, (byte) (i % 251)));
        RunningChecksum running = algorithm.start();
        running.update(bytes.slice(0, 77));
        running.update(bytes.position(77));
        assertThat(running.base64()).isEqualTo(large);
    }

    @ParameterizedTest
    @EnumSource
    void headersTrailersFormsAndCopiesStoreTheChecksum(ChecksumAlgorithm algorithm)
            throws Exception {
        String right = sum(algorithm, TEXT);
        String wrong = sum(algorithm, "other");
        assertThat(send("PUT", "/header", TEXT, algorithm.header(), wrong).body())
                .contains("BadDigest");
        assertThat(putWithTrailer(algorithm, wrong).body()).contains("BadDigest");
        assertThat(post(algorithm, wrong).body()).contains("BadDigest");
        assertThat(checksums(send("PUT", "/header", TEXT, algorithm.header(), right)))
                .isEqualTo(fullObject(algorithm, right));
        assertThat(putWithTrailer(algorithm, right).statusCode()).isEqualTo(200);
        assertThat(post(algorithm, right).statusCode()).isEqualTo(204);
        send("PUT", "/plain", TEXT);
        assertThat(
                        send(
                                        "PUT",
                                        "/changed",
                                        "",
                                        "x-amz-copy-source",
                                        bucket + "/plain",
                                        "x-amz-checksum-algorithm",
                                        algorithm.name())
                                .body())
                .contains(
                        element(algorithm.element(), right),
                        element("ChecksumType", "FULL_OBJECT"));
        send("PUT", "/kept", "", "x-amz-copy-source", bucket + "/header");
        for (String key : List.of("header", "trailer", "form", "changed", "kept")) {
            assertStored(key, algorithm, right, "FULL_OBJECT");
        }
    }

    @ParameterizedTest
    @EnumSource(names = "CRC64NVME", mode = EnumSource.Mode.EXCLUDE)
    void compositeChecksumsHashThePartChecksums(ChecksumAlgorithm algorithm) throws Exception {
        String id =
                s3.createMultipartUpload(
                                b -> b.bucket(bucket).key("k").checksumAlgorithm(algorithm.name()))
                        .uploadId();
        String first = sum(algorithm, FIRST_PART);
        String second = sum(algorithm, TEXT);
        send("PUT", "/plain", TEXT);
        send("PUT", part(id, 1), FIRST_PART, algorithm.header(), first);
        assertThat(send("PUT", part(id, 2), "", "x-amz-copy-source", bucket + "/plain").body())
                .contains(element(algorithm.element(), second));
        for (String listing : List.of("?uploads", "/k?uploadId=" + id)) {
            assertThat(send("GET", listing, "").body())
                    .contains(
                            element("ChecksumAlgorithm", algorithm.name()),
                            element("ChecksumType", "COMPOSITE"));
        }
        RunningChecksum composite = algorithm.start();
        Stream.of(first, second)
                .forEach(value ->
                        composite.update(ByteBuffer.wrap(Base64.getDecoder().decode(value))));
        String expected = composite.base64() + "-2";
        assertThat(
                        complete(
                                        id,
                                        element(algorithm.element(), first),
                                        algorithm.header(),
                                        expected)
                                .body())
                .contains("InvalidPart");
        assertThat(
                        complete(
                                        id,
                                        element(algorithm.element(), second),
                                        algorithm.header(),
                                        expected)
                                .body())
                .contains(element(algorithm.element(), expected));
        assertStored("k", algorithm, expected, "COMPOSITE");
    }

    @ParameterizedTest
    @EnumSource(names = {"SHA512", "MD5", "XXHASH64", "XXHASH3", "XXHASH128"})
    void newAlgorithmsAreCompositeAndNamedAtCreation(ChecksumAlgorithm algorithm) throws Exception {
        rejected(
                400,
                "InvalidRequest",
                () ->
                        s3.createMultipartUpload(b ->
                                b.bucket(bucket)
                                        .key("k")
                                        .checksumAlgorithm(algorithm.name())
                                        .checksumType("FULL_OBJECT")));
        String id = s3.createMultipartUpload(b -> b.bucket(bucket).key("k")).uploadId();
        assertThat(send("PUT", part(id, 1), TEXT, algorithm.header(), sum(algorithm, TEXT)).body())
                .contains("InvalidRequest");
    }

    @Test
    void uploadsWithoutAChecksumGetCrc64Nvme() throws Exception {
        ChecksumAlgorithm crc64 = ChecksumAlgorithm.CRC64NVME;
        assertThat(checksums(send("PUT", "/plain", TEXT))).isEqualTo(fullObject(crc64, TEXT_CRC64));
        send("PUT", "/copy", "", "x-amz-copy-source", bucket + "/plain");
        // The JavaScript SDK presigns every PUT with the CRC32 of an empty body.
        send(
                "PUT",
                "/presigned?x-amz-checksum-crc32=AAAAAA%3D%3D&x-amz-sdk-checksum-algorithm=CRC32",
                TEXT);
        for (String key : List.of("plain", "copy", "presigned")) {
            assertStored(key, crc64, TEXT_CRC64, "FULL_OBJECT");
        }

        String id = s3.createMultipartUpload(b -> b.bucket(bucket).key("k")).uploadId();
        String crc32 = sum(ChecksumAlgorithm.CRC32, TEXT);
        send("PUT", part(id, 1), FIRST_PART);
        assertThat(checksums(send("PUT", part(id, 2), TEXT, "x-amz-checksum-crc32", crc32)))
                .isEqualTo(Map.of("x-amz-checksum-crc32", crc32));
        String listed = element("ChecksumCRC32", crc32);
        String whole = sum(crc64, FIRST_PART + TEXT);
        assertThat(complete(id, listed, crc64.header(), TEXT_CRC64).body()).contains("BadDigest");
        assertThat(complete(id, listed, crc64.header(), whole).body())
                .contains(element("ChecksumCRC64NVME", whole));
        assertStored("k", crc64, whole, "FULL_OBJECT");
    }

    @Test
    void theSdkMayNameAnAlgorithmAndSendItsValue() throws Exception {
        String value = sum(ChecksumAlgorithm.SHA256, TEXT);
        s3.putObject(
                b -> b.bucket(bucket).key("k").checksumAlgorithm("SHA256").checksumSHA256(value),
                RequestBody.fromString(TEXT));
        assertStored("k", ChecksumAlgorithm.SHA256, value, "FULL_OBJECT");
        s3.putObject(
                b -> b.bucket(bucket).key("k").checksumSHA256(value), RequestBody.fromString(TEXT));
        assertStored("k", ChecksumAlgorithm.SHA256, value, "FULL_OBJECT");
        rejected(
                400,
                "BadDigest",
                () ->
                        s3.putObject(
                                b ->
                                        b.bucket(bucket)
                                                .key("k")
                                                .checksumAlgorithm("SHA256")
                                                .checksumSHA256(value),
                                RequestBody.fromString("other")));
    }

    private void assertStored(String key, ChecksumAlgorithm algorithm, String value, String type)
            throws Exception {
        assertThat(checksums(send("HEAD", "/" + key, "", "x-amz-checksum-mode", "ENABLED")))
                .as(key)
                .isEqualTo(Map.of(algorithm.header(), value, "x-amz-checksum-type", type));
        assertThat(
                        send(
                                        "GET",
                                        "/" + key + "?attributes",
                                        "",
                                        "x-amz-object-attributes",
                                        "Checksum")
                                .body())
                .contains(element(algorithm.element(), value), element("ChecksumType", type));
        for (String listing : List.of("?", "?list-type=2&", "?versions&")) {
            assertThat(send("GET", listing + "max-keys=1&prefix=" + key, "").body())
                    .contains(
                            element("ChecksumAlgorithm", algorithm.name()),
                            element("ChecksumType", type));
        }
    }

    private HttpResponse<String> putWithTrailer(ChecksumAlgorithm algorithm, String value)
            throws Exception {
        return send(
                "PUT",
                "/trailer",
                "9\r\n" + TEXT + "\r\n0\r\n" + algorithm.header() + ":" + value + "\r\n\r\n",
                "x-amz-content-sha256",
                "STREAMING-UNSIGNED-PAYLOAD-TRAILER",
                "x-amz-decoded-content-length",
                "9",
                "x-amz-trailer",
                algorithm.header());
    }

    private HttpResponse<String> post(ChecksumAlgorithm algorithm, String value) throws Exception {
        s3.putBucketPolicy(b ->
                b.bucket(bucket)
                        .policy(
                                "{'Statement':{'Effect':'Allow','Principal':'*','Action':'s3:PutObject','Resource':'arn:aws:s3:::%s/*'}}"
                                        .formatted(bucket)
                                        .replace('\'', '"')));
        String form =
                field("key", "form")
                        + field(algorithm.header(), value)
                        + field("file", TEXT)
                        + "--b--\r\n";
        return LoopbackGateway.send(
                HttpRequest.newBuilder(gateway.url("/" + bucket))
                        .header("Content-Type", "multipart/form-data; boundary=b")
                        .POST(HttpRequest.BodyPublishers.ofString(form))
                        .build());
    }

    private static String field(String name, String value) {
        return "--b\r\nContent-Disposition: form-data; name=\""
                + name
                + "\"\r\n\r\n"
                + value
                + "\r\n";
    }

    private HttpResponse<String> complete(String id, String secondChecksum, String... headers)
            throws Exception {
        String parts =
                element("Part", element("PartNumber", "1") + etag(FIRST_PART))
                        + element("Part", element("PartNumber", "2") + etag(TEXT) + secondChecksum);
        return send(
                "POST", "/k?uploadId=" + id, element("CompleteMultipartUpload", parts), headers);
    }

    private static String part(String id, int number) {
        return "/k?uploadId=" + id + "&partNumber=" + number;
    }

    private static String etag(String text) {
        return element("ETag", Hashes.hex(MessageDigests.md5().digest(text.getBytes(UTF_8))));
    }

    private static String element(String name, String text) {
        return "<" + name + ">" + text + "</" + name + ">";
    }

    private static Map<String, String> fullObject(ChecksumAlgorithm algorithm, String value) {
        return Map.of(algorithm.header(), value, "x-amz-checksum-type", "FULL_OBJECT");
    }

    private static Map<String, String> checksums(HttpResponse<String> response) {
        Map<String, String> found = new TreeMap<>();
        response.headers().map().forEach((name, values) -> found.put(name, values.getFirst()));
        found.keySet().removeIf(name -> !name.startsWith("x-amz-checksum-"));
        return found;
    }

    private static String sum(ChecksumAlgorithm algorithm, String text) {
        RunningChecksum running = algorithm.start();
        running.update(ByteBuffer.wrap(text.getBytes(UTF_8)));
        return running.base64();
    }
}
