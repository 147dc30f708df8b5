package io.cyxcloud.tools.transfer;

import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.TransferItem;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.SdkEventLoopGroup;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3AsyncClientBuilder;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListBucketsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.Tag;

/** A path-style client for an S3 endpoint. Blocking and thread-safe. */
public final class S3Endpoint implements AutoCloseable {
    /** The most keys that S3 deletes in one request. */
    public static final int DELETE_BATCH_MAX = 1_000;

    private static final int BUCKETS_PER_PAGE = 10_000;
    private static final int CONNECTIONS_MAX = 128;
    private static final int CLOSE_MS_MAX = 5_000;

    /** The quiet period that lets closed connections finish their remaining events. */
    private static final int QUIET_MS = 50;

    static final long PART_BYTES = 16L << 20;

    /** Larger objects are transferred in parts. */
    static final long SINGLE_BYTES_MAX = 2 * PART_BYTES;

    /** A busy endpoint can take longer than the SDK's default to acknowledge an upload. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

    /** Large multipart copies queue for pooled connections. */
    private static final Duration CONNECTION_WAIT_MAX = Duration.ofMinutes(5);

    /** The timeout of a request that transfers no object data, including the SDK's retries. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    /**
     * A dedicated event loop group, because the SDK's default adds two seconds to every command's
     * shutdown. It has one thread: with several, the connection pool of SDK 2.59.7 can lose a
     * request, which then waits until it times out.
     */
    @SuppressWarnings("deprecation") // The SDK does not support the newer event loop types.
    private final EventLoopGroup threads =
            new NioEventLoopGroup(1, new DefaultThreadFactory("s3-client", true));

    private final S3AsyncClient client;
    private final Duration requestTimeout;
    private final Runnable onClose;

    public S3Endpoint(URI endpoint, String region, AwsCredentialsProvider credentials) {
        this(new S3Connection(endpoint, region, credentials, null));
    }

    public S3Endpoint(S3Connection connection) {
        this(connection, REQUEST_TIMEOUT, () -> {}, S3Endpoint::useMultipart);
    }

    /**
     * Creates a client for an endpoint that is served only for it.
     *
     * @param onClose runs after the client has closed
     */
    public S3Endpoint(
            URI endpoint, String region, AwsCredentialsProvider credentials, Runnable onClose) {
        this(endpoint, region, credentials, REQUEST_TIMEOUT, onClose);
    }

    S3Endpoint(
            URI endpoint,
            String region,
            AwsCredentialsProvider credentials,
            Duration requestTimeout,
            Runnable onClose) {
        this(
                new S3Connection(endpoint, region, credentials, null),
                requestTimeout,
                onClose,
                S3Endpoint::useMultipart);
    }

    /** Creates a client with the given options in place of automatic multipart transfers. */
    S3Endpoint(
            URI endpoint,
            String region,
            AwsCredentialsProvider credentials,
            Consumer<S3AsyncClientBuilder> options) {
        this(
                new S3Connection(endpoint, region, credentials, null),
                REQUEST_TIMEOUT,
                () -> {},
                options);
    }

    private S3Endpoint(
            S3Connection connection,
            Duration requestTimeout,
            Runnable onClose,
            Consumer<S3AsyncClientBuilder> options) {
        this.requestTimeout = requestTimeout;
        this.onClose = onClose;
        URI endpoint = connection.endpoint();
        TrustManagerFactory trust = connection.trust();
        this.client =
                S3AsyncClient.builder()
                        .httpClientBuilder(
                                NettyNioAsyncHttpClient.builder()
                                        .sslProvider(tlsProvider(endpoint))
                                        .tlsTrustManagersProvider(
                                                trust == null ? null : trust::getTrustManagers)
                                        .eventLoopGroup(SdkEventLoopGroup.create(threads))
                                        .maxConcurrency(CONNECTIONS_MAX)
                                        .readTimeout(SILENCE_MAX)
                                        .writeTimeout(SILENCE_MAX)
                                        .connectionAcquisitionTimeout(CONNECTION_WAIT_MAX))
                        .endpointOverride(endpoint)
                        .region(Region.of(connection.region()))
                        .credentialsProvider(connection.credentials())
                        .forcePathStyle(true)
                        .applyMutation(options)
                        .build();
    }

    /** The SDK's default loads the native TLS library, even for an endpoint without TLS. */
    private static SslProvider tlsProvider(URI endpoint) {
        return "http".equals(endpoint.getScheme())
                ? SslProvider.JDK
                : SslContext.defaultClientProvider();
    }

    private static void useMultipart(S3AsyncClientBuilder client) {
        client.multipartEnabled(true)
                .multipartConfiguration(parts ->
                        parts.thresholdInBytes(SINGLE_BYTES_MAX)
                                .minimumPartSizeInBytes(PART_BYTES));
    }

