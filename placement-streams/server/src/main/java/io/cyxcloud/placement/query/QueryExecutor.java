package io.cyxcloud.placement.query;

import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunks;
import io.cyxcloud.placement.api.query.MetadataQuery.FindHeldShards;
import io.cyxcloud.placement.api.query.MetadataQuery.FindOwners;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.InvalidQueryResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.protocol.QueryPeer;
import io.cyxcloud.placement.protocol.QueryProtocol;
import io.cyxcloud.placement.protocol.WakeupBatch;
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
 * <p>A small query holds no thread while it waits for the log. When the wait ends inside a {@link
 * WakeupBatch} that permits reads, that thread executes a few such queries itself. The rest run in
 * batches on at most one thread per core, so the cost per query falls as load rises. Every other
 * query gets a virtual thread.
 *
 * <p>Beyond {@link #QUERIES_IN_FLIGHT_MAX} queries in flight, all queries except {@link FindOwners}
 * get an "unavailable" response.
 */
final class QueryExecutor {
    static final int QUERIES_IN_FLIGHT_MAX = 4_096;

    /**
     * Extra permits for ownership queries. An overloaded instance that rejected them would appear
     * dead.
     */
    static final int OWNER_QUERIES_RESERVED = 64;

    /** How often {@link #expireOverdue} must be called. */
    static final long EXPIRY_INTERVAL_MS = 250;

    /** Bounds latency, because the first response of a batch waits for the last. */
    private static final int RESPONSES_PER_BATCH_MAX = 16;

    private static final MetadataResponse TOO_MANY = new UnavailableResponse("too many queries");
    private static final MetadataResponse TIMED_OUT =
            new UnavailableResponse("the partition was not applied in time");
    private static final Logger LOG = LoggerFactory.getLogger(QueryExecutor.class);

    private final MetadataRoute route;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore permits = new Semaphore(QUERIES_IN_FLIGHT_MAX);
    private final Semaphore ownerQueryPermits = new Semaphore(OWNER_QUERIES_RESERVED);
    private final Set<PendingQuery> waiting = ConcurrentHashMap.newKeySet();
    private final Queue<PendingQuery> ready = new ConcurrentLinkedQueue<>();
    private final Semaphore workerPermits;
    private final Runnable startWorkerTask = this::startWorker;

    QueryExecutor(MetadataRoute route, int workersMax) {
        this.workerPermits = new Semaphore(workersMax);
        this.route = route;
    }

    /**
     * Submits a query without blocking.
     *
     * @param encoded the Avro-encoded query
     * @param staleOk whether a stale response is acceptable
     * @param out receives the encoded response exactly once, on any thread
     */
    void submit(
            QueryPeer peer,
            byte[] encoded,
            boolean staleOk,
            Duration timeout,
            Consumer<byte[]> out) {
        MetadataQuery query;
        try {
            query = QueryProtocol.QUERY.decode(encoded);
        } catch (UnreadableRecordException | IllegalArgumentException e) {
            out.accept(encoded(new InvalidQueryResponse(String.valueOf(e.getMessage()))));
            return;
        }
        if (!isPermitted(peer, query)) {
            out.accept(encoded(new InvalidQueryResponse("a disk may query only its own shards")));
            return;
        }
        Semaphore permitSource = acquirePermit(query);
        if (permitSource == null) {
            out.accept(encoded(TOO_MANY));
            return;
        }
        new PendingQuery(query, System.nanoTime() + timeout.toNanos(), permitSource, out)
                .begin(staleOk);
    }

    /** Times out the queries whose deadline has passed while they wait for the log. */
    void expireOverdue() {
        long nowNs = System.nanoTime();
        for (PendingQuery pending : waiting) {
            if (pending.deadlineNs - nowNs <= 0) {
                var _ = pending.current.cancel(false);
            }
        }
    }

    /** Stops accepting queries. Queries in flight run to completion. */
    void close() {
        threads.shutdown();
    }

    /** A disk cannot read the object and identity topics, so it must not read their rows either. */
    private static boolean isPermitted(QueryPeer peer, MetadataQuery query) {
        return !peer.role().equals("disk")
                || query instanceof FindOwners
                || (query instanceof FindHeldShards held
                        && held.disk().value().equals(peer.name()));
    }

    /** Acquires a permit and returns its semaphore, or null if none is available. */
    private @Nullable Semaphore acquirePermit(MetadataQuery query) {
        if (permits.tryAcquire()) {
            return permits;
        }
        return query instanceof FindOwners && ownerQueryPermits.tryAcquire()
                ? ownerQueryPermits
                : null;
    }

    /** Starts a worker for the ready queue, unless all workers are already running. */
    private void startWorker() {
        if (!workerPermits.tryAcquire()) {
            return; // Each running worker checks the queue again after it releases its permit.
        }
        threads.execute(() -> {
            do {
                try {
                    WakeupBatch.run(this::executeBatch);
                } finally {
                    workerPermits.release();
                }
            } while (!ready.isEmpty() && workerPermits.tryAcquire());
        });
    }

    private void executeBatch() {
        for (int i = 0; i < RESPONSES_PER_BATCH_MAX; i++) {
            PendingQuery next = ready.poll();
            if (next == null) {
                return;
            }
            next.executeNow();
        }
        startWorker(); // There is enough work for another thread.
    }

    private static byte[] encoded(MetadataResponse response) {
        return QueryProtocol.RESPONSE.encode(response);
    }

    private final class PendingQuery {
        private final MetadataQuery query;
        private final long deadlineNs;
        private final Semaphore permitSource;
        private final Consumer<byte[]> out;
        private CompletableFuture<Supplier<MetadataResponse>> current = new CompletableFuture<>();

        PendingQuery(
                MetadataQuery query,
                long deadlineNs,
                Semaphore permitSource,
                Consumer<byte[]> out) {
            this.query = query;
            this.deadlineNs = deadlineNs;
            this.permitSource = permitSource;
            this.out = out;
        }

        void begin(boolean staleOk) {
            if (staleOk) {
                threads.execute(() -> respond(() -> route.queryStaleOk(query, remainingTime())));
                return;
            }
            CompletableFuture<Supplier<MetadataResponse>> whenCurrent =
                    route.whenCurrent(query).orElse(null);
            if (whenCurrent == null) {
                threads.execute(this::executeBlocking);
                return;
            }
            current = whenCurrent;
            waiting.add(this);
            var _ = current.whenComplete((_, failure) -> onWaitCompleted(failure));
        }

        private void onWaitCompleted(@Nullable Throwable failure) {
            waiting.remove(this);
            if (failure == null) {
                MetadataResponse cached = route.cachedResponse(query);
                if (cached != null) { // Responding here is cheaper than waking another thread.
                    respond(() -> cached);
                } else if (isSingleRowRead() && WakeupBatch.tryAcquireRead()) {
                    executeNow();
                } else {
                    ready.add(this);
                    WakeupBatch.atEnd(startWorkerTask);
                }
            } else if (current.isCancelled()) {
                respond(() -> TIMED_OUT);
            } else {
                // The blocking path produces the appropriate error response.
                threads.execute(this::executeBlocking);
            }
        }

        /**
         * Returns whether the query is a cheap read. Chunk lookups read many rows and may wait for
         * a sweep or scan step.
         */
        private boolean isSingleRowRead() {
            return !(query instanceof FindChunks);
        }

        /** Executes the query after its wait has completed. */
        void executeNow() {
            respond(current.join());
        }

        private void executeBlocking() {
            respond(() -> route.query(query, remainingTime()));
        }

        private Duration remainingTime() {
            return Duration.ofNanos(Math.max(1, deadlineNs - System.nanoTime()));
        }

        private void respond(Supplier<MetadataResponse> lookup) {
            byte[] response;
            try {
                response = evaluate(lookup);
            } finally {
                // Release first, so that a client that has the response can send its next query.
                permitSource.release();
            }
            out.accept(response);
        }

        private static byte[] evaluate(Supplier<MetadataResponse> lookup) {
            try {
                return encoded(lookup.get());
            } catch (IllegalArgumentException e) {
                return encoded(new InvalidQueryResponse(String.valueOf(e.getMessage())));
            } catch (RuntimeException | Error e) {
                // Other queries depend on this thread, so it must survive.
                LOG.error("a query failed", e);
                return encoded(new UnavailableResponse("the query failed; see the server's log"));
            }
        }
    }
}
