package io.cyxcloud.placement.client.routing;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindAlerts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindAnnotations;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBucket;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBucketOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunkCounts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunks;
import io.cyxcloud.placement.api.query.MetadataQuery.FindCloneSpace;
import io.cyxcloud.placement.api.query.MetadataQuery.FindClones;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletedBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletedVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletionTimes;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDigest;
import io.cyxcloud.placement.api.query.MetadataQuery.FindEntities;
import io.cyxcloud.placement.api.query.MetadataQuery.FindHeldShards;
import io.cyxcloud.placement.api.query.MetadataQuery.FindHistory;
import io.cyxcloud.placement.api.query.MetadataQuery.FindIdentityOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindJobs;
import io.cyxcloud.placement.api.query.MetadataQuery.FindKeyUses;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLastChange;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLastPurge;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLayout;
import io.cyxcloud.placement.api.query.MetadataQuery.FindMovingRows;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObject;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectAsOf;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectCounts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectOutcomes;
import io.cyxcloud.placement.api.query.MetadataQuery.FindOwners;
import io.cyxcloud.placement.api.query.MetadataQuery.FindParts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPurges;
import io.cyxcloud.placement.api.query.MetadataQuery.FindRemnants;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSetting;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSharedPurges;
import io.cyxcloud.placement.api.query.MetadataQuery.FindStoredSize;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUsers;
import io.cyxcloud.placement.api.query.MetadataQuery.ListClaims;
import io.cyxcloud.placement.api.query.MetadataQuery.ListDeleted;
import io.cyxcloud.placement.api.query.MetadataQuery.ListObjects;
import io.cyxcloud.placement.api.query.MetadataQuery.ListObjectsAsOf;
import io.cyxcloud.placement.api.query.MetadataQuery.ListPurges;
import io.cyxcloud.placement.api.query.MetadataQuery.ListStoredVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.ListUploads;
import io.cyxcloud.placement.api.query.MetadataQuery.ListVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.ReencodingQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.RelocationQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.protocol.QueryPeer;
import io.cyxcloud.placement.protocol.QueryProtocol;
import io.cyxcloud.placement.protocol.QueryTls;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.ClientSSLOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends queries to placement instances over HTTP/2 with mutual TLS. Thread-safe. */
final class InstanceClient implements AutoCloseable {
    private static final int CONNECTIONS_PER_INSTANCE = 2;
    private static final int QUERIES_WAITING_MAX = 4_096;
    private static final String STABLE_DOMAIN = ".cyxcloud.internal";
    private static final int CONNECT_MS = 2_000;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(InstanceClient.class);

    /**
     * Shared, because a server has several clients and most are idle. It is never closed, so it has
     * daemon threads and no cache directory.
     */
    private static final Vertx VERTX =
            Vertx.vertx(
                    new VertxOptions()
                            .setEventLoopPoolSize(2)
                            .setPreferNativeTransport(true)
                            .setUseDaemonThread(true)
                            .setFileSystemOptions(
                                    new FileSystemOptions()
                                            .setClassPathResolvingEnabled(false)
                                            .setFileCachingEnabled(false)));

    private final QueryTls tls;
    private final HttpClientAgent client;
    private final long tlsTimer;
    private final Map<QueryEndpoint, MultiplexedQueryStream> streams = new ConcurrentHashMap<>();

    private final Duration silenceMax;

    InstanceClient(TlsFiles tls) {
        this(tls, MultiplexedQueryStream.SILENCE_MAX);
    }

    /** Creates a client with a custom timeout for silent instances. */
    InstanceClient(TlsFiles tls, Duration silenceMax) {
        this.silenceMax = silenceMax;
        this.tls = new QueryTls(VERTX, tls);
        this.client =
                VERTX.createHttpClient(
                        options(this.tls.client()),
                        new PoolOptions()
                                .setHttp2MaxSize(CONNECTIONS_PER_INSTANCE)
                                .setMaxWaitQueueSize(QUERIES_WAITING_MAX));
        this.tlsTimer = this.tls.watchFiles(() -> client.updateSSLOptions(this.tls.client(), true));
    }

