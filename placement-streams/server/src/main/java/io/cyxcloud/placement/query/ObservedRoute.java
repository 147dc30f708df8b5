package io.cyxcloud.placement.query;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.NotOwnerResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.query.QueryListener.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A route that reports each query to a listener. */
public record ObservedRoute(MetadataRoute route, QueryListener listener) implements MetadataRoute {
    @Override
    public MetadataResponse query(MetadataQuery query, Duration within) {
        return observe(query, () -> route.query(query, within));
    }

    @Override
    public MetadataResponse queryStaleOk(MetadataQuery query, Duration within) {
        return observe(query, () -> route.queryStaleOk(query, within));
    }

    /** A failed wait is not reported, because the query is then retried through {@link #query}. */
    @Override
    public Optional<CompletableFuture<Supplier<MetadataResponse>>> whenCurrent(
            MetadataQuery query) {
        long startNs = System.nanoTime();
        TraceContext trace = TraceContext.current();
        Optional<CompletableFuture<Supplier<MetadataResponse>>> current = route.whenCurrent(query);
        current.ifPresent(waiting -> {
            // Return the original future, not a dependent stage, so that a caller's cancellation
            // reaches it.
            var _ =
                    waiting.whenComplete((_, failure) -> {
                        if (failure == null || waiting.isCancelled()) {
                            Outcome outcome = failure == null ? Outcome.DONE : Outcome.UNAVAILABLE;
                            TraceContext.within(
                                    trace, () -> notifyListener(query, outcome, startNs));
                        }
                    });
        });
        return current;
    }

    /** Not reported, because the completion of the query's wait already was. */
    @Override
    public @Nullable MetadataResponse cachedResponse(MetadataQuery query) {
        return route.cachedResponse(query);
    }

    @Override
    public void close() {
        route.close();
    }

    private MetadataResponse observe(MetadataQuery query, Supplier<MetadataResponse> call) {
        long startNs = System.nanoTime();
        MetadataResponse response = call.get();
        Outcome outcome =
                response instanceof NotOwnerResponse
                        ? Outcome.NOT_OWNER
                        : response instanceof UnavailableResponse
                                ? Outcome.UNAVAILABLE
                                : Outcome.DONE;
        notifyListener(query, outcome, startNs);
        return response;
    }

    private void notifyListener(MetadataQuery query, Outcome outcome, long startNs) {
        listener.onQueryCompleted(query.getClass(), outcome, System.nanoTime() - startNs);
    }
}
