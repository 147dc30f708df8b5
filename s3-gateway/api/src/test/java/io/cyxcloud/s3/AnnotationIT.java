package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.denied;
import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.s3.protocol.core.Hashes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.AnnotationEntry;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectAnnotationResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectAnnotationRequest;
import software.amazon.awssdk.services.s3.model.PutObjectAnnotationResponse;

/** Tests object annotations through the AWS SDK. */
class AnnotationIT {
    private static final String ARN = "arn:aws:kms:us-east-1:123456789012:key/";
    private static final String LARGEST = "\u00e9\u20ac\ud83d\ude00abcdefg".repeat(1 << 16);

    @TempDir private static Path directory;
    private static LoopbackGateway gateway;
    private static S3Client s3;
    private static int bucketCount;

    private final String bucket = "bucket" + bucketCount++;

    @BeforeAll
    static void start() throws IOException {
        TestKeys.create(directory.resolve("kek"), "one", "two");
        gateway = new LoopbackGateway(directory);
        s3 = gateway.client();
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @BeforeEach
    void createObject() {
        s3.createBucket(b -> b.bucket(bucket));
        putObject();
    }

    @Test
    void annotationsAreWrittenReplacedAndDeletedWithoutChangingTheObject() {
        HeadObjectResponse before = s3.headObject(b -> b.bucket(bucket).key("k"));

        PutObjectAnnotationResponse put = put("n", "first");
        assertThat(put.key()).isEqualTo("k");
        assertThat(put.annotationName()).isEqualTo("n");
        assertThat(put.objectVersionId()).isNull();
        assertThat(put.serverSideEncryptionAsString()).isEqualTo("AES256");
        assertThat(put.eTag())
                .isEqualTo(
                        '"'
                                + Hashes.hex(MessageDigests.md5().digest("first".getBytes(UTF_8)))
                                + '"');
        assertThat(text("k", "n")).isEqualTo("first");
        assertThat(head("k", "n").eTag()).isEqualTo(put.eTag());
        put("n", LARGEST);
        assertThat(text("k", "n")).isEqualTo(LARGEST);
        assertThat(size()).isEqualTo(new StoredSize(1, 1 + (1 << 20)));
        delete("n");
        delete("n");

        rejected(404, "NoSuchAnnotation", () -> text("k", "n"));
        assertThat(size()).isEqualTo(new StoredSize(1, 1));
        HeadObjectResponse after = s3.headObject(b -> b.bucket(bucket).key("k"));
        assertThat(after.eTag()).isEqualTo(before.eTag());
        assertThat(after.lastModified()).isEqualTo(before.lastModified());
    }

    @Test
    void invalidNamesAndTextsAreRejected() {
        for (String name : List.of("a b", "a/b", "aws.x", "S3", "a\n")) {
            rejected(400, "InvalidAnnotationName", () -> put(name, "x"));
        }
        rejected(400, "AnnotationNameTooLong", () -> put("\u00e9".repeat(257), "x"));
        rejected(400, "InvalidRequest", () -> put("n", ""));
        rejected(400, "EntityTooLarge", () -> put("n", LARGEST + "x"));
        for (String hex : List.of("ff", "61c3", "c080", "eda080", "61".repeat(100_000) + "e282")) {
            RequestBody body = RequestBody.fromBytes(HexFormat.of().parseHex(hex));
            rejected(
                    415,
                    "UnsupportedMediaType",
                    () ->
                            s3.putObjectAnnotation(
                                    b -> b.bucket(bucket).key("k").annotationName("n"), body));
        }
        rejected(
                400,
                "InvalidPrefix",
                () ->
                        s3.listObjectAnnotations(
                                b -> b.bucket(bucket).key("k").annotationPrefix("a/")));
        rejected(404, "NoSuchKey", () -> put("n", "x", b -> b.key("missing")));
        rejected(404, "NoSuchKey", () -> names("missing"));
        assertThat(names("k")).isEmpty();

        put("\u00e9".repeat(256), "x");
        put("\u0939\u093f_1.a-b", "x");
    }

    @Test
    void aBodyOfUnknownLengthHasTheSameLimitsAndGetsTheDefaultChecksum() throws Exception {
        assertThat(putChunked(LARGEST + "x")).isEqualTo(400);
        assertThat(putChunked("")).isEqualTo(400);
        assertThat(putChunked(LARGEST)).isEqualTo(200);
        assertThat(putChunked("123456789")).isEqualTo(200);

        assertThat(s3.listObjectAnnotations(b -> b.bucket(bucket).key("k")).annotations())
                .singleElement()
                .satisfies(entry ->
                        assertThat(entry.checksumAlgorithmAsStrings())
                                .containsExactly("CRC64NVME"));
    }

    @Test
    void checksumsAreVerifiedStoredAndCopied() {
        rejected(400, "BadDigest", () -> put("n", "x", b -> b.checksumCRC32("AAAAAA==")));
        String sha256 = put("n", "x", b -> b.checksumAlgorithm("SHA256")).checksumSHA256();
        copy(_ -> {});

        assertThat(head("k", "n").checksumSHA256()).isNotNull().isEqualTo(sha256);
        assertThat(head("copy", "n").checksumSHA256()).isEqualTo(sha256);
        copy(b -> b.checksumAlgorithm("SHA1"));
        assertThat(head("copy", "n").checksumSHA1()).isNotNull();
        assertThat(head("copy", "n").checksumSHA256()).isNull();
    }

    @Test
    void aVersionHasUpToAThousandWhichAreListedInPagesAndCopied() {
        List<String> names =
                IntStream.range(0, 1_000)
                        .mapToObj("n%04d"::formatted)
                        .map(name -> name + "x".repeat(507))
                        .toList();
        names.reversed().forEach(name -> put(name, "x".repeat(300)));

        rejected(400, "AnnotationLimitExceeded", () -> put("more", "x"));
        put(names.getFirst(), "replaced");
        List<String> paged = new ArrayList<>();
        String[] token = {null};
        do {
            var page =
                    s3.listObjectAnnotations(b ->
                            b.bucket(bucket)
                                    .key("k")
                                    .annotationPrefix("n01")
                                    .maxAnnotationResults(25)
                                    .continuationToken(token[0]));
            assertThat(page.annotationCount()).isEqualTo(25);
            page.annotations().forEach(entry -> paged.add(entry.annotationName()));
            token[0] = page.nextContinuationToken();
        } while (token[0] != null);
        assertThat(paged).isEqualTo(names.subList(100, 200));
        copy(_ -> {});
        assertThat(names("copy")).isEqualTo(names);
        delete(names.getLast());
        put("more", "x");

        s3.deleteObject(b -> b.bucket(bucket).key("k"));
        s3.deleteObject(b -> b.bucket(bucket).key("copy"));
        assertThat(size()).isEqualTo(StoredSize.NONE);
    }

    @Test
    void annotationsBelongToOneVersion() {
        put("n", "overwritten");
        putObject();
        assertThat(names("k")).isEmpty();
        gateway.enableObjectLock(bucket);
        String old = putObject();
        String current = putObject();

        assertThat(put("n", "old", b -> b.versionId(old)).objectVersionId()).isEqualTo(old);
        assertThat(put("m", "current").objectVersionId()).isEqualTo(current);
        assertThat(names("k")).containsExactly("m");
        String marker = s3.deleteObject(b -> b.bucket(bucket).key("k")).versionId();

        rejected(404, "NoSuchKey", () -> put("n", "x"));
        rejected(405, "MethodNotAllowed", () -> put("n", "x", b -> b.versionId(marker)));
        var read =
                s3.getObjectAnnotation(
                        b -> b.bucket(bucket).key("k").versionId(old).annotationName("n"),
                        ResponseTransformer.toBytes());
        assertThat(read.asUtf8String()).isEqualTo("old");
        assertThat(read.response().objectVersionId()).isEqualTo(old);
        s3.deleteObject(b -> b.bucket(bucket).key("k").versionId(old));
        assertThat(size()).isEqualTo(new StoredSize(2, 2 + "current".length()));
    }

    @Test
    void theConditionIsOnTheObjectsEtag() {
        String etag = s3.headObject(b -> b.bucket(bucket).key("k")).eTag();
        String own = put("n", "text", b -> b.objectIfMatch(etag)).eTag();

        rejected(412, "PreconditionFailed", () -> put("n", "other", b -> b.objectIfMatch(own)));
        rejected(
                412,
                "PreconditionFailed",
                () ->
                        s3.deleteObjectAnnotation(b ->
                                b.bucket(bucket).key("k").annotationName("n").objectIfMatch(own)));
        assertThat(text("k", "n")).isEqualTo("text");
        s3.deleteObjectAnnotation(
                b -> b.bucket(bucket).key("k").annotationName("n").objectIfMatch(etag));
        assertThat(names("k")).isEmpty();
    }

    @Test
    void aLockedVersionGainsAnnotationsButLosesNone() {
        gateway.enableObjectLock(bucket);
        putObject();
        s3.putObjectRetention(b ->
                b.bucket(bucket)
                        .key("k")
                        .retention(r ->
                                r.mode("GOVERNANCE")
                                        .retainUntilDate(Instant.parse("2100-01-01T00:00:00Z"))));
        put("n", "first");

        denied(() -> put("n", "second"));
        denied(() -> delete("n"));
        put("n", "second", b -> b.overrideConfiguration(AnnotationIT::bypass));
        Runnable bypassing =
                () ->
                        s3.deleteObjectAnnotation(b ->
                                b.bucket(bucket)
                                        .key("k")
                                        .annotationName("n")
                                        .overrideConfiguration(AnnotationIT::bypass));
        bypassing.run();
        put("n", "third");
        s3.putObjectLegalHold(b -> b.bucket(bucket).key("k").legalHold(h -> h.status("ON")));
        denied(bypassing::run);
        assertThat(text("k", "n")).isEqualTo("third");
    }

    @Test
    void annotationsAreEncryptedLikeTheirObject() {
        put("before", "text");
        s3.updateObjectEncryption(b ->
                b.bucket(bucket)
                        .key("k")
                        .objectEncryption(e -> e.ssekms(k -> k.kmsKeyArn(ARN + "one"))));
        put("after", "text");
        copy(b -> b.serverSideEncryption("aws:kms").ssekmsKeyId("two"));

        for (String name : List.of("before", "after")) {
            Map.of("k", "one", "copy", "two")
                    .forEach((key, kmsKey) -> {
                        assertThat(text(key, name)).isEqualTo("text");
                        assertThat(
                                        head(key, name)
                                                .sdkHttpResponse()
                                                .firstMatchingHeader(
                                                        "x-amz-server-side-encryption-aws-kms-key-id"))
                                .contains(kmsKey);
                    });
        }
        Consumer<CopyObjectRequest.Builder> customerKey =
                b ->
                        b.sseCustomerAlgorithm("AES256")
                                .sseCustomerKey(Base64.getEncoder().encodeToString(new byte[32]))
                                .sseCustomerKeyMD5(
                                        Base64.getEncoder()
                                                .encodeToString(
                                                        MessageDigests.md5().digest(new byte[32])));
        rejected(400, "InvalidRequest", () -> copy(customerKey));
        copy(customerKey.andThen(b -> b.annotationDirective("EXCLUDE")));
        rejected(400, "InvalidRequest", () -> put("n", "x", b -> b.key("copy")));
    }

    @Test
    void aCopyHasItsOwnAnnotationsUnlessTheyAreExcluded() {
        put("small", "text");
        put("large", LARGEST);

        copy(b -> b.annotationDirective("EXCLUDE"));
        assertThat(names("copy")).isEmpty();
        copy(b -> b.destinationKey("k").metadataDirective("REPLACE"));
        copy(_ -> {});
        s3.deleteObject(b -> b.bucket(bucket).key("k"));

        assertThat(text("copy", "small")).isEqualTo("text");
        assertThat(text("copy", "large")).isEqualTo(LARGEST);
        assertThat(size()).isEqualTo(new StoredSize(1, 5 + (1 << 20)));
    }

    @Test
    void eachOperationNeedsItsAction() {
        put("n", "text");
        S3Client bob = gateway.addUser("bob", "b".repeat(64));
        Map<String, Runnable> calls = new LinkedHashMap<>();
        calls.put(
                "GetObjectAnnotation",
                () ->
                        bob.getObjectAnnotation(
                                b -> b.bucket(bucket).key("k").annotationName("n"),
                                ResponseTransformer.toBytes()));
        calls.put(
                "ListObjectAnnotations",
                () -> bob.listObjectAnnotations(b -> b.bucket(bucket).key("k")));
        calls.put(
                "ListObjectVersionAnnotations",
                () -> bob.listObjectAnnotations(b -> b.bucket(bucket).key("k").versionId("null")));
        calls.put(
                "PutObjectAnnotation",
                () ->
                        bob.putObjectAnnotation(
                                b -> b.bucket(bucket).key("k").annotationName("m"),
                                RequestBody.fromString("x")));
        calls.put(
                "DeleteObjectAnnotation",
                () ->
                        bob.deleteObjectAnnotation(
                                b -> b.bucket(bucket).key("k").annotationName("m")));

        for (String action : calls.keySet()) {
            allow(action);
            calls.forEach((needed, call) -> {
                if (needed.equals(action)) {
                    call.run();
                } else {
                    denied(call::run);
                }
            });
        }
        Runnable copy =
                () ->
                        bob.copyObject(b ->
                                b.sourceBucket(bucket)
                                        .sourceKey("k")
                                        .destinationBucket(bucket)
                                        .destinationKey("copy"));
        allow("GetObjectAnnotation");
        denied(copy::run);
        allow("PutObjectAnnotation");
        denied(copy::run);
        allow("GetObjectAnnotation", "PutObjectAnnotation");
        copy.run();
    }

    private void allow(String... actions) {
        String policy =
                """
                {"Statement": [{"Effect": "Allow", "Principal": "*", "Resource": "arn:aws:s3:::%s/*",
                 "Action": ["s3:GetObject", "s3:PutObject", "s3:%s"]}]}
                """
                        .formatted(bucket, String.join("\", \"s3:", actions));
        s3.putBucketPolicy(b -> b.bucket(bucket).policy(policy));
    }

    private static void bypass(AwsRequestOverrideConfiguration.Builder request) {
        request.putHeader("x-amz-bypass-governance-retention", "true");
    }

    private String putObject() {
        return s3.putObject(b -> b.bucket(bucket).key("k"), RequestBody.fromString("x"))
                .versionId();
    }

    private PutObjectAnnotationResponse put(String name, String text) {
        return put(name, text, _ -> {});
    }

    private PutObjectAnnotationResponse put(
            String name, String text, Consumer<PutObjectAnnotationRequest.Builder> more) {
        return s3.putObjectAnnotation(
                b -> more.accept(b.bucket(bucket).key("k").annotationName(name)),
                RequestBody.fromString(text));
    }

    private int putChunked(String text) throws Exception {
        URI url =
                gateway.presignPut(
                        "/" + bucket + "/k",
                        r ->
                                r.putRawQueryParameter("annotation", "")
                                        .putRawQueryParameter("annotationName", "n"));
        var body =
                BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(text.getBytes(UTF_8)));
        return LoopbackGateway.send(HttpRequest.newBuilder(url).PUT(body).build()).statusCode();
    }

