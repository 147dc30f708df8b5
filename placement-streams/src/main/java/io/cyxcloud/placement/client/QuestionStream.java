package io.cyxcloud.placement.client;

import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.query.MetadataAnswer;
import io.cyxcloud.events.query.MetadataAnswer.UnavailableAnswer;
import io.cyxcloud.events.query.MetadataQuery;
import io.cyxcloud.events.query.MetadataQuery.FindOwners;
import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.placement.query.FrameWriter;
import io.cyxcloud.placement.query.QueryFrames;
import io.cyxcloud.placement.query.QueryWire;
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
 * Multiplexes queries to one instance over a single HTTP/2 stream, which is opened on demand. If the stream breaks, all pending queries complete as unavailable and the next query opens a new stream. All stream I/O runs on one event loop. Thread-safe.
 */
final class QuestionStream {
    private static final int WAITING_MAX = 4_096;

    /**
 * Extra capacity for owner queries, so that an overloaded instance does not appear dead.
 */
    private static final int OWNERS_WAITING_MAX = 64;

    /**
 * An instance that sends nothing for this long while queries are pending is considered unreachable. TCP would take minutes to detect that. A busy instance still responds to owner queries.
 */
    static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private static final long NOTHING_AWAITED = Long.MAX_VALUE;

    /**
 * A query may time out this much after its deadline. A timer per query would cost more.
 */
    private static final long LATE_MS_MAX = 50;

    /**
 * The connection to the instance.
 */
    interface Link {
        /**
 * Starts a request to {@link QueryWire#STREAM_PATH}.
 */
        Future<HttpClientRequest> open();

        /**
 * Returns whether the peer is a placement instance.
 */
        boolean isPlacement(HttpClientRequest request);

        /**
 * Returns whether the peer's certificate has been revoked.
 */
        boolean isRevoked(HttpClientRequest request);
    }

    private final Link link;
    private final long silenceMaxNs;
    private final Vertx vertx;
    private final FrameWriter writer;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<Integer, Question> waiting = new ConcurrentHashMap<>();

    /**
 * The System.nanoTime() at which the current wait began or data last arrived.
 */
    private volatile long silentSinceNs = NOTHING_AWAITED;

    // confined to the event loop
    private final List<Buffer> unsent = new ArrayList<>();
    private @Nullable HttpClientRequest open;
    private boolean opening;
    private boolean watching;

    private record Question(CompletableFuture<MetadataAnswer> answer, long untilNs, long withinMs) {
        boolean giveUpIfLate(long nowNs) {
            return untilNs - nowNs <= 0 && giveUp("no response within " + withinMs + " ms");
        }

        boolean giveUp(String why) {
            answer.complete(new UnavailableAnswer(why));
            return true;
        }
    }

    /**
 * Creates an instance without opening the stream. All I/O runs on the given context.
 * @param silenceMax how long an instance with pending queries may be silent before the connection is closed
 */
    QuestionStream(Context context, Link link, Duration silenceMax) {
        this.link = link;
        this.silenceMaxNs = silenceMax.toNanos();
        this.writer = new FrameWriter(context, this::send);
        this.vertx = context.owner();
    }

    /**
 * Sends a query.
 * @param staleOk whether a stale response is acceptable
 * @param withinMs the timeout, which is also sent to the instance; more than 0
 * @return a future that never fails; errors are returned as an {@link UnavailableAnswer}
 */
    CompletableFuture<MetadataAnswer> ask(MetadataQuery query, boolean staleOk, long withinMs) {
        int room = query instanceof FindOwners ? WAITING_MAX + OWNERS_WAITING_MAX : WAITING_MAX;
        if (waiting.size() >= room) {
            return CompletableFuture.completedFuture(
                    new UnavailableAnswer(WAITING_MAX + " queries are already pending"));
        }
        int number = numbers.getAndIncrement();
        CompletableFuture<MetadataAnswer> answer = new CompletableFuture<>();
        long untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(withinMs);
        waiting.put(number, new Question(answer, untilNs, withinMs));
        if (silentSinceNs == NOTHING_AWAITED) {
            silentSinceNs = System.nanoTime();
        }
        var head = new QueryFrames.Head(number, staleOk, (int) withinMs, TraceContext.current());
        if (!writer.question(head, QueryWire.QUERY.encode(query))) {
            waiting.remove(number);
            return CompletableFuture.completedFuture(new UnavailableAnswer("closed"));
        }
        return answer;
    }

