package io.cyxcloud.placement.query;

import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.query.MetadataAnswer;
import io.cyxcloud.events.query.MetadataAnswer.RefusedAnswer;
import io.cyxcloud.events.query.MetadataAnswer.UnavailableAnswer;
import io.cyxcloud.events.query.MetadataQuery;
import io.cyxcloud.events.query.MetadataQuery.FindChunks;
import io.cyxcloud.events.query.MetadataQuery.FindOwners;
import io.cyxcloud.placement.client.MetadataRoute;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes queries on behalf of network threads, which must not block. Thread-safe.
 * 
 * <p>A small query holds no thread while it waits for the log. When the wait ends inside a {@link Burst} that permits reads, that thread executes a few such queries itself. The rest run in batches on at most one thread per core, so the cost per query falls as load rises. Every other query gets a virtual thread.
 * 
 * <p>Beyond {@link #QUESTIONS_MAX} queries in flight, all queries except {@link FindOwners} get an "unavailable" response.
 */
final class Answers {
    static final int QUESTIONS_MAX = 4_096;

    /**
 * Extra permits for ownership queries. An overloaded instance that rejected them would appear dead.
 */
    static final int OWNERS_MAX = 64;

    /**
 * How often {@link #giveUpLate} must be called.
 */
    static final long GIVE_UP_EVERY_MS = 250;

    /**
 * Bounds latency, because the first response of a batch waits for the last.
 */
    private static final int SENT_TOGETHER_MAX = 16;

    private static final MetadataAnswer TOO_MANY = new UnavailableAnswer("too many queries");
    private static final MetadataAnswer LATE =
            new UnavailableAnswer("the partition was not applied in time");
    private static final Logger LOG = LoggerFactory.getLogger(Answers.class);

    private final MetadataRoute route;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore room = new Semaphore(QUESTIONS_MAX);
    private final Semaphore roomForOwners = new Semaphore(OWNERS_MAX);
    private final Set<Question> waiting = ConcurrentHashMap.newKeySet();
    private final Queue<Question> ready = new ConcurrentLinkedQueue<>();
    private final Semaphore answering = new Semaphore(Runtime.getRuntime().availableProcessors());
    private final Runnable answerReady = this::answerReady;

    Answers(MetadataRoute route) {
        this.route = route;
    }

    /**
 * Submits a query without blocking.
 * @param encoded the Avro-encoded query
 * @param staleOk whether a stale response is acceptable
 * @param out receives the encoded response exactly once, on any thread
 */
    void find(byte[] encoded, boolean staleOk, Duration within, Consumer<byte[]> out) {
        MetadataQuery query;
        try {
            query = QueryWire.QUERY.decode(encoded);
        } catch (UnreadableRecordException | IllegalArgumentException e) {
            out.accept(encoded(new RefusedAnswer(String.valueOf(e.getMessage()))));
            return;
        }
        Semaphore taken = roomFor(query);
        if (taken == null) {
            out.accept(encoded(TOO_MANY));
            return;
        }
        new Question(query, System.nanoTime() + within.toNanos(), taken, out).begin(staleOk);
    }

    /**
 * Times out the queries whose deadline has passed while they wait for the log.
 */
    void giveUpLate() {
        long nowNs = System.nanoTime();
        for (Question question : waiting) {
            if (question.untilNs - nowNs <= 0) {
                var _ = question.current.cancel(false);
            }
        }
    }

    /**
 * Stops accepting queries. Queries in flight run to completion.
 */
    void close() {
        threads.shutdown();
    }

    /**
 * Acquires a permit and returns its semaphore, or null if none is available.
 */
    private @Nullable Semaphore roomFor(MetadataQuery query) {
        if (room.tryAcquire()) {
            return room;
        }
        return query instanceof FindOwners && roomForOwners.tryAcquire() ? roomForOwners : null;
    }

    /**
 * Starts a worker for the ready queue, unless all workers are already running.
 */
    private void answerReady() {
        if (!answering.tryAcquire()) {
            return; // Each running worker checks the queue again after it releases its permit.
        }
        threads.execute(() -> {
            do {
                try {
                    Burst.run(this::answerSome);
                } finally {
                    answering.release();
                }
            } while (!ready.isEmpty() && answering.tryAcquire());
        });
    }

    private void answerSome() {
        for (int i = 0; i < SENT_TOGETHER_MAX; i++) {
            Question next = ready.poll();
            if (next == null) {
                return;
            }
            next.answerAtOnce();
        }
        answerReady(); // There is enough work for another thread.
    }

    private static byte[] encoded(MetadataAnswer answer) {
        return QueryWire.ANSWER.encode(answer);
    }

    private final class Question {
        private final MetadataQuery query;
        private final long untilNs;
        private final Semaphore taken;
        private final Consumer<byte[]> out;
        private CompletableFuture<Supplier<MetadataAnswer>> current = new CompletableFuture<>();

        Question(MetadataQuery query, long untilNs, Semaphore taken, Consumer<byte[]> out) {
            this.query = query;
            this.untilNs = untilNs;
            this.taken = taken;
            this.out = out;
        }

        void begin(boolean staleOk) {
            if (staleOk) {
                threads.execute(() -> answer(() -> route.askStaleOk(query, left())));
                return;
            }
            CompletableFuture<Supplier<MetadataAnswer>> whenCurrent =
                    route.whenCurrent(query).orElse(null);
            if (whenCurrent == null) {
                threads.execute(this::answerInItsTime);
                return;
            }
            current = whenCurrent;
            waiting.add(this);
            var _ = current.whenComplete((_, failure) -> goOn(failure));
        }

        private void goOn(@Nullable Throwable failure) {
            waiting.remove(this);
            if (failure == null) {
                MetadataAnswer atHand = route.atHand(query);
                if (atHand != null) { // Responding here is cheaper than waking another thread.
                    answer(() -> atHand);
                } else if (isOfOneRow() && Burst.takeRead()) {
                    answerAtOnce();
                } else {
                    ready.add(this);
                    Burst.atEnd(answerReady);
                }
            } else if (current.isCancelled()) {
                answer(() -> LATE);
            } else {
                threads.execute(this::answerInItsTime); // The blocking path produces the appropriate error response.
            }
        }

        /**
 * Returns whether the query is a cheap read. Chunk lookups read many rows and may wait for a sweep or scan step.
 */
        private boolean isOfOneRow() {
            return !(query instanceof FindChunks);
        }

        /**
 * Executes the query after its wait has completed.
 */
        void answerAtOnce() {
            answer(current.join());
        }

        private void answerInItsTime() {
            answer(() -> route.ask(query, left()));
        }

        private Duration left() {
            return Duration.ofNanos(Math.max(1, untilNs - System.nanoTime()));
        }

        private void answer(Supplier<MetadataAnswer> finding) {
            byte[] answer;
            try {
                answer = found(finding);
            } finally {
                taken.release(); // Release first, so that a client that has the response can send its next query.
            }
            out.accept(answer);
        }

        private static byte[] found(Supplier<MetadataAnswer> finding) {
            try {
                return encoded(finding.get());
            } catch (IllegalArgumentException e) {
                return encoded(new RefusedAnswer(String.valueOf(e.getMessage())));
            } catch (RuntimeException | Error e) { // Other queries depend on this thread, so it must survive.
                LOG.error("a query failed", e);
                return encoded(new UnavailableAnswer(e.toString()));
            }
        }
    }
}
