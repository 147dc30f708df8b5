package io.cyxcloud.infra.transfer;

import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.transfer.Place.Remote;
import io.cyxcloud.infra.transfer.core.Item;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.SdkEventLoopGroup;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListBucketsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** An S3 endpoint, path style. Blocking, thread-safe. */
public final class S3Endpoint implements AutoCloseable {
    /** The most that S3 deletes in one request. */
    public static final int DELETED_AT_ONCE = 1_000;

    private static final int BUCKETS_PER_PAGE = 10_000;
    private static final int CONNECTIONS_MAX = 128;
    private static final int CLOSE_MS_MAX = 5_000;

    /** What a closed connection still has to say is said by then. */
    private static final int QUIET_MS = 50;

    private static final long PART_BYTES = 16L << 20;

    /** Copies of large objects want more connections at once than there are. */
    private static final Duration CONNECTION_WAIT_MAX = Duration.ofMinutes(5);

    /** Of a request that moves no data, with all that the SDK tries again. */
    private static final Duration ANSWER_WAIT_MAX = Duration.ofMinutes(1);

    /** The SDK's own take two seconds to stop, at the end of each command. */
    @SuppressWarnings("deprecation") // it knows no newer kind
    private final EventLoopGroup threads =
            new NioEventLoopGroup(2, new DefaultThreadFactory("s3-client", true));

    private final S3AsyncClient client;
    private final Duration answerWaitMax;
    private final Runnable closed;

    public S3Endpoint(URI endpoint, String region, AwsCredentialsProvider credentials) {
        this(endpoint, region, credentials, () -> {});
    }

    /**
     * One that somebody serves for this alone.
     *
     * @param closed told when nothing more is asked of it
     */
    public S3Endpoint(
            URI endpoint, String region, AwsCredentialsProvider credentials, Runnable closed) {
        this(endpoint, region, credentials, ANSWER_WAIT_MAX, closed);
    }

    S3Endpoint(
            URI endpoint,
            String region,
            AwsCredentialsProvider credentials,
            Duration answerWaitMax,
            Runnable closed) {
        this.answerWaitMax = answerWaitMax;
        this.closed = closed;
        this.client =
                S3AsyncClient.builder()
                        .httpClientBuilder(
                                NettyNioAsyncHttpClient.builder()
                                        .eventLoopGroup(SdkEventLoopGroup.create(threads))
                                        .maxConcurrency(CONNECTIONS_MAX)
                                        .connectionAcquisitionTimeout(CONNECTION_WAIT_MAX))
                        .endpointOverride(endpoint)
                        .region(Region.of(region))
                        .credentialsProvider(credentials)
                        .forcePathStyle(true)
                        .multipartEnabled(true)
                        .multipartConfiguration(parts ->
                                parts.thresholdInBytes(2 * PART_BYTES)
                                        .minimumPartSizeInBytes(PART_BYTES))
                        .build();
    }

    S3AsyncClient client() {
        return client;
    }

    /** Passes every bucket of the caller to the sink, one page at a time. */
    public void buckets(Consumer<Bucket> sink) {
        String next = null;
        do {
            String token = next;
            ListBucketsResponse page =
                    answerSoon(
                            client.listBuckets(list ->
                                    list.maxBuckets(BUCKETS_PER_PAGE).continuationToken(token)));
            page.buckets().forEach(sink);
            next = page.continuationToken();
        } while (next != null && !next.isEmpty());
    }

    /**
     * Creates a bucket.
     *
     * @throws OperatorException when its name is taken or none
     */
    public void createBucket(String name) {
        var _ = answerSoon(client.createBucket(ask -> ask.bucket(name)));
    }

    /** Has a bucket keep what is overwritten. */
    public void keepVersions(String bucket) {
        var _ =
                answerSoon(
                        client.putBucketVersioning(ask ->
                                ask.bucket(bucket)
                                        .versioningConfiguration(
                                                v -> v.status(BucketVersioningStatus.ENABLED))));
    }

    /**
     * Everything whose key begins so, in order of keys.
     *
     * @param sink takes each with its whole key
     */
    public void list(Remote prefix, Consumer<Item> sink) {
        pages(prefix, null, page -> page.contents().forEach(object -> sink.accept(item(object))));
    }

    /** The same, up to the next slash: what lies deeper is named by its folder. */
    public void listFolder(Remote prefix, Consumer<String> folders, Consumer<Item> sink) {
        pages(
                prefix,
                "/",
                page -> {
                    page.commonPrefixes().forEach(folder -> folders.accept(folder.prefix()));
                    page.contents().forEach(object -> sink.accept(item(object)));
                });
    }

    private static Item item(S3Object object) {
        return new Item(object.key(), object.size(), object.lastModified().toEpochMilli());
    }

    private void pages(
            Remote prefix, @Nullable String delimiter, Consumer<ListObjectsV2Response> sink) {
        String next = null;
        do {
            String token = next;
            ListObjectsV2Response page =
                    answerSoon(
                            client.listObjectsV2(list ->
                                    list.bucket(prefix.bucket())
                                            .prefix(prefix.key())
                                            .delimiter(delimiter)
                                            .continuationToken(token)));
            sink.accept(page);
            next = page.nextContinuationToken();
        } while (next != null);
    }

    /**
     * An object's size and time.
     *
     * @throws OperatorException when there is none
     */
    public Item find(Remote object) {
        HeadObjectResponse head =
                answerSoon(client.headObject(ask -> ask.bucket(object.bucket()).key(object.key())));
        return new Item(object.key(), head.contentLength(), head.lastModified().toEpochMilli());
    }

    /** Deletes objects, {@link #DELETED_AT_ONCE} at most; what is not there counts as deleted. */
    public void delete(String bucket, List<String> keys) {
        List<ObjectIdentifier> all =
                keys.stream().map(key -> ObjectIdentifier.builder().key(key).build()).toList();
        var errors =
                answerSoon(
                                client.deleteObjects(
                                        ask -> ask.bucket(bucket).delete(d -> d.objects(all))))
                        .errors();
        if (!errors.isEmpty()) {
            throw new OperatorException(
                    "%d of %d objects are not deleted: %s: %s"
                            .formatted(
                                    errors.size(),
                                    keys.size(),
                                    errors.getFirst().key(),
                                    errors.getFirst().message()));
        }
    }

    /** The SDK waits for minutes for one that is gone, and tries again. */
    private <T> T answerSoon(CompletableFuture<T> answer) {
        return answer(answer.orTimeout(answerWaitMax.toMillis(), TimeUnit.MILLISECONDS));
    }

    /**
     * Waits for an answer.
     *
     * @throws OperatorException when it is an error
     */
    static <T> T answer(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw new OperatorException(text(e.getCause() == null ? e : e.getCause()), e);
        }
    }

    private static String text(Throwable failure) {
        return switch (failure) {
            case NoSuchKeyException _ -> "there is no such object";
            case S3Exception refused -> text(refused);
            case TimeoutException _ -> "the endpoint does not answer: is it still running?";
            default -> String.valueOf(failure.getMessage());
        };
    }

    private static String text(S3Exception refused) {
        AwsErrorDetails details = refused.awsErrorDetails();
        return details == null || details.errorCode() == null // as in the answer to a HEAD
                ? "the endpoint answered " + refused.statusCode()
                : details.errorCode() + ": " + details.errorMessage();
    }

    @Override
    public void close() {
        client.close();
        threads.shutdownGracefully(QUIET_MS, CLOSE_MS_MAX, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_MS_MAX);
        closed.run();
    }
}
