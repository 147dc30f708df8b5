package io.cyxcloud.placement.query;

import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.log.LogArchive.Baseline;
import io.cyxcloud.events.log.LogArchive.Query;
import io.cyxcloud.events.log.LogArchive.Segment;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.protocol.QueryProtocol;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Serves {@link QueryProtocol#ARCHIVE_PATH} and {@link QueryProtocol#BASELINE_PATH}. Requests
 * arrive on event loops, and each is read on a virtual thread. Thread-safe.
 */
public final class ArchiveEndpoint {
    /** Each holds a file in memory until it is sent. Clients retry the others. */
    private static final int READS_IN_FLIGHT_MAX = 4;

    /** Frees the permit of a client that does not read its response. */
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(30);

    private final LogArchive archive;
    private final BiPredicate<String, Topic<?>> mayRead;
    private final Semaphore permits = new Semaphore(READS_IN_FLIGHT_MAX);

    /**
     * Creates an endpoint.
     *
     * @param mayRead whether the role in a peer's certificate may read a topic
     */
    public ArchiveEndpoint(LogArchive archive, BiPredicate<String, Topic<?>> mayRead) {
        this.archive = archive;
        this.mayRead = mayRead;
    }

    void handle(Context context, HttpServerRequest request, String role) {
        boolean isBaseline = QueryProtocol.BASELINE_PATH.equals(request.path());
        Query query;
        try {
            query = parse(request, isBaseline);
        } catch (IllegalArgumentException e) {
            var _ = reject(request.response(), 400, "invalid archive query: " + e.getMessage());
            return;
        }
        if (!mayRead.test(role, query.topic())) {
            var _ =
                    reject(
                            request.response(),
                            403,
                            "the role %s may not read %s".formatted(role, query.topic()));
        } else if (!permits.tryAcquire()) {
            var _ = reject(request.response(), 503, "too many archive reads are in flight");
        } else {
            Thread.ofVirtual()
                    .name("archive-read")
                    .start(() -> {
                        var reply = read(query, isBaseline);
                        QueryServer.respond(context, () -> send(request.response(), reply));
                    });
        }
    }

    private Function<HttpServerResponse, Future<Void>> read(Query query, boolean isBaseline) {
        try {
            if (isBaseline) {
                Optional<Baseline> found = archive.baseline(query.topic(), query.partition());
                return response -> end(response, found);
            }
            Optional<Segment> found = archive.find(query);
            if (found.isEmpty()) {
                return response -> response.setStatusCode(204).end();
            }
            Segment segment = found.get();
            Buffer file = Buffer.buffer(segment.file().toArray());
            return response ->
                    response.putHeader(QueryProtocol.FROM_HEADER, Long.toString(segment.from()))
                            .putHeader(QueryProtocol.TO_HEADER, Long.toString(segment.to()))
                            .end(file);
        } catch (IOException e) {
            return response -> reject(response, 503, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            return response -> reject(response, 500, String.valueOf(e.getMessage()));
        }
    }

    private static Future<Void> end(HttpServerResponse response, Optional<Baseline> found) {
        if (found.isEmpty()) {
            return response.setStatusCode(204).end();
        }
        return response.putHeader(QueryProtocol.TO_HEADER, Long.toString(found.get().end()))
                .putHeader(QueryProtocol.LATEST_HEADER, Long.toString(found.get().latestMs()))
                .end();
    }

    private void send(
            HttpServerResponse response, Function<HttpServerResponse, Future<Void>> reply) {
        if (response.closed()) {
            permits.release();
            return;
        }
        var _ =
                Future.succeededFuture(response)
                        .compose(reply)
                        .timeout(SEND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .onComplete(sent -> {
                            permits.release();
                            if (sent.failed() && !response.closed()) {
                                var _ = response.reset();
                            }
                        });
    }

    private static Query parse(HttpServerRequest request, boolean isBaseline) {
        Topic<?> topic =
                ArchivedTopics.find(request.getParam("topic", ""))
                        .orElseThrow(
                                () -> new IllegalArgumentException("the topic is not archived"));
        int partition = Integer.parseInt(request.getParam("partition", ""));
        return isBaseline
                ? new Query(topic, partition, 0, 0, 0)
                : new Query(
                        topic,
                        partition,
                        Long.parseLong(request.getParam("from", "")),
                        Long.parseLong(request.getParam("to", "")),
                        Long.parseLong(request.getParam("sinceMs", "")),
                        Long.parseLong(request.getParam("baselineEnd", "")));
    }

    static Future<Void> reject(HttpServerResponse response, int status, String reason) {
        return response.setStatusCode(status).end(reason);
    }
}
