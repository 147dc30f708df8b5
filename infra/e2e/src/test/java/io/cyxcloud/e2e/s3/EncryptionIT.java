package io.cyxcloud.e2e.s3;

import static io.cyxcloud.testkit.cluster.TestBucketClient.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;

/** Tests SSE-C and SSE-KMS through the AWS SDK. */
@ExtendWith(SharedCluster.class)
class EncryptionIT {
    private static final String CIPHER = "AES256";
    private static final int PART_BYTES = 5 << 20;
    private static final Duration KEY_RELOAD_TIMEOUT = Duration.ofSeconds(30);

    private final S3AsyncClient s3;
    private final String bucket;
    private final String option;

    EncryptionIT(TestCluster cluster, TestBucketClient objects) {
        this.s3 = objects.client();
        this.bucket = objects.name();
        this.option = cluster.option();
    }

    /** An SSE-C key in the form that the SDK takes. */
    private record Key(String base64, String md5) {
        static Key of(int fill) throws Exception {
            byte[] key = new byte[32];
            Arrays.fill(key, (byte) fill);
            return new Key(
                    Base64.getEncoder().encodeToString(key),
                    Base64.getEncoder()
                            .encodeToString(MessageDigest.getInstance("MD5").digest(key)));
        }

        void of(PutObjectRequest.Builder put) {
            put.sseCustomerAlgorithm(CIPHER).sseCustomerKey(base64).sseCustomerKeyMD5(md5);
        }

        void of(GetObjectRequest.Builder get) {
            get.sseCustomerAlgorithm(CIPHER).sseCustomerKey(base64).sseCustomerKeyMD5(md5);
        }
    }

    @Test
    void customerKeysAreRequiredToRead() throws Exception {
        Key one = Key.of(1);
        Key two = Key.of(2);
        for (int size : new int[] {0, 1_000, 3_000_001}) { // Inline and sharded objects.
            String key = "client/" + size;
            byte[] content = TestBucketClient.content(key, size);
            put(key, content, one::of);
            assertThat(get(key, one::of)).isEqualTo(content);
            assertRejected(400, () -> get(key, _ -> {}));
            assertRejected(403, () -> get(key, two::of));
            copy(key, one, "copy/" + size, two);
            assertThat(get("copy/" + size, two::of)).isEqualTo(content);
            assertRejected(403, () -> get("copy/" + size, one::of));
        }
        String large = "client/3000001";
        int from = ChunkPlan.SEGMENT_BYTES - 1;
        assertThat(
                        get(
                                large,
                                g -> {
                                    one.of(g);
                                    g.range("bytes=%d-%d".formatted(from, from + 99));
                                }))
                .isEqualTo(
                        Arrays.copyOfRange(
                                TestBucketClient.content(large, 3_000_001), from, from + 100));
        parts(one, two);
    }

    private void parts(Key one, Key two) {
        byte[] content = TestBucketClient.content("parts", PART_BYTES + 7);
        String id =
                s3.createMultipartUpload(b ->
                                b.bucket(bucket)
                                        .key("parts")
                                        .sseCustomerAlgorithm(CIPHER)
                                        .sseCustomerKey(one.base64)
                                        .sseCustomerKeyMD5(one.md5))
                        .join()
                        .uploadId();
        assertRejected(400, () -> part(id, 1, new byte[1], two));
        CompletedPart first = part(id, 1, Arrays.copyOf(content, PART_BYTES), one);
        CompletedPart last =
                part(id, 2, Arrays.copyOfRange(content, PART_BYTES, content.length), one);
        s3.completeMultipartUpload(b ->
                        b.bucket(bucket)
                                .key("parts")
                                .uploadId(id)
                                .sseCustomerAlgorithm(CIPHER)
                                .sseCustomerKey(one.base64)
                                .sseCustomerKeyMD5(one.md5)
                                .multipartUpload(m -> m.parts(first, last)))
                .join();
        assertThat(get("parts", one::of)).isEqualTo(content);
        assertRejected(403, () -> get("parts", two::of));
    }

