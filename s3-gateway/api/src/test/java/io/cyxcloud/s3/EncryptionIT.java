package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyFile;
import java.io.IOException;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CopyObjectResponse;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectAttributes;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;

/**
 * Tests encryption request and response headers, using inline objects, which are really encrypted.
 */
class EncryptionIT {
    private static final String BUCKET = "sealed";
    private static final String KEY = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private static final String KEY_MD5 = "tP/LI3N87DFaSk0aoqYgzg==";
    private static final String OTHER = "6b+WOZ1T3cqZMxgThRcXAQBrS5mXKdDUphvpxptl9/4=";
    private static final String OTHER_MD5 = "arxBvwY2V4SiOne6yppVPQ==";
    private static final String CONTEXT = "eyJhIjoiYiJ9";

    @TempDir private static Path directory;
    private static LoopbackGateway gateway;
    private static S3Client s3;

    @BeforeAll
    static void start() throws IOException {
        Path kek = directory.resolve("kek");
        FileKeyProvider.open(kek);
        KeyFile.change(kek, null, keys -> keys.create("one", 0).create("off", 0));
        KeyFile.change(kek, null, keys -> keys.enable("off", false));
        gateway = new LoopbackGateway(directory);
        s3 = gateway.client();
        s3.createBucket(b -> b.bucket(BUCKET));
    }

    @AfterAll
    static void stop() {

        gateway.close();
    }

