package io.cyxcloud.placement.client.routing;

import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindOwners;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.protocol.FrameWriter;
import io.cyxcloud.placement.protocol.QueryFrames;
import io.cyxcloud.placement.protocol.QueryProtocol;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes queries to one instance over a single HTTP/2 stream, which is opened on demand. If
 * the stream breaks, all pending queries complete as unavailable and the next query opens a new
 * stream. All stream I/O runs on one event loop. Thread-safe.
 */
final class MultiplexedQueryStream {
    private static final int WAITING_MAX = 4_096;

    /** Extra capacity for owner queries, so that an overloaded instance does not appear dead. */
    private static final int OWNERS_WAITING_MAX = 64;

    /**
     * An instance that sends nothing for this long while queries are pending is considered
     * unreachable. TCP would take minutes to detect that. A busy instance still responds to owner
     * queries.
     */
    static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private static final long NOTHING_AWAITED = Long.MAX_VALUE;

    /** A query may time out this much after its deadline. A timer per query would cost more. */
    private static final long TIMEOUT_CHECK_INTERVAL_MS = 50;

    /** The connection to the instance. */
    interface Link {
        /** Starts a request to {@link QueryProtocol#STREAM_PATH}. */
        Future<HttpClientRequest> open();

        /** Returns whether the peer is a placement instance. */
        boolean isPlacement(HttpClientRequest request);

        /** Returns whether the peer's certificate has been revoked. */
        boolean isRevoked(HttpClientRequest request);
    }

    private final Link link;
    private final long silenceMaxNs;
    private final Vertx vertx;
    private final FrameWriter writer;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<Integer, PendingQuery> waiting = new ConcurrentHashMap<>();

    /** The System.nanoTime() at which the current wait began or data last arrived. */
    private volatile long silentSinceNs = NOTHING_AWAITED;

    // confined to the event loop
    private final List<Buffer> unsent = new ArrayList<>();
    private @Nullable HttpClientRequest open;
    private boolean opening;
    private boolean timerStarted;

    private record PendingQuery(
            CompletableFuture<MetadataResponse> response, long untilNs, long withinMs) {
        boolean abortIfExpired(long nowNs) {
            return untilNs - nowNs <= 0 && abort("no response within " + withinMs + " ms");
        }

        boolean abort(String reason) {
            response.complete(new UnavailableResponse(reason));
            return true;
        }
    }

    /**
     * Creates an instance without opening the stream. All I/O runs on the given context.
     *
     * @param silenceMax how long an instance with pending queries may be silent before the
     *     connection is closed
     */
    MultiplexedQueryStream(Context context, Link link, Duration silenceMax) {
        this.link = link;
        this.silenceMaxNs = silenceMax.toNanos();
        this.writer = new FrameWriter(context, this::send);
        this.vertx = context.owner();
    }

    /**
     * Sends a query.
     *
     * @param staleOk whether a stale response is acceptable
     * @param withinMs the timeout, which is also sent to the instance; more than 0
     * @return a future that never fails; errors are returned as an {@link UnavailableResponse}
     */
    CompletableFuture<MetadataResponse> sendQuery(
            MetadataQuery query, boolean staleOk, long withinMs) {
        int limit = query instanceof FindOwners ? WAITING_MAX + OWNERS_WAITING_MAX : WAITING_MAX;
        if (waiting.size() >= limit) {
            return CompletableFuture.completedFuture(
                    new UnavailableResponse(WAITING_MAX + " queries are already pending"));
        }
        int number = numbers.getAndIncrement();
        CompletableFuture<MetadataResponse> response = new CompletableFuture<>();
        long untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(withinMs);
        waiting.put(number, new PendingQuery(response, untilNs, withinMs));
        if (silentSinceNs == NOTHING_AWAITED) {
            silentSinceNs = System.nanoTime();
        }
        var head =
                new QueryFrames.FrameHeader(
                        number, staleOk, (int) withinMs, TraceContext.current());
        if (!writer.sendQuery(head, QueryProtocol.QUERY.encode(query))) {
            waiting.remove(number);
            return CompletableFuture.completedFuture(new UnavailableResponse("closed"));
        }
        return response;
    }