    private void giveUpLate() {
        long nowNs = System.nanoTime();
        if (waiting.values().removeIf(question -> question.giveUpIfLate(nowNs))) {
            giveUpIfSilent();
        }
    }

    private void giveUpIfSilent() {
        HttpClientRequest now = open;
        long since = silentSinceNs;
        if (now != null && since != NOTHING_AWAITED && System.nanoTime() - since >= silenceMaxNs) {
            var _ = now.connection().close();
            broken("silent for more than " + Duration.ofNanos(silenceMaxNs));
        }
    }

    /**
 * Resets the silence timer after received responses have been delivered.
 */
    private void heard() {
        silentSinceNs = waiting.isEmpty() ? NOTHING_AWAITED : System.nanoTime();
    }

    private void send(Buffer frames) {
        if (!watching) {
            watching = true;
            var _ = vertx.setPeriodic(LATE_MS_MAX, _ -> giveUpLate());
        }
        HttpClientRequest now = open;
        if (now == null) {
            unsent.add(frames);
            if (!opening) {
                opening = true;
                link.open().onComplete(this::opened, this::broken);
            }
        } else if (link.isRevoked(now)) {
            var _ = now.connection().close();
            broken("the peer's certificate is revoked");
        } else {
            var _ = now.write(frames);
        }
    }

    private void opened(HttpClientRequest request) {
        opening = false;
        if (link.isRevoked(request) || !link.isPlacement(request)) {
            var _ = request.connection().close();
            broken("the peer is not a placement instance, or its certificate is revoked");
            return;
        }
        open = request;
        request.setChunked(true);
        request.exceptionHandler(failure -> brokenIf(request, failure.toString()));
        request.response()
                .onComplete(
                        response -> answered(request, response),
                        failure -> brokenIf(request, failure.toString()));
        unsent.forEach(frames -> {
            var _ = request.write(frames);
        });
        unsent.clear();
    }

    private void answered(HttpClientRequest request, HttpClientResponse response) {
        if (response.statusCode() != 200) {
            var _ = request.reset();
            brokenIf(request, "status " + response.statusCode());
            return;
        }
        QueryFrames answers =
                new QueryFrames(
                        QueryWire.ANSWER_BYTES_MAX, (head, avro) -> answer(head.number(), avro));
        response.handler(part -> {
            try {
                answers.add(part);
                heard();
            } catch (IllegalArgumentException e) {
                var _ = request.reset();
                brokenIf(request, String.valueOf(e.getMessage()));
            }
        });
        response.exceptionHandler(failure -> brokenIf(request, failure.toString()));
        response.endHandler(_ -> {
            var _ = request.reset();
            brokenIf(request, "the instance ended the stream");
        });
    }

    private void answer(int number, byte[] avro) {
        Question asked = waiting.remove(number);
        if (asked == null) {
            return; // the query has already timed out
        }
        try {
            asked.answer.complete(QueryWire.ANSWER.decode(avro));
        } catch (UnreadableRecordException e) {
            asked.answer.complete(new UnavailableAnswer(String.valueOf(e.getMessage())));
        }
    }

    private void brokenIf(HttpClientRequest request, String why) {
        if (request.equals(open)) {
            broken(why);
        }
    }

    private void broken(Throwable failure) {
        broken(failure.toString());
    }

    private void broken(String why) {
        opening = false;
        open = null;
        unsent.clear();
        silentSinceNs = NOTHING_AWAITED;
        waiting.values().removeIf(question -> question.giveUp(why));
    }
}
