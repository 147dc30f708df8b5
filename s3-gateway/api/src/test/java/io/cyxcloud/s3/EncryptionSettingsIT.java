package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.denied;
import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.checksum.MessageDigests;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.EncryptionType;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;

/** Tests blocking SSE-C and UpdateObjectEncryption through the AWS SDK. */
class EncryptionSettingsIT {
    private static final String ARN = "arn:aws:kms:us-east-1:123456789012:key/";
    private static final String SSE_C = "x-amz-server-side-encryption-customer-";
    private static final Map<String, String> CUSTOMER_KEY =
            Map.of(
                    SSE_C + "algorithm", "AES256",
                    SSE_C + "key", Base64.getEncoder().encodeToString(new byte[32]),
                    SSE_C + "key-md5",
                            Base64.getEncoder()
                                    .encodeToString(MessageDigests.md5().digest(new byte[32])));

    @TempDir private static Path directory;
    private static LoopbackGateway gateway;
    private static S3Client s3;
    private static int bucketCount;

    private final String bucket = "bucket" + bucketCount++;

    @BeforeAll
    static void start() throws IOException {
        TestKeys.create(directory.resolve("kek"), "one", ARN + "two");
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

    @Test
    void blockedTypesAreReturnedAsGiven() {
        for (EncryptionType type : EncryptionType.knownValues()) {
            var alone =
                    ServerSideEncryptionRule.builder()
                            .bucketKeyEnabled(false)
                            .blockedEncryptionTypes(t -> t.encryptionType(type))
                            .build();
            var withDefault =
                    alone.toBuilder()
                            .applyServerSideEncryptionByDefault(
                                    d -> d.sseAlgorithm("aws:kms").kmsMasterKeyID("one"))
                            .build();
            for (ServerSideEncryptionRule rule : List.of(alone, withDefault)) {
                configure(rule);
                assertThat(
                                s3.getBucketEncryption(b -> b.bucket(bucket))
                                        .serverSideEncryptionConfiguration()
                                        .rules())
                        .containsExactly(rule);
            }
        }
        rejected(400, "InvalidArgument", () -> block(EncryptionType.NONE, EncryptionType.SSE_C));
        rejected(400, "MalformedXML", this::block);
    }

    @Test
    void everyWriteWithACustomerKeyIsBlockedAndReadsContinue() throws Exception {
        putWithCustomerKey("old");
        put("plain");
        String upload = startUpload();
        String etag = uploadPart(upload);
        allowAnonymousWrites();
        assertThat(post()).isEqualTo(204);

        block(EncryptionType.SSE_C);

        denied(() -> putWithCustomerKey("new"));
        assertThat(post()).isEqualTo(403);
        denied(() ->
                s3.copyObject(b ->
                        b.sourceBucket(bucket)
                                .sourceKey("plain")
                                .destinationBucket(bucket)
                                .destinationKey("new")
                                .overrideConfiguration(this::customerKey)));
        denied(this::startUpload);
        denied(() -> uploadPart(upload));
        denied(() ->
                s3.uploadPartCopy(b ->
                        b.sourceBucket(bucket)
                                .sourceKey("plain")
                                .destinationBucket(bucket)
                                .destinationKey("parts")
                                .uploadId(upload)
                                .partNumber(2)
                                .overrideConfiguration(this::customerKey)));
        denied(() -> complete(upload, etag));
        assertThat(
                        s3.getObjectAsBytes(b ->
                                        b.bucket(bucket)
                                                .key("old")
                                                .overrideConfiguration(this::customerKey))
                                .asUtf8String())
                .isEqualTo("text");
        s3.copyObject(b ->
                b.sourceBucket(bucket)
                        .sourceKey("old")
                        .destinationBucket(bucket)
                        .destinationKey("new")
                        .copySourceSSECustomerAlgorithm("AES256")
                        .copySourceSSECustomerKey(CUSTOMER_KEY.get(SSE_C + "key"))
                        .copySourceSSECustomerKeyMD5(CUSTOMER_KEY.get(SSE_C + "key-md5")));
        assertThat(get("new")).isEqualTo("text");

        block(EncryptionType.NONE);
        complete(upload, etag);
        block(EncryptionType.SSE_C);
        s3.deleteBucketEncryption(b -> b.bucket(bucket));
        putWithCustomerKey("new");
    }

    @Test
    void anUpdateChangesOnlyTheKey() {
        put("k");
        HeadObjectResponse before = head("k");

        update("k", ARN + "one");
        assertThat(head("k").ssekmsKeyId()).isEqualTo("one");
        update("k", ARN + "two");

        HeadObjectResponse after = head("k");
        assertThat(after.serverSideEncryptionAsString()).isEqualTo("aws:kms");
        assertThat(after.ssekmsKeyId()).isEqualTo(ARN + "two");
        assertThat(after.bucketKeyEnabled()).isTrue();
        assertThat(after.eTag()).isEqualTo(before.eTag());
        assertThat(after.lastModified()).isEqualTo(before.lastModified());
        assertThat(after.checksumCRC32()).isNotNull().isEqualTo(before.checksumCRC32());
        assertThat(get("k")).isEqualTo("text");
    }

    @Test
    void anUpdateAppliesToTheNamedVersion() {
        gateway.enableObjectLock(bucket);
        String old = put("k");
        put("k");

        s3.updateObjectEncryption(b ->
                b.bucket(bucket)
                        .key("k")
                        .versionId(old)
                        .objectEncryption(e -> e.ssekms(k -> k.kmsKeyArn(ARN + "one"))));

        assertThat(head("k").ssekmsKeyId()).isNull();
        assertThat(
                        s3.getObjectAsBytes(b -> b.bucket(bucket).key("k").versionId(old))
                                .response()
                                .ssekmsKeyId())
                .isEqualTo("one");
        assertThat(s3.listObjectVersions(b -> b.bucket(bucket)).versions()).hasSize(2);
    }

    @Test
    void anUpdateIsRejectedForCustomerKeysLocksAndUnknownKeys() {
        gateway.enableObjectLock(bucket);
        putWithCustomerKey("customer");
        List.of("plain", "held", "retained").forEach(this::put);
        s3.putObjectLegalHold(b -> b.bucket(bucket).key("held").legalHold(h -> h.status("ON")));
        s3.putObjectRetention(b ->
                b.bucket(bucket)
                        .key("retained")
                        .retention(r ->
                                r.mode("GOVERNANCE")
                                        .retainUntilDate(Instant.parse("2100-01-01T00:00:00Z"))));

        rejected(400, "InvalidRequest", () -> update("customer", ARN + "one"));
        denied(() -> update("held", ARN + "one"));
        denied(() -> update("retained", ARN + "one"));
        rejected(404, "NoSuchKey", () -> update("missing", ARN + "one"));
        rejected(400, "KMS.NotFoundException", () -> update("plain", ARN + "unknown"));
        rejected(400, "InvalidRequest", () -> update("plain", ""));
        S3Client other = gateway.addUser("other", "b".repeat(64));
        denied(() ->
                other.updateObjectEncryption(b ->
                        b.bucket(bucket)
                                .key("plain")
                                .objectEncryption(e -> e.ssekms(k -> k.kmsKeyArn(ARN + "one")))));
        assertThat(head("plain").ssekmsKeyId()).isNull();
    }

    private void update(String key, String arn) {
        s3.updateObjectEncryption(b ->
                b.bucket(bucket)
                        .key(key)
                        .objectEncryption(
                                e -> e.ssekms(k -> k.kmsKeyArn(arn).bucketKeyEnabled(true))));
    }

    private void block(EncryptionType... types) {
        configure(
                ServerSideEncryptionRule.builder()
                        .blockedEncryptionTypes(t -> t.encryptionType(types))
                        .build());
    }

    private void configure(ServerSideEncryptionRule rule) {
        s3.putBucketEncryption(
                b -> b.bucket(bucket).serverSideEncryptionConfiguration(c -> c.rules(rule)));
    }

    private void customerKey(AwsRequestOverrideConfiguration.Builder request) {
        CUSTOMER_KEY.forEach(request::putHeader);
    }

    private String put(String key) {
        return s3.putObject(b -> b.bucket(bucket).key(key), RequestBody.fromString("text"))
                .versionId();
    }

    private void putWithCustomerKey(String key) {
        s3.putObject(
                b -> b.bucket(bucket).key(key).overrideConfiguration(this::customerKey),
                RequestBody.fromString("text"));
    }

    private String get(String key) {
        return s3.getObjectAsBytes(b -> b.bucket(bucket).key(key)).asUtf8String();
    }

    private HeadObjectResponse head(String key) {
        return s3.headObject(b -> b.bucket(bucket).key(key).checksumMode("ENABLED"));
    }

    private String startUpload() {
        return s3.createMultipartUpload(
                        b -> b.bucket(bucket).key("parts").overrideConfiguration(this::customerKey))
                .uploadId();
    }

    private String uploadPart(String upload) {
        return s3.uploadPart(
                        b ->
                                b.bucket(bucket)
                                        .key("parts")
                                        .uploadId(upload)
                                        .partNumber(1)
                                        .overrideConfiguration(this::customerKey),
                        RequestBody.fromString("text"))
                .eTag();
    }

    private void complete(String upload, String etag) {
        CompletedPart part = CompletedPart.builder().partNumber(1).eTag(etag).build();
        s3.completeMultipartUpload(b ->
                b.bucket(bucket)
                        .key("parts")
                        .uploadId(upload)
                        .multipartUpload(m -> m.parts(part))
                        .overrideConfiguration(this::customerKey));
    }

    private void allowAnonymousWrites() {
        String policy =
                """
                {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:PutObject",
                 "Resource": "arn:aws:s3:::%s/*"}]}
                """
                        .formatted(bucket);
        s3.putBucketPolicy(b -> b.bucket(bucket).policy(policy));
    }

    private int post() throws Exception {
        StringBuilder form = new StringBuilder();
        BiConsumer<String, String> field =
                (name, value) ->
                        form.append(
                                "--x\r\nContent-Disposition: form-data; name=\"%s\"\r\n\r\n%s\r\n"
                                        .formatted(name, value));
        CUSTOMER_KEY.forEach(field);
        field.accept("key", "posted");
        field.accept("file", "text");
        return LoopbackGateway.send(
                        HttpRequest.newBuilder(gateway.url("/" + bucket))
                                .header("Content-Type", "multipart/form-data; boundary=x")
                                .POST(BodyPublishers.ofString(form + "--x--\r\n"))
                                .build())
                .statusCode();
    }
}
