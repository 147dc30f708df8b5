package io.cyxcloud.jobs.s3client.http;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.request.S3Call;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.TrustOptions;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Sends signed S3 requests, each once. Unlike an SDK, it keeps the octets of headers, the order of
 * a version listing and the text of configurations. Blocking and thread-safe. An error response is
 * a {@link RejectedRequestException}.
 */
public final class RawS3Client implements AutoCloseable {
    /** A listing of 1,000 encoded keys of the greatest length has about 4 MB. */
    private static final int DOCUMENT_BYTES_MAX = 8 << 20;

    private static final int CONNECT_MS_MAX = 10_000;
    private static final int CONNECTIONS_MAX = 64;
    private static final int WRITES_IN_FLIGHT_MAX = 4;
    private static final int FILE_PIECE_BYTES = 256 << 10;

    /** Longer than a pause or cancellation of a job waits before it warns of late writes. */
    private static final int SENT_WRITE_SECONDS_MAX = 10;

    /** Below the time after which servers close an idle connection. */
    private static final int KEEPALIVE_SECONDS = 5;

    /**
     * Is called with the size of each piece of an upload, after it is read and before it is sent.
     * It may block to limit the rate. Nothing is stored if it throws.
     */
    public interface Meter {
        void count(int sizeBytes) throws IOException;
    }

    /**
     * How a client reaches its endpoint.
     *
     * @param endpoint may have a path, which then precedes the bucket
     * @param signers is asked for each request, so that temporary credentials can be renewed
     * @param trust the authorities to trust; null for the JVM's
     * @param proxy an HTTP proxy, with its credentials as the user information; null for none
     * @param silenceMax the time without traffic after which a request fails
     */
    public record Route(
            URI endpoint,
            Supplier<RequestSigner> signers,
            @Nullable X509ExtendedTrustManager trust,
            @Nullable URI proxy,
            Duration silenceMax) {}

    /** A response with an XML body. */
    public record Document(Headers headers, XmlElement root) {
        /** Returns the text of an element that the response must have. */
        public String required(String name) throws ProtocolException {
            String text = root.childText(name);
            if (text == null) {
                throw new ProtocolException("the response has no " + name);
            }
            return text;
        }
    }

    private interface Pieces {
        /** Returns the next piece of a body, or null at its end. */
        @Nullable Buffer next() throws IOException;
    }

    private record Exchange(HttpClientRequest request, Future<ResponseStream> response) {}