    /**
     * Sends a query to one instance. Queries with small responses share one stream. Large ones get
     * their own request, so that a listing page does not delay other responses.
     *
     * @param staleOk whether a stale response is acceptable
     * @param withinMs the timeout, which is also sent to the instance; more than 0
     * @return a future that never fails; errors are returned as an {@link UnavailableResponse}
     */
    CompletableFuture<MetadataResponse> sendQuery(
            QueryEndpoint to, MetadataQuery query, boolean staleOk, long withinMs) {
        return switch (query) {
            case ListObjects _,
                    ListObjectsAsOf _,
                    ListVersions _,
                    ListUploads _,
                    FindParts _,
                    FindAnnotations _,
                    FindClones _,
                    FindCloneSpace _,
                    ListClaims _,
                    ListPurges _,
                    ListDeleted _,
                    FindDeletedVersion _,
                    FindDeletionTimes _,
                    FindDeletedBuckets _,
                    FindUnreplicated _,
                    FindKeyUses _,
                    ListStoredVersions _,
                    FindBuckets _,
                    FindJobs _,
                    FindUsers _,
                    FindEntities _,
                    FindPurges _,
                    FindObjectOutcomes _,
                    FindRemnants _,
                    FindSharedPurges _,
                    FindHeldShards _,
                    RelocationQuery _,
                    ReencodingQuery _,
                    FindChunkCounts _,
                    FindObjectCounts _,
                    FindDigest _ ->
                    sendAsOwnRequest(to, query, staleOk, withinMs);
            case FindObject _,
                    FindObjectAsOf _,
                    FindAlerts _,
                    FindHistory _,
                    FindLastChange _,
                    FindLastPurge _,
                    FindLayout _,
                    FindMovingRows _,
                    FindStoredSize _,
                    FindObjectOutcome _,
                    FindBucket _,
                    FindBucketOutcome _,
                    FindSetting _,
                    FindIdentityOutcome _,
                    FindChunks _,
                    FindOwners _ ->
                    streams.computeIfAbsent(to, this::stream).sendQuery(query, staleOk, withinMs);
        };
    }

    /** An HTTP response with its whole body. */
    record Reply(int status, MultiMap headers, Buffer body) {}

    /** Sends a GET request to one instance. The future fails if there is no response in time. */
    CompletableFuture<Reply> get(QueryEndpoint to, String target, long withinMs) {
        return client.request(
                        request(to, target).setMethod(HttpMethod.GET).setIdleTimeout(withinMs))
                .compose(opened ->
                        verified(opened)
                                .compose(HttpClientRequest::send)
                                .compose(response ->
                                        boundedBody(response)
                                                .map(body ->
                                                        new Reply(
                                                                response.statusCode(),
                                                                response.headers(),
                                                                body))))
                .toCompletionStage()
                .toCompletableFuture()
                .orTimeout(withinMs, TimeUnit.MILLISECONDS);
    }

    private MultiplexedQueryStream stream(QueryEndpoint to) {
        return new MultiplexedQueryStream(
                VERTX.getOrCreateContext(),
                new MultiplexedQueryStream.Link() {
                    @Override
                    public Future<HttpClientRequest> open() {
                        // A closed client throws, which must fail the pending queries.
                        return Future.succeededFuture(request(to, QueryProtocol.STREAM_PATH))
                                .compose(client::request);
                    }

                    @Override
                    public boolean isPlacement(HttpClientRequest request) {
                        return InstanceClient.isPlacement(request);
                    }

                    @Override
                    public boolean isRevoked(HttpClientRequest request) {
                        return tls.isRevoked(request.connection());
                    }
                },
                silenceMax);
    }