    private void delete(String name) {
        s3.deleteObjectAnnotation(b -> b.bucket(bucket).key("k").annotationName(name));
    }

    private void copy(Consumer<CopyObjectRequest.Builder> more) {
        s3.copyObject(b ->
                more.accept(
                        b.sourceBucket(bucket)
                                .sourceKey("k")
                                .destinationBucket(bucket)
                                .destinationKey("copy")));
    }

    private String text(String key, String name) {
        return s3.getObjectAnnotation(
                        b -> b.bucket(bucket).key(key).annotationName(name),
                        ResponseTransformer.toBytes())
                .asUtf8String();
    }

    private GetObjectAnnotationResponse head(String key, String name) {
        return s3.getObjectAnnotation(
                        b -> b.bucket(bucket).key(key).annotationName(name).checksumMode("ENABLED"),
                        ResponseTransformer.toBytes())
                .response();
    }

    private List<String> names(String key) {
        return s3.listObjectAnnotations(b -> b.bucket(bucket).key(key)).annotations().stream()
                .map(AnnotationEntry::annotationName)
                .toList();
    }

    private StoredSize size() {
        Metadata metadata = gateway.placement().metadata();
        return metadata.size(List.of(metadata.bucket(bucket).orElseThrow().bucket()));
    }
}
