package io.cyxcloud.placement.query;

import io.cyxcloud.events.query.MetadataQuery;
import io.cyxcloud.events.query.MetadataResponse;
import io.cyxcloud.placement.api.MetadataRoute;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A route that rejects queries about buckets, with which every S3 request begins, while there is a
 * reason to. Thread-safe.
 */
public record HeldRoute(MetadataRoute route, Supplier<Optional<String>> reason)
        implements MetadataRoute {
    @Override
    public MetadataResponse query(MetadataQuery query, Duration within) {
        return rejection(query).orElseGet(() -> route.query(query, within));
    }

    @Override
    public MetadataResponse queryStaleOk(MetadataQuery query, Duration within) {
        return rejection(query).orElseGet(() -> route.queryStaleOk(query, within));
    }

    @Override
    public Optional<CompletableFuture<Supplier<MetadataResponse>>> whenCurrent(
            MetadataQuery query) {
        return rejection(query).isPresent() ? Optional.empty() : route.whenCurrent(query);
    }

    @Override
    public @Nullable MetadataResponse cachedResponse(MetadataQuery query) {
        return route.cachedResponse(query);
    }

    @Override
    public void close() {
        route.close();
    }

    private Optional<MetadataResponse> rejection(MetadataQuery query) {
        return query instanceof MetadataQuery.BucketTableQuery
                ? reason.get().map(MetadataResponse.UnavailableResponse::new)
                : Optional.empty();
    }
}