    private static RequestOptions request(QueryEndpoint to, String path) {
        return new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setHost(addressOf(to.host()))
                .setPort(to.port())
                .setURI(path)
                .putHeader("content-type", QueryProtocol.CONTENT_TYPE);
    }

    /**
     * Resolves a machine's stable name, which only the JDK's resolver knows. It does so without DNS
     * and for every request, because Vert.x keeps an address for as long as requests use it.
     */
    private static String addressOf(String host) {
        try {
            return host.endsWith(STABLE_DOMAIN)
                    ? InetAddress.getByName(host).getHostAddress()
                    : host;
        } catch (UnknownHostException e) {
            return host; // the request fails like one to any unknown host
        }
    }

    private CompletableFuture<MetadataResponse> sendAsOwnRequest(
            QueryEndpoint to, MetadataQuery query, boolean staleOk, long withinMs) {
        byte[] body = QueryProtocol.QUERY.encode(query);
        RequestOptions request =
                request(to, QueryProtocol.PATH)
                        // a slower handshake continues, so that the next query can use it
                        .setIdleTimeout(withinMs)
                        .putHeader(QueryProtocol.DEADLINE_HEADER, Long.toString(withinMs))
                        .putHeader(QueryProtocol.STALE_OK_HEADER, Boolean.toString(staleOk));
        TraceContext trace = TraceContext.current();
        if (trace != null) {
            request.putHeader(QueryProtocol.TRACE_HEADER, trace.text());
        }
        return client.request(request)
                .compose(opened -> send(opened, Buffer.buffer(body)))
                .map(response -> QueryProtocol.RESPONSE.decode(response.getBytes()))
                .toCompletionStage()
                .toCompletableFuture()
                .orTimeout(withinMs, TimeUnit.MILLISECONDS)
                .exceptionally(
                        failure -> UnavailableResponse.of(to + " does not respond", failure));
    }

    @Override
    public void close() {
        VERTX.cancelTimer(tlsTimer);
        try {
            client.close()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the metadata client did not stop in time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static HttpClientOptions options(ClientSSLOptions tls) {
        return new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setSsl(true)
                .setSslEngineOptions(QueryTls.engine())
                .setUseAlpn(true)
                .setVerifyHost(false) // the certificate's role is verified instead; see below
                .setConnectTimeout(CONNECT_MS)
                .setHttp2ConnectionWindowSize(QueryProtocol.WINDOW_BYTES)
                .setInitialSettings(
                        new Http2Settings().setInitialWindowSize(QueryProtocol.WINDOW_BYTES))
                .setEnabledSecureTransportProtocols(tls.getEnabledSecureTransportProtocols())
                .setKeyCertOptions(tls.getKeyCertOptions())
                .setTrustOptions(tls.getTrustOptions());
    }

    private static boolean isPlacement(HttpClientRequest request) {
        return QueryPeer.of(request.connection())
                .filter(peer -> peer.role().equals("metadata"))
                .isPresent();
    }

    private Future<Buffer> send(HttpClientRequest request, Buffer body) {
        return verified(request).compose(_ -> request.send(body).compose(InstanceClient::body));
    }

    private Future<HttpClientRequest> verified(HttpClientRequest request) {
        if (tls.isRevoked(request.connection()) || !isPlacement(request)) {
            var _ = request.connection().close();
            return Future.failedFuture(
                    "the peer is not a metadata instance, or its certificate is revoked");
        }
        return Future.succeededFuture(request);
    }

    private static Future<Buffer> body(HttpClientResponse response) {
        return response.statusCode() == 200
                ? boundedBody(response)
                : Future.failedFuture("status " + response.statusCode());
    }

    private static Future<Buffer> boundedBody(HttpClientResponse response) {
        String length = response.getHeader("content-length");
        if (length != null && Long.parseLong(length) > QueryProtocol.RESPONSE_BYTES_MAX) {
            return Future.failedFuture("response of " + length + " bytes is too large");
        }
        return response.body();
    }
}
