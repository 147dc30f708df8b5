package io.cyxcloud.placement.query;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A route that rejects queries about buckets, with which every S3 request begins, while there is a
 * reason to. It reports the reason as an alert. Thread-safe.
 */
public record HeldRoute(MetadataRoute route, Supplier<Optional<String>> reason)
        implements MetadataRoute {
    @Override
    public MetadataResponse query(MetadataQuery query, Duration within) {
        return heldResponse(query).orElseGet(() -> route.query(query, within));
    }

    @Override
    public MetadataResponse queryStaleOk(MetadataQuery query, Duration within) {
        return heldResponse(query).orElseGet(() -> route.queryStaleOk(query, within));
    }

    @Override
    public Optional<CompletableFuture<Supplier<MetadataResponse>>> whenCurrent(
            MetadataQuery query) {
        return heldResponse(query).isPresent() ? Optional.empty() : route.whenCurrent(query);
    }

    @Override
    public @Nullable MetadataResponse cachedResponse(MetadataQuery query) {
        return route.cachedResponse(query);
    }

    @Override
    public void close() {
        route.close();
    }

    private Optional<MetadataResponse> heldResponse(MetadataQuery query) {
        if (query instanceof MetadataQuery.FindAlerts find
                && find.table() == MetadataTable.BUCKETS) {
            return reason.get()
                    .map(text ->
                            new MetadataResponse.AlertsResponse(
                                    List.of(new Alert(AlertKind.LOG_UNCONFIRMED, true, text))));
        }
        return query instanceof MetadataQuery.BucketTableQuery
                ? reason.get().map(MetadataResponse.UnavailableResponse::new)
                : Optional.empty();
    }
}
