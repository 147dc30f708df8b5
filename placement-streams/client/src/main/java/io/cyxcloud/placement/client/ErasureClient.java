package io.cyxcloud.placement.client;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery.FindErasures;
import io.cyxcloud.placement.api.query.MetadataQuery.FindRemnants;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSharedErasures;
import io.cyxcloud.placement.api.query.MetadataResponse.ErasuresResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.RemnantsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.SharedErasuresResponse;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.HttpRoute;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Queries the pending erasures and the streams that their purge waits for. Calls block, and throw
 * {@link io.cyxcloud.placement.api.MetadataUnavailableException} if a partition does not respond
 * within the deadline. Thread-safe.
 */
public final class ErasureClient implements AutoCloseable {
    private final RetryingQueryClient client;
    private final Duration deadline;

    /** Takes ownership of the route. */
    public ErasureClient(MetadataRoute route, Duration deadline) {
        this.client = new RetryingQueryClient(route);
        this.deadline = deadline;
    }

    /**
     * Creates a client that connects on demand.
     *
     * @param instances addresses of placement instances; one reachable instance is enough
     */
    public static ErasureClient connect(
            List<QueryEndpoint> instances, TlsFiles tls, Duration deadline) {
        return new ErasureClient(new HttpRoute(instances, tls), deadline);
    }

    /** Returns the response of each object partition to {@link FindErasures}, by partition. */
    public List<ErasuresResponse> pending(int partitionCount, int countMax, boolean checkHistory) {
        Deadline until = Deadline.in(deadline);
        List<Supplier<ErasuresResponse>> calls = new ArrayList<>();
        for (int partition = 0; partition < partitionCount; partition++) {
            var query = new FindErasures(partition, countMax, checkHistory);
            calls.add(() -> client.query(query, ErasuresResponse.class, until));
        }
        return client.inParallel(calls, until);
    }

    public RemnantsResponse remnants(FindRemnants query) {
        return client.query(query, RemnantsResponse.class, Deadline.in(deadline));
    }

    public SharedErasuresResponse shared(FindSharedErasures query) {
        return client.query(query, SharedErasuresResponse.class, Deadline.in(deadline));
    }

    @Override
    public void close() {
        client.close();
    }
}