    /** Returns a provider of one fixed key pair. */
    public static AwsCredentialsProvider keyPair(String accessKey, String secret) {
        return StaticCredentialsProvider.create(AwsBasicCredentials.create(accessKey, secret));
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
                    awaitWithTimeout(
                            client.listBuckets(list ->
                                    list.maxBuckets(BUCKETS_PER_PAGE).continuationToken(token)));
            page.buckets().forEach(sink);
            next = page.continuationToken();
        } while (next != null && !next.isEmpty());
    }

    /**
     * Creates a bucket.
     *
     * @throws OperatorException if the name is taken or invalid
     */
    public void createBucket(String name) {
        var _ = awaitWithTimeout(client.createBucket(request -> request.bucket(name)));
    }

    /** Enables versioning on a bucket. */
    public void enableVersioning(String bucket) {
        var _ =
                awaitWithTimeout(
                        client.putBucketVersioning(request ->
                                request.bucket(bucket)
                                        .versioningConfiguration(
                                                v -> v.status(BucketVersioningStatus.ENABLED))));
    }

    /**
     * Lists all objects with a prefix, in key order.
     *
     * @param sink receives each object with its full key
     */
    public void list(Remote prefix, Consumer<TransferItem> sink) {
        pages(prefix, null, page -> page.contents().forEach(object -> sink.accept(item(object))));
    }

    /** Lists one level below a prefix. Deeper keys are reported as common prefixes. */
    public void listDirectory(
            Remote prefix, Consumer<String> directories, Consumer<TransferItem> sink) {
        pages(
                prefix,
                "/",
                page -> {
                    page.commonPrefixes()
                            .forEach(directory -> directories.accept(directory.prefix()));
                    page.contents().forEach(object -> sink.accept(item(object)));
                });
    }

    private static TransferItem item(S3Object object) {
        return new TransferItem(object.key(), object.size(), object.lastModified().toEpochMilli());
    }

    private void pages(
            Remote prefix, @Nullable String delimiter, Consumer<ListObjectsV2Response> sink) {
        String next = null;
        do {
            String token = next;
            ListObjectsV2Response page =
                    awaitWithTimeout(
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
     * Returns an object's size and modification time.
     *
     * @throws OperatorException if the object does not exist
     */
    public TransferItem find(Remote object) {
        HeadObjectResponse head = head(object, null);
        return new TransferItem(
                object.key(), head.contentLength(), head.lastModified().toEpochMilli());
    }

    /** Returns the metadata of an object, or of one of its versions. */
    public HeadObjectResponse head(Remote object, @Nullable String versionId) {
        if (object.key().isEmpty()) {
            throw new OperatorException(object + " is a bucket: expected s3://BUCKET/KEY");
        }
        return awaitWithTimeout(
                client.headObject(request ->
                        request.bucket(object.bucket()).key(object.key()).versionId(versionId)));
    }

    /**
     * Returns the tags of an object, or of one of its versions. An endpoint that does not implement
     * tagging has none.
     */
    public List<Tag> tags(Remote object, @Nullable String versionId) {
        try {
            return awaitWithTimeout(
                            client.getObjectTagging(request ->
                                    request.bucket(object.bucket())
                                            .key(object.key())
                                            .versionId(versionId)))
                    .tagSet();
        } catch (OperatorException e) {
            if (status(e) == HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
                return List.of();
            }
            throw e;
        }
    }

    /** Returns the HTTP status of a failed request, or 0 if there was no response. */
    public static int status(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof S3Exception error) {
                return error.statusCode();
            }
        }
        return 0;
    }

    /**
     * Opens the content of an object. The caller must close it.
     *
     * @param range the value of a Range header, or null for all bytes
     */
    public InputStream read(Remote object, @Nullable String versionId, @Nullable String range) {
        if (head(object, versionId).contentLength() == 0 && range == null) {
            return InputStream.nullInputStream();
        }
        // With a range, the SDK sends one request instead of buffering parts.
        return await(
                client.getObject(
                        request ->
                                request.bucket(object.bucket())
                                        .key(object.key())
                                        .versionId(versionId)
                                        .range(range == null ? "bytes=0-" : range),
                        AsyncResponseTransformer.toBlockingInputStream()));
    }

    /** Deletes up to {@link #DELETE_BATCH_MAX} objects. Missing objects count as deleted. */
    public void delete(String bucket, List<String> keys) {
        deleteVersions(
                bucket,
                keys.stream().map(key -> ObjectIdentifier.builder().key(key).build()).toList());
    }

    void deleteVersions(String bucket, List<ObjectIdentifier> all) {
        var errors =
                awaitWithTimeout(
                                client.deleteObjects(request ->
                                        request.bucket(bucket).delete(d -> d.objects(all))))
                        .errors();
        if (!errors.isEmpty()) {
            throw new OperatorException(
                    "%d of %d objects could not be deleted: %s: %s"
                            .formatted(
                                    errors.size(),
                                    all.size(),
                                    errors.getFirst().key(),
                                    errors.getFirst().message()));
        }
    }

    /** Waits with a timeout, because the SDK retries an unresponsive endpoint for minutes. */
    <T> T awaitWithTimeout(CompletableFuture<T> future) {
        return await(future.orTimeout(requestTimeout.toMillis(), TimeUnit.MILLISECONDS));
    }

    /**
     * Waits for a response.
     *
     * @throws OperatorException if the request failed
     */
    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw new OperatorException(text(e.getCause() == null ? e : e.getCause()), e);
        }
    }

    static String text(Throwable failure) {
        return switch (failure) {
            case NoSuchKeyException _ -> "there is no such object";
            case S3Exception error -> text(error);
            case TimeoutException _ ->
                    "the endpoint did not respond; check that it is still running";
            default ->
                    failure.getCause() instanceof SSLHandshakeException handshake
                            ? "the TLS handshake failed (%s). For a private authority, set --ca-bundle or AWS_CA_BUNDLE"
                                    .formatted(handshake.getMessage())
                            : String.valueOf(failure.getMessage());
        };
    }

    private static String text(S3Exception error) {
        AwsErrorDetails details = error.awsErrorDetails();
        return details == null
                        || details.errorCode() == null // A response to HEAD has no error body.
                ? "the endpoint returned HTTP " + error.statusCode()
                : details.errorCode() + ": " + details.errorMessage();
    }

    @Override
    public void close() {
        client.close();
        threads.shutdownGracefully(QUIET_MS, CLOSE_MS_MAX, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_MS_MAX);
        onClose.run();
    }
}