    private void startTimer() {
        if (!timerStarted) {
            timerStarted = true;
            var _ = vertx.setTimer(TIMEOUT_CHECK_INTERVAL_MS, _ -> abortExpired());
        }
    }

    private void abortExpired() {
        timerStarted = false;
        if (!waiting.isEmpty()) {
            startTimer();
        }
        long nowNs = System.nanoTime();
        if (waiting.values().removeIf(pending -> pending.abortIfExpired(nowNs))) {
            closeIfSilent();
        }
    }

    private void closeIfSilent() {
        HttpClientRequest current = open;
        long since = silentSinceNs;
        if (current != null
                && since != NOTHING_AWAITED
                && System.nanoTime() - since >= silenceMaxNs) {
            var _ = current.connection().close();
            failStream("silent for more than " + Duration.ofNanos(silenceMaxNs));
        }
    }

    /** Resets the silence timer after received responses have been delivered. */
    private void onDataReceived() {
        silentSinceNs = waiting.isEmpty() ? NOTHING_AWAITED : System.nanoTime();
    }

    private void send(Buffer frames) {
        startTimer();
        HttpClientRequest current = open;
        if (current == null) {
            unsent.add(frames);
            if (!opening) {
                opening = true;
                link.open().onComplete(this::onOpened, this::failStream);
            }
        } else if (link.isRevoked(current)) {
            var _ = current.connection().close();
            failStream("the peer's certificate is revoked");
        } else {
            var _ = current.write(frames);
        }
    }

    private void onOpened(HttpClientRequest request) {
        opening = false;
        if (link.isRevoked(request) || !link.isPlacement(request)) {
            var _ = request.connection().close();
            failStream("the peer is not a metadata instance, or its certificate is revoked");
            return;
        }
        open = request;
        request.setChunked(true);
        request.exceptionHandler(failure -> failIfCurrent(request, failure.toString()));
        request.response()
                .onComplete(
                        response -> onHttpResponse(request, response),
                        failure -> failIfCurrent(request, failure.toString()));
        unsent.forEach(frames -> {
            var _ = request.write(frames);
        });
        unsent.clear();
    }

    private void onHttpResponse(HttpClientRequest request, HttpClientResponse response) {
        if (response.statusCode() != 200) {
            var _ = request.reset();
            failIfCurrent(request, "status " + response.statusCode());
            return;
        }
        QueryFrames responses =
                new QueryFrames(
                        QueryProtocol.RESPONSE_BYTES_MAX,
                        (head, avro) -> onResponseFrame(head.correlationId(), avro));
        response.handler(part -> {
            try {
                responses.add(part);
                onDataReceived();
            } catch (IllegalArgumentException e) {
                var _ = request.reset();
                failIfCurrent(request, String.valueOf(e.getMessage()));
            }
        });
        response.exceptionHandler(failure -> failIfCurrent(request, failure.toString()));
        response.endHandler(_ -> {
            var _ = request.reset();
            failIfCurrent(request, "the instance ended the stream");
        });
    }

    private void onResponseFrame(int number, byte[] avro) {
        PendingQuery pending = waiting.remove(number);
        if (pending == null) {
            return; // the query has already timed out
        }
        try {
            pending.response.complete(QueryProtocol.RESPONSE.decode(avro));
        } catch (UnreadableRecordException e) {
            pending.response.complete(new UnavailableResponse(String.valueOf(e.getMessage())));
        }
    }

    private void failIfCurrent(HttpClientRequest request, String reason) {
        if (request.equals(open)) {
            failStream(reason);
        }
    }

    private void failStream(Throwable failure) {
        failStream(failure.toString());
    }

    private void failStream(String reason) {
        opening = false;
        open = null;
        unsent.clear();
        silentSinceNs = NOTHING_AWAITED;
        waiting.values().removeIf(pending -> pending.abort(reason));
    }
}