    private final Vertx vertx =
            Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(1));
    private final Context context = vertx.getOrCreateContext();
    private final URI endpoint;
    private final Supplier<RequestSigner> signers;
    private final HttpClient http;
    private final Map<String, String> commonHeaders = new ConcurrentHashMap<>();

    private volatile @Nullable Runnable fence;

    private final Set<String> missingFeatures = ConcurrentHashMap.newKeySet();

    private RawS3Client(URI endpoint, Supplier<RequestSigner> signers, HttpClientOptions options) {
        this.endpoint = endpoint;
        this.signers = signers;
        this.http =
                vertx.createHttpClient(options, new PoolOptions().setHttp1MaxSize(CONNECTIONS_MAX));
    }

    /** Creates a client with a command line's settings. */
    public static RawS3Client of(Route route) {
        HttpClientOptions options =
                options(
                                route.endpoint(),
                                route.trust() == null ? null : TrustOptions.wrap(route.trust()))
                        .setIdleTimeout(Math.toIntExact(route.silenceMax().toSeconds()));
        URI proxy = route.proxy();
        if (proxy != null) {
            ProxyOptions through =
                    new ProxyOptions().setHost(proxy.getHost()).setPort(proxy.getPort());
            if (proxy.getUserInfo() != null) {
                String[] login = proxy.getUserInfo().split(":", 2);
                through.setUsername(login[0]).setPassword(login.length == 1 ? "" : login[1]);
            }
            options.setProxyOptions(through);
        }
        return new RawS3Client(route.endpoint(), route.signers(), options);
    }

    /** Creates a client that trusts the authorities in a PEM text, or the JVM's if that is null. */
    public static RawS3Client of(URI endpoint, RequestSigner signer, @Nullable String authorities) {
        return new RawS3Client(
                endpoint,
                () -> signer,
                options(
                        endpoint,
                        authorities == null
                                ? null
                                : new PemTrustOptions().addCertValue(Buffer.buffer(authorities))));
    }

    /** Creates a client for one of this cluster's gateways; see {@link GatewayTrust}. */
    public static RawS3Client ofGateway(
            URI endpoint, RequestSigner signer, @Nullable Path certificate) {
        return new RawS3Client(endpoint, () -> signer, gatewayOptions(endpoint, certificate));
    }

    /** Returns the options of a Vert.x client for one of this cluster's gateways. */
    public static HttpClientOptions gatewayOptions(URI endpoint, @Nullable Path certificate) {
        return options(
                endpoint,
                endpoint.getScheme().equals("https")
                        ? TrustOptions.wrap(new GatewayTrust(certificate, null))
                        : null);
    }

    private static HttpClientOptions options(URI url, @Nullable TrustOptions trust) {
        boolean secure = url.getScheme().equals("https");
        int standardPort = secure ? 443 : 80;
        HttpClientOptions options =
                new HttpClientOptions()
                        .setSsl(secure)
                        .setDefaultHost(url.getHost().replaceAll("[\\[\\]]", ""))
                        .setDefaultPort(url.getPort() < 0 ? standardPort : url.getPort())
                        .setConnectTimeout(CONNECT_MS_MAX)
                        .setKeepAliveTimeout(KEEPALIVE_SECONDS)
                        .setIdleTimeout(ResponseStream.IDLE_SECONDS_MAX)
                        .setMaxChunkSize(64 << 10)
                        .setMaxHeaderSize(128 << 10);
        return trust == null ? options : options.setTrustOptions(trust);
    }

    /**
     * Runs a check before each later request that may write, and returns this client. The check
     * throws to prevent the request. An interrupt does not abandon such a request once it is sent,
     * unless it gets no response within 10 s.
     */
    public RawS3Client fencedBy(Runnable check) {
        fence = check;
        return this;
    }

    /** Adds a header to all later requests, and returns this client. */
    public RawS3Client sending(String name, String value) {
        commonHeaders.put(name, value);
        return this;
    }

    /** Returns the features that the endpoint is known to lack, for callers to add to. */
    public Set<String> missingFeatures() {
        return missingFeatures;
    }

    /** Sends a request without a body. The caller must close the response. */
    public ResponseStream open(S3Request request) throws IOException {
        return open(request, new byte[0]);
    }

    /** Sends a request with a small body, and returns the response's headers. */
    public Headers call(S3Request request, byte[] body) throws IOException {
        try (ResponseStream response = open(request, body)) {
            var _ = readResult(response);
            return response.headers();
        }
    }

    /** Sends a request with a small or empty body, and returns the response's document. */
    public Document callXml(S3Request request, byte[] body) throws IOException {
        try (ResponseStream response = open(request, body)) {
            return new Document(response.headers(), parse(readResult(response)));
        }
    }

    /** A slow request sends white space, and reports its failure after status 200. */
    private static byte[] readResult(ResponseStream response) throws IOException {
        String text = new String(readAll(response), StandardCharsets.UTF_8).strip();
        byte[] document = text.getBytes(StandardCharsets.UTF_8);
        if (text.endsWith("</Error>")) {
            throw RejectedRequestException.of(500, document);
        }
        return document;
    }

    /** Sends a request without a body, and returns the response's headers. */
    public Headers call(S3Request request) throws IOException {
        return call(request, new byte[0]);
    }

    /** Returns the body of a small response. */
    public byte[] read(S3Request request) throws IOException {
        try (ResponseStream response = open(request)) {
            return readAll(response);
        }
    }

    /** Returns the root element of a response. */
    public XmlElement readXml(S3Request request) throws IOException {
        return parse(read(request));
    }

    /** Parses a response. The root's name is not checked, because stores differ in it. */
    public static XmlElement parse(byte[] document) throws IOException {
        try {
            return XmlElement.parseResponse(document, null);
        } catch (S3Exception e) {
            throw new ProtocolException("the response is not XML; is this an S3 endpoint?");
        }
    }

    /**
     * Streams another response as the body of a request. Nothing is stored if its length differs.
     */
    public Headers upload(S3Request request, ResponseStream body, long sizeBytes, Meter meter)
            throws IOException {
        return stream(request, body::next, sizeBytes, meter);
    }

    /**
     * Streams the next bytes of a file as the body of a request. Nothing is stored if it ends
     * early.
     */
    public Headers upload(S3Request request, FileChannel file, long sizeBytes, Meter meter)
            throws IOException {
        long end = file.position() + sizeBytes;
        Pieces pieces =
                () -> {
                    byte[] piece =
                            new byte[(int) Math.min(FILE_PIECE_BYTES, end - file.position())];
                    int count = file.read(ByteBuffer.wrap(piece));
                    return count <= 0 ? null : Buffer.buffer(piece).slice(0, count);
                };
        return stream(request, pieces, sizeBytes, meter);
    }

    private Headers stream(S3Request request, Pieces body, long sizeBytes, Meter meter)
            throws IOException {
        Exchange exchange =
                begin(
                        request.withHeaders(Map.of("content-length", Long.toString(sizeBytes))),
                        "UNSIGNED-PAYLOAD");
        boolean sent = false;
        try {
            // The last piece is held back until the source has ended at the right length.
            Buffer held = Buffer.buffer();
            long readBytes = 0;
            Queue<Future<Void>> writes = new ArrayDeque<>();
            for (Buffer next = body.next(); next != null; next = body.next()) {
                readBytes += next.length();
                if (readBytes > sizeBytes || exchange.response().isComplete()) {
                    break;
                }
                meter.count(next.length());
                if (held.length() > 0) {
                    writes.add(exchange.request().write(held).otherwiseEmpty());
                }
                if (writes.size() == WRITES_IN_FLIGHT_MAX) {
                    var _ = ResponseStream.await(writes.remove());
                }
                held = next;
            }
            if (!exchange.response().isComplete()) {
                if (readBytes != sizeBytes) {
                    throw new EOFException(
                            "expected %d bytes, but got %d".formatted(sizeBytes, readBytes));
                }
                var _ = exchange.request().end(held);
                sent = true;
            }
            try (ResponseStream response = awaitSuccess(request, exchange)) {
                var _ = readAll(response);
                return response.headers();
            }
        } finally {
            if (!sent) {
                var _ = exchange.request().reset();
            }
        }
    }

    private ResponseStream open(S3Request request, byte[] body) throws IOException {
        Map<String, String> digest =
                body.length == 0
                        ? Map.of()
                        : Map.of(
                                "content-md5",
                                Base64.getEncoder()
                                        .encodeToString(MessageDigests.md5().digest(body)));
        Exchange exchange =
                begin(
                        request.withHeaders(digest),
                        Hashes.hex(MessageDigests.sha256().digest(body)));
        var _ =
                !Set.of("PUT", "POST").contains(request.method())
                        ? exchange.request().end()
                        : exchange.request().end(Buffer.buffer(body));
        return awaitSuccess(request, exchange);
    }

    private ResponseStream awaitSuccess(S3Request request, Exchange exchange) throws IOException {
        try {
            return ResponseStream.await(exchange.response()).requireSuccess();
        } catch (InterruptedIOException e) {
            if (fenceOf(request) != null) {
                // The job would otherwise count as stopped while this write can still arrive.
                var _ =
                        exchange.response()
                                .otherwiseEmpty()
                                .toCompletionStage()
                                .toCompletableFuture()
                                .completeOnTimeout(null, SENT_WRITE_SECONDS_MAX, TimeUnit.SECONDS)
                                .join();
            }
            throw e;
        }
    }

    private @Nullable Runnable fenceOf(S3Request request) {
        return Set.of("GET", "HEAD").contains(request.method()) ? null : fence;
    }

    private Exchange begin(S3Request request, String payloadHash) throws IOException {
        Optional.ofNullable(fenceOf(request)).ifPresent(Runnable::run);
        String target = request.target(endpoint);
        Map<String, String> headers = new TreeMap<>(request.headers());
        headers.putAll(commonHeaders);
        if (request.bucket().isEmpty()
                || request.equals(S3Request.of("PUT", request.bucket(), ""))) {
            headers.remove(S3Call.EXPECTED_OWNER); // ListBuckets and CreateBucket reject it.
        }
        headers.put("host", endpoint.getAuthority());
        headers.putAll(
                signers.get()
                        .sign(
                                RequestHead.of(request.method(), target, Headers.of(headers)),
                                payloadHash,
                                System.currentTimeMillis()));
        RequestOptions options =
                new RequestOptions()
                        .setMethod(HttpMethod.valueOf(request.method()))
                        .setURI(target)
                        .setConnectTimeout(CONNECT_MS_MAX);
        headers.forEach((name, text) -> options.putHeader(name, HeaderText.encode(text)));
        Promise<Exchange> begun = Promise.promise();
        context.runOnContext(_ -> {
            var _ = http.request(options).map(this::exchange).onComplete(begun);
        });
        return ResponseStream.await(begun.future());
    }

    private Exchange exchange(HttpClientRequest request) {
        return new Exchange(
                request.exceptionHandler(_ -> {}),
                request.response()
                        .map(response -> new ResponseStream(context, response))
                        .recover(failure -> TlsFailures.withAdvice(failure, endpoint)));
    }

    /** Returns the body of a small response. */
    public static byte[] readAll(ResponseStream response) throws IOException {
        byte[] body = response.readNBytes(DOCUMENT_BYTES_MAX + 1);
        if (body.length > DOCUMENT_BYTES_MAX) {
            throw new ProtocolException(
                    "the response has more than " + DOCUMENT_BYTES_MAX + " bytes");
        }
        return body;
    }

    /** Closes all connections, without waiting. */
    @Override
    public void close() {
        var _ = vertx.close();
    }
}
