package io.cyxcloud.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * An S3 client for one bucket. Each object's content is derived from its key, so tests can verify
 * objects without keeping them.
 */
public final class TestBucketClient implements AutoCloseable {
    private final NonAbortingHttpClient http =
            new NonAbortingHttpClient(
                    TestCluster.httpClient().readTimeout(Duration.ofSeconds(60)).build());
    private final S3AsyncClient s3;
    private final String bucket;

    /** Creates a client that does not retry, so the test sees every response. */
    public TestBucketClient(TestCluster cluster, String bucket) {
        this(cluster, bucket, 1);
    }

    public TestBucketClient(TestCluster cluster, String bucket, int attemptsMax) {
        this(cluster.endpoint(), cluster.credentials(), bucket, attemptsMax);
    }

    public TestBucketClient(
            URI endpoint, AwsCredentialsProvider credentials, String bucket, int attemptsMax) {
        this.bucket = bucket;
        this.s3 =
                S3AsyncClient.builder()
                        .httpClient(http)
                        .endpointOverride(endpoint)
                        .region(Region.US_EAST_1)
                        .credentialsProvider(credentials)
                        .forcePathStyle(true)
                        .overrideConfiguration(
                                c -> c.retryStrategy(s -> s.maxAttempts(attemptsMax)))
                        .build();
    }

    public String name() {
        return bucket;
    }

    public S3AsyncClient client() {
        return s3;
    }

    public void createBucket() {
        s3.createBucket(b -> b.bucket(bucket)).join();
    }

    /** Returns random bytes seeded by the key. */
    public static byte[] content(String key, int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        new Random(key.hashCode()).nextBytes(bytes);
        return bytes;
    }

    /** Returns random bytes seeded by their count. */
    public static byte[] content(int sizeBytes) {
        return content(Integer.toString(sizeBytes), sizeBytes);
    }

    public PutObjectResponse put(String key, byte[] body) {
        return s3.putObject(b -> b.bucket(bucket).key(key), AsyncRequestBody.fromBytes(body))
                .join();
    }

    public void put(String key, int sizeBytes) {
        put(key, content(key, sizeBytes));
    }

    /** Writes an object with the given storage class. */
    public void put(String key, int sizeBytes, String storageClass) {
        s3.putObject(
                        b -> b.bucket(bucket).key(key).storageClass(storageClass),
                        AsyncRequestBody.fromBytes(content(key, sizeBytes)))
                .join();
    }

    /** Sends a PUT with {@code If-None-Match: *}. */
    public CompletableFuture<PutObjectResponse> createOnly(String key, int sizeBytes) {
        return s3.putObject(
                b -> b.bucket(bucket).key(key).ifNoneMatch("*"),
                AsyncRequestBody.fromBytes(content(key, sizeBytes)));
    }

    public void putText(String key, String text, String storageClass) {
        s3.putObject(
                        b -> b.bucket(bucket).key(key).storageClass(storageClass),
                        AsyncRequestBody.fromString(text))
                .join();
    }

    public ResponseBytes<GetObjectResponse> text(String key) {
        return s3.getObject(b -> b.bucket(bucket).key(key), AsyncResponseTransformer.toBytes())
                .join();
    }

    /** Sends a PUT with If-Match. */
    public CompletableFuture<PutObjectResponse> replace(
            String key, String etag, String text, String storageClass) {
        return s3.putObject(
                b -> b.bucket(bucket).key(key).ifMatch(etag).storageClass(storageClass),
                AsyncRequestBody.fromString(text));
    }

    public void delete(String key) {
        s3.deleteObject(b -> b.bucket(bucket).key(key)).join();
    }

    /** Starts a multipart upload, uploads one part and aborts it. */
    public void abortUpload(String key, int sizeBytes) {
        String upload = startUpload(key, sizeBytes);
        s3.abortMultipartUpload(b -> b.bucket(bucket).key(key).uploadId(upload)).join();
    }

    /** Starts a multipart upload, uploads one part and returns the upload id. */
    public String startUpload(String key, int sizeBytes) {
        String upload = s3.createMultipartUpload(b -> b.bucket(bucket).key(key)).join().uploadId();
        s3.uploadPart(
                        b -> b.bucket(bucket).key(key).uploadId(upload).partNumber(1),
                        AsyncRequestBody.fromBytes(content(key, sizeBytes)))
                .join();
        return upload;
    }

    public byte[] get(String key) {
        return s3.getObject(b -> b.bucket(bucket).key(key), AsyncResponseTransformer.toBytes())
                .join()
                .asByteArrayUnsafe();
    }

    /** Returns all keys, following pagination. */
    public List<String> keys() {
        return keys("");
    }

    /** Returns all keys with a prefix, following pagination. */
    public List<String> keys(String prefix) {
        List<String> keys = new ArrayList<>();
        s3.listObjectsV2Paginator(b -> b.bucket(bucket).prefix(prefix))
                .subscribe(page -> page.contents().stream().map(S3Object::key).forEach(keys::add))
                .join();
        return keys;
    }

    /** Runs a call that must fail and returns its S3 error. */
    public static S3Exception rejection(Runnable call) {
        try {
            call.run();
        } catch (CompletionException e) {
            if (e.getCause() instanceof S3Exception rejected) {
                return rejected;
            }
            throw e;
        }
        throw new AssertionError("the call was not rejected");
    }

    /** Asserts that a call fails with an HTTP status. */
    public static void assertRejected(int status, Runnable call) {
        assertThat(rejection(call).statusCode()).isEqualTo(status);
    }

    @Override
    public void close() {
        s3.close();
        http.close();
    }
}
