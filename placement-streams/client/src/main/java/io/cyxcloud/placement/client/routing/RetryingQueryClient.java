package io.cyxcloud.placement.client.routing;

import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.InvalidQueryResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.NotOwnerResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.OutOfHistoryResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.OutcomeUnknownResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.WrongPartitionResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * Retries a query with exponential backoff until it gets a response of the expected type or the
 * deadline expires. Queries have no side effects, so retries are always safe. Thread-safe.
 */
public final class RetryingQueryClient implements AutoCloseable {
    private static final Duration BACKOFF_INITIAL = Duration.ofMillis(5);
    private static final Duration BACKOFF_MAX = Duration.ofMillis(200);

    /** The extra time after its deadline in which a call may report why it failed. */
    private static final Duration DEADLINE_GRACE = Duration.ofMillis(500);

    private final MetadataRoute route;
    private final ExecutorService parallel = Executors.newVirtualThreadPerTaskExecutor();

    public RetryingQueryClient(MetadataRoute route) {
        this.route = route;
    }

    public <A extends MetadataResponse> A query(
            MetadataQuery query, Class<A> responseType, Deadline deadline) {
        Duration backoff = BACKOFF_INITIAL;
        while (true) {
            MetadataResponse response = route.query(query, deadline.remaining());
            if (responseType.isInstance(response)) {
                return responseType.cast(response);
            }
            if (response instanceof OutcomeUnknownResponse unknown) {
                throw new MetadataUnavailableException(unknown.detail());
            }
            if (response instanceof InvalidQueryResponse rejected) {
                throw new IllegalArgumentException(rejected.detail());
            }
            if (response instanceof OutOfHistoryResponse outOfHistory) {
                throw new OutOfHistoryException(outOfHistory.fromMs());
            }
            if (response instanceof WrongPartitionResponse(int partitionCount)) {
                throw new WrongPartitionException(partitionCount);
            }
            if (!(response instanceof NotOwnerResponse
                    || response instanceof UnavailableResponse)) {
                throw new IllegalStateException("unexpected response " + response + " to " + query);
            }
            if (deadline.extendedBy(backoff.negated()).isExpired()) {
                throw new MetadataUnavailableException(
                        "metadata did not respond in time; last response: %s from %s partition %d"
                                .formatted(response, query.table(), query.partition()));
            }
            deadline.sleep(backoff);
            backoff = backoff.multipliedBy(2);
            if (backoff.compareTo(BACKOFF_MAX) > 0) {
                backoff = BACKOFF_MAX;
            }
        }
    }

    /**
     * Runs the calls concurrently and returns their results in order. Each call must end by the
     * deadline.
     */
    public <T> List<T> inParallel(List<Supplier<T>> calls, Deadline deadline) {
        // the call's own error is more informative than a timeout
        Deadline graceDeadline = deadline.extendedBy(DEADLINE_GRACE);
        List<CompletableFuture<T>> futures = new ArrayList<>();
        calls.forEach(call -> futures.add(start(call)));
        List<T> results = new ArrayList<>();
        futures.forEach(future -> results.add(graceDeadline.await(future)));
        return results;
    }

    /** Runs a call on a virtual thread. */
    public <T> CompletableFuture<T> start(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, parallel);
    }

    @Override
    public void close() {
        parallel.shutdown();
        route.close();
    }
}