    private CompletedPart part(String id, int number, byte[] content, Key key) {
        String etag =
                s3.uploadPart(
                                b ->
                                        b.bucket(bucket)
                                                .key("parts")
                                                .uploadId(id)
                                                .partNumber(number)
                                                .sseCustomerAlgorithm(CIPHER)
                                                .sseCustomerKey(key.base64)
                                                .sseCustomerKeyMD5(key.md5),
                                AsyncRequestBody.fromBytes(content))
                        .join()
                        .eTag();
        return CompletedPart.builder().partNumber(number).eTag(etag).build();
    }

    /** Creates, rotates and disables keys while the gateway is running. */
    @Test
    void kmsKeysAreCreatedRotatedAndDisabled() {
        Consumer<PutObjectRequest.Builder> byTenant =
                b -> b.serverSideEncryption(ServerSideEncryption.AWS_KMS).ssekmsKeyId("sse-test");
        byte[] content = TestBucketClient.content("named", 100_000);
        assertRejected(400, () -> put("named", content, byTenant));
        keys("create", "sse-test");
        Awaitility.await()
                .atMost(KEY_RELOAD_TIMEOUT)
                .ignoreExceptions()
                .until(() -> {
                    put("named", content, byTenant);
                    return true;
                });
        ServerSideEncryptionRule rule =
                ServerSideEncryptionRule.builder()
                        .applyServerSideEncryptionByDefault(d ->
                                d.sseAlgorithm(ServerSideEncryption.AWS_KMS)
                                        .kmsMasterKeyID("sse-test"))
                        .build();
        s3.putBucketEncryption(
                        b -> b.bucket(bucket).serverSideEncryptionConfiguration(c -> c.rules(rule)))
                .join();
        keys("rotate", "sse-test");
        keys("rotate");
        put("default", content, _ -> {});
        HeadObjectResponse head = s3.headObject(b -> b.bucket(bucket).key("default")).join();
        assertThat(head.serverSideEncryption()).isEqualTo(ServerSideEncryption.AWS_KMS);
        assertThat(head.ssekmsKeyId()).isEqualTo("sse-test");
        assertThat(get("named", _ -> {})).isEqualTo(content);
        assertThat(get("default", _ -> {})).isEqualTo(content);

        keys("update", "sse-test", "--status=disabled");
        Awaitility.await()
                .atMost(KEY_RELOAD_TIMEOUT)
                .untilAsserted(() -> assertRejected(400, () -> get("named", _ -> {})));
        keys("update", "sse-test", "--status=enabled");
    }

    private void keys(String verb, String... names) {
        String[] arguments = {"keys", verb, option};
        String[] all = Arrays.copyOf(arguments, arguments.length + names.length);
        System.arraycopy(names, 0, all, arguments.length, names.length);
        Commands.output(all);
    }

    private void put(String key, byte[] content, Consumer<PutObjectRequest.Builder> encryption) {
        s3.putObject(
                        b -> {
                            b.bucket(bucket).key(key);
                            encryption.accept(b);
                        },
                        AsyncRequestBody.fromBytes(content))
                .join();
    }

    private byte[] get(String key, Consumer<GetObjectRequest.Builder> encryption) {
        return s3.getObject(
                        b -> {
                            b.bucket(bucket).key(key);
                            encryption.accept(b);
                        },
                        AsyncResponseTransformer.toBytes())
                .join()
                .asByteArrayUnsafe();
    }

    private void copy(String from, Key source, String to, Key target) {
        s3.copyObject(b ->
                        b.sourceBucket(bucket)
                                .sourceKey(from)
                                .copySourceSSECustomerAlgorithm(CIPHER)
                                .copySourceSSECustomerKey(source.base64)
                                .copySourceSSECustomerKeyMD5(source.md5)
                                .destinationBucket(bucket)
                                .destinationKey(to)
                                .sseCustomerAlgorithm(CIPHER)
                                .sseCustomerKey(target.base64)
                                .sseCustomerKeyMD5(target.md5))
                .join();
    }
}
