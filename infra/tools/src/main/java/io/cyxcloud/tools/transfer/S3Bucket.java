package io.cyxcloud.tools.transfer;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.S3AsyncClientBuilder;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Reads and writes entire objects in one bucket with the AWS SDK, one request per object. A request
 * that still fails after five attempts throws an {@link IOException}. Blocking and thread-safe.
 */
public final class S3Bucket implements AutoCloseable {
    private static final int ATTEMPTS_MAX = 5;
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(2);
    private static final BackoffStrategy BACKOFF =
            BackoffStrategy.exponentialDelayWithoutJitter(
                    Duration.ofMillis(200), Duration.ofSeconds(2));
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;

    private final S3Endpoint s3;
    private final URI endpoint;
    private final String name;

    public S3Bucket(URI endpoint, String region, AwsCredentialsProvider credentials, String name) {
        this.s3 = new S3Endpoint(endpoint, region, credentials, S3Bucket::configure);
        this.endpoint = endpoint;
        this.name = name;
    }

    /** Multipart transfers and trailing checksums stay off, because not every endpoint has them. */
    private static void configure(S3AsyncClientBuilder client) {
        // S3 returns 409 while another write of the same key is in progress.
        RetryStrategy retries =
                AwsRetryStrategy.standardRetryStrategy().toBuilder()
                        .maxAttempts(ATTEMPTS_MAX)
                        .backoffStrategy(BACKOFF)
                        .throttlingBackoffStrategy(BACKOFF)
                        .circuitBreakerEnabled(false)
                        .retryOnException(failure -> hasStatus(failure, CONFLICT))
                        .build();
        client.requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .overrideConfiguration(
                        all -> all.retryStrategy(retries).apiCallAttemptTimeout(ATTEMPT_TIMEOUT));
    }

    /** Creates the bucket. */
    public void create() throws IOException, InterruptedException {
        var _ = await(s3.client().createBucket(request -> request.bucket(name)), "CreateBucket");
    }

    /** Returns an object's bytes, or empty if the object or the bucket does not exist. */
    public Optional<byte[]> get(String key) throws IOException, InterruptedException {
        var response =
                s3.client()
                        .getObject(
                                request -> request.bucket(name).key(key),
                                AsyncResponseTransformer.toBytes());
        try {
            return Optional.of(await(response, key).asByteArrayUnsafe());
        } catch (IOException e) {
            if (hasStatus(e.getCause(), NOT_FOUND)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns the keys that start with a prefix, in ascending order. */
    public List<String> list(String prefix) throws IOException, InterruptedException {
        List<String> keys = new ArrayList<>();
        var pages =
                s3.client().listObjectsV2Paginator(request -> request.bucket(name).prefix(prefix));
        var _ = await(pages.contents().subscribe(object -> keys.add(object.key())), prefix);
        return keys;
    }

    /** Deletes an object, if it exists. */
    public void delete(String key) throws IOException, InterruptedException {
        var _ = await(s3.client().deleteObject(request -> request.bucket(name).key(key)), key);
    }

    /** Writes or replaces an object. */
    public void put(String key, byte[] content) throws IOException, InterruptedException {
        put(PutObjectRequest.builder(), key, content);
    }

    /** Writes an object and returns true, or returns false if the key already exists. */
    public boolean putIfAbsent(String key, byte[] content)
            throws IOException, InterruptedException {
        try {
            put(PutObjectRequest.builder().ifNoneMatch("*"), key, content);
            return true;
        } catch (IOException e) {
            if (hasStatus(e.getCause(), PRECONDITION_FAILED)) {
                return false;
            }
            throw e;
        }
    }

    private void put(PutObjectRequest.Builder request, String key, byte[] content)
            throws IOException, InterruptedException {
        request.bucket(name).key(key).contentMD5(Md5Utils.md5AsBase64(content));
        var _ =
                await(
                        s3.client()
                                .putObject(
                                        request.build(), AsyncRequestBody.fromBytesUnsafe(content)),
                        key);
    }

    private <T> T await(CompletableFuture<T> response, String subject)
            throws IOException, InterruptedException {
        try {
            return response.get();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(
                    "%s: request to %s failed: %s".formatted(subject, this, S3Endpoint.text(cause)),
                    cause);
        } catch (InterruptedException e) {
            response.cancel(true);
            throw e;
        }
    }

    private static boolean hasStatus(@Nullable Throwable failure, int status) {
        return failure instanceof S3Exception error && error.statusCode() == status;
    }

    @Override
    public void close() {
        s3.close();
    }

    @Override
    public String toString() {
        return "bucket " + name + " at " + endpoint;
    }
}