    private static void rejected(int status, String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> {
                            assertThat(e.statusCode()).isEqualTo(status);
                            assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code);
                        })
                .hasMessageNotContaining(KEY);
    }

    private static PutObjectResponse putWithCustomerKey(String key) {
        return s3.putObject(
                b ->
                        b.bucket(BUCKET)
                                .key(key)
                                .sseCustomerAlgorithm("AES256")
                                .sseCustomerKey(KEY)
                                .sseCustomerKeyMD5(KEY_MD5),
                RequestBody.fromString("secret"));
    }

    private static GetObjectResponse get(String key, String customerKey, String md5) {
        return s3.getObject(b ->
                        b.bucket(BUCKET)
                                .key(key)
                                .sseCustomerAlgorithm("AES256")
                                .sseCustomerKey(customerKey)
                                .sseCustomerKeyMD5(md5))
                .response();
    }

    @Test
    void customerKeyIsRequiredOnEachRequestAndEchoedAsMd5() {
        PutObjectResponse put = putWithCustomerKey("c");
        assertThat(put.sseCustomerAlgorithm()).isEqualTo("AES256");
        assertThat(put.sseCustomerKeyMD5()).isEqualTo(KEY_MD5);
        assertThat(put.serverSideEncryption()).isNull();
        assertThat(get("c", KEY, KEY_MD5).sseCustomerKeyMD5()).isEqualTo(KEY_MD5);
        rejected(403, "AccessDenied", () -> get("c", OTHER, OTHER_MD5));
        rejected(400, "InvalidRequest", () -> s3.getObject(b -> b.bucket(BUCKET).key("c")));
        rejected(
                400,
                "InvalidRequest",
                () ->
                        s3.getObjectAttributes(b ->
                                b.bucket(BUCKET)
                                        .key("c")
                                        .objectAttributes(ObjectAttributes.E_TAG)));
        rejected(
                400,
                "InvalidRequest",
                () ->
                        s3.copyObject(b ->
                                b.sourceBucket(BUCKET)
                                        .sourceKey("c")
                                        .destinationBucket(BUCKET)
                                        .destinationKey("d")));
    }

    @Test
    void copyUsesRequestedEncryptionNotTheSources() {
        putWithCustomerKey("from");
        CopyObjectResponse copied =
                s3.copyObject(b ->
                        b.sourceBucket(BUCKET)
                                .sourceKey("from")
                                .copySourceSSECustomerAlgorithm("AES256")
                                .copySourceSSECustomerKey(KEY)
                                .copySourceSSECustomerKeyMD5(KEY_MD5)
                                .destinationBucket(BUCKET)
                                .destinationKey("from")
                                .serverSideEncryption(ServerSideEncryption.AWS_KMS)
                                .ssekmsKeyId("one"));
        assertThat(copied.ssekmsKeyId()).isEqualTo("one");
        assertThat(s3.getObjectAsBytes(b -> b.bucket(BUCKET).key("from")).asUtf8String())
                .isEqualTo("secret");
        rejected(400, "InvalidRequest", () -> get("from", KEY, KEY_MD5));
    }

    @Test
    void kmsKeyIsReportedAndMustExist() {
        PutObjectResponse put =
                s3.putObject(
                        b ->
                                b.bucket(BUCKET)
                                        .key("k")
                                        .serverSideEncryption(ServerSideEncryption.AWS_KMS)
                                        .ssekmsKeyId("one")
                                        .ssekmsEncryptionContext(CONTEXT)
                                        .bucketKeyEnabled(true),
                        RequestBody.fromString("secret"));
        assertThat(put.serverSideEncryption()).isEqualTo(ServerSideEncryption.AWS_KMS);
        assertThat(put.ssekmsKeyId()).isEqualTo("one");
        assertThat(put.ssekmsEncryptionContext()).isEqualTo(CONTEXT);
        GetObjectResponse got = s3.getObject(b -> b.bucket(BUCKET).key("k")).response();
        assertThat(got.ssekmsKeyId()).isEqualTo("one");
        assertThat(got.bucketKeyEnabled()).isTrue();
        rejected(400, "KMS.NotFoundException", () -> putWithKmsKey("none"));
        // the default key name is aws/s3
        rejected(400, "KMS.NotFoundException", () -> putWithKmsKey(null));
        rejected(400, "KMS.DisabledException", () -> putWithKmsKey("off"));
    }

    private static void putWithKmsKey(@Nullable String name) {
        s3.putObject(
                b ->
                        b.bucket(BUCKET)
                                .key("x")
                                .serverSideEncryption(ServerSideEncryption.AWS_KMS)
                                .ssekmsKeyId(name),
                RequestBody.fromString("x"));
    }

    @Test
    void bucketDefaultAppliesWithoutEncryptionHeaders() {
        s3.createBucket(b -> b.bucket("defaults"));
        assertThat(
                        s3.getBucketEncryption(b -> b.bucket("defaults"))
                                .serverSideEncryptionConfiguration()
                                .rules()
                                .getFirst()
                                .applyServerSideEncryptionByDefault()
                                .sseAlgorithm())
                .isEqualTo(ServerSideEncryption.AES256);
        s3.putObject(b -> b.bucket("defaults").key("before"), RequestBody.fromString("x"));
        ServerSideEncryptionRule rule =
                ServerSideEncryptionRule.builder()
                        .bucketKeyEnabled(true)
                        .applyServerSideEncryptionByDefault(d ->
                                d.sseAlgorithm(ServerSideEncryption.AWS_KMS).kmsMasterKeyID("one"))
                        .build();
        s3.putBucketEncryption(
                b -> b.bucket("defaults").serverSideEncryptionConfiguration(c -> c.rules(rule)));
        assertThat(
                        s3.getBucketEncryption(b -> b.bucket("defaults"))
                                .serverSideEncryptionConfiguration()
                                .rules()
                                .getFirst()
                                .applyServerSideEncryptionByDefault()
                                .kmsMasterKeyID())
                .isEqualTo("one");
        PutObjectResponse put =
                s3.putObject(b -> b.bucket("defaults").key("k"), RequestBody.fromString("x"));
        assertThat(put.ssekmsKeyId()).isEqualTo("one");
        assertThat(put.bucketKeyEnabled()).isTrue();
        CreateMultipartUploadResponse upload =
                s3.createMultipartUpload(b -> b.bucket("defaults").key("parts"));
        assertThat(upload.ssekmsKeyId()).isEqualTo("one");
        PutObjectResponse own =
                s3.putObject(
                        b ->
                                b.bucket("defaults")
                                        .key("own")
                                        .serverSideEncryption(ServerSideEncryption.AES256),
                        RequestBody.fromString("x"));
        assertThat(own.serverSideEncryption()).isEqualTo(ServerSideEncryption.AES256);
    }
}
