package io.cyxcloud.placement.client.routing;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.NotOwnerResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Sends each query over the network to the instance that owns its partition. While a response is
 * slow, the route checks that the instance still owns the partition. A hung instance is therefore
 * abandoned within two seconds, and a busy one is not. Thread-safe.
 */
public final class HttpRoute implements MetadataRoute {
    /** Far above the normal response time of a few milliseconds. */
    private static final Duration OWNER_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final InstanceClient client;
    private final OwnerDirectory owners;

    /**
     * Creates a route.
     *
     * @param instances seed addresses; one reachable instance is enough to discover the others
     */
    public HttpRoute(List<QueryEndpoint> instances, TlsFiles tls) {
        this.client = new InstanceClient(tls);
        this.owners =
                new OwnerDirectory(
                        instances,
                        (to, query, withinMs) -> client.sendQuery(to, query, false, withinMs));
    }

    @Override
    public MetadataResponse query(MetadataQuery query, Duration within) {
        return query(query, false, within);
    }

    @Override
    public MetadataResponse queryStaleOk(MetadataQuery query, Duration within) {
        return query(query, true, within);
    }

    private MetadataResponse query(MetadataQuery query, boolean staleOk, Duration within) {
        long untilNs = System.nanoTime() + within.toNanos();
        Optional<QueryEndpoint> owner =
                owners.owner(query.table(), query.partition(), staleOk, untilNs);
        if (owner.isEmpty()) {
            return new NotOwnerResponse(query.partition());
        }
        MetadataResponse response = query(owner.get(), query, staleOk, untilNs);
        if (response instanceof NotOwnerResponse || response instanceof UnavailableResponse) {
            owners.invalidate(query.table(), query.partition(), owner.get());
        }
        return response;
    }

    @Override
    public void close() {
        client.close();
    }

    private MetadataResponse query(
            QueryEndpoint owner, MetadataQuery query, boolean staleOk, long untilNs) {
        long remainingMs = (untilNs - System.nanoTime()) / 1_000_000;
        if (remainingMs < 1) {
            return new UnavailableResponse("the deadline has expired");
        }
        CompletableFuture<MetadataResponse> response =
                client.sendQuery(owner, query, staleOk, remainingMs);
        try {
            while (true) {
                try {
                    return CoarseTimeouts.await(response, OWNER_CHECK_INTERVAL.toNanos());
                } catch (TimeoutException e) {
                    if (!owners.isOwner(
                            owner,
                            query.table(),
                            query.partition(),
                            staleOk,
                            OWNER_CHECK_INTERVAL.toMillis())) {
                        return new UnavailableResponse(owner + " does not respond");
                    }
                }
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("the response future must not fail", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new UnavailableResponse("interrupted");
        }
    }
}
