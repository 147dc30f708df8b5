package io.cyxcloud.placement.query;

import io.cyxcloud.events.query.MetadataAnswer;
import io.cyxcloud.events.query.MetadataAnswer.NotOwnerAnswer;
import io.cyxcloud.events.query.MetadataAnswer.UnavailableAnswer;
import io.cyxcloud.events.query.MetadataQuery;
import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.placement.client.MetadataRoute;
import io.cyxcloud.placement.query.QueryListener.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A route that reports each query to a listener.
 */
public record ObservedRoute(MetadataRoute route, QueryListener listener) implements MetadataRoute {
    @Override
    public MetadataAnswer ask(MetadataQuery query, Duration within) {
        return told(query, () -> route.ask(query, within));
    }

    @Override
    public MetadataAnswer askStaleOk(MetadataQuery query, Duration within) {
        return told(query, () -> route.askStaleOk(query, within));
    }

    /**
 * A failed wait is not reported, because the query is then retried through {@link #ask}.
 */
    @Override
    public Optional<CompletableFuture<Supplier<MetadataAnswer>>> whenCurrent(MetadataQuery query) {
        long beganNs = System.nanoTime();
        TraceContext trace = TraceContext.current();
        Optional<CompletableFuture<Supplier<MetadataAnswer>>> current = route.whenCurrent(query);
        current.ifPresent(waiting -> {
            // Return the original future, not a dependent stage, so that a caller's cancellation reaches it.
            var _ =
                    waiting.whenComplete((_, failure) -> {
                        if (failure == null || waiting.isCancelled()) {
                            Outcome outcome =
                                    failure == null ? Outcome.ANSWERED : Outcome.UNAVAILABLE;
                            TraceContext.within(trace, () -> tell(query, outcome, beganNs));
                        }
                    });
        });
        return current;
    }

    /**
 * Not reported, because the completion of the query's wait already was.
 */
    @Override
    public @Nullable MetadataAnswer atHand(MetadataQuery query) {
        return route.atHand(query);
    }

    @Override
    public void close() {
        route.close();
    }

    private MetadataAnswer told(MetadataQuery query, Supplier<MetadataAnswer> asking) {
        long beganNs = System.nanoTime();
        MetadataAnswer answer = asking.get();
        Outcome outcome =
                answer instanceof NotOwnerAnswer
                        ? Outcome.NOT_OWNER
                        : answer instanceof UnavailableAnswer
                                ? Outcome.UNAVAILABLE
                                : Outcome.ANSWERED;
        tell(query, outcome, beganNs);
        return answer;
    }

    private void tell(MetadataQuery query, Outcome outcome, long beganNs) {
        listener.answered(query.getClass(), outcome, System.nanoTime() - beganNs);
    }
}
