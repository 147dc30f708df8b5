package io.cyxcloud.placement.client;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPurges;
import io.cyxcloud.placement.api.query.MetadataQuery.FindRemnants;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSharedPurges;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.RemnantsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.SharedPurgesResponse;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.HttpRoute;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Queries the pending purges and the streams that their purge pass waits for. Calls block, and
 * throw {@link io.cyxcloud.placement.api.MetadataUnavailableException} if a partition does not
 * respond within the deadline. Thread-safe.
 */
public final class PurgeClient implements AutoCloseable {
    private final RetryingQueryClient client;
    private final Duration deadline;

    /** Takes ownership of the route. */
    public PurgeClient(MetadataRoute route, Duration deadline) {
        this.client = new RetryingQueryClient(route);
        this.deadline = deadline;
    }

    /**
     * Creates a client that connects on demand.
     *
     * @param instances addresses of placement instances; one reachable instance is enough
     */
    public static PurgeClient connect(
            List<QueryEndpoint> instances, TlsFiles tls, Duration deadline) {
        return new PurgeClient(new HttpRoute(instances, tls), deadline);
    }

    /** Returns the response of each object partition to {@link FindPurges}, by partition. */
    public List<PurgesResponse> pending(int partitionCount, int countMax, boolean checkHistory) {
        Deadline until = Deadline.in(deadline);
        List<Supplier<PurgesResponse>> calls = new ArrayList<>();
        for (int partition = 0; partition < partitionCount; partition++) {
            var query = new FindPurges(partition, countMax, checkHistory);
            calls.add(() -> client.query(query, PurgesResponse.class, until));
        }
        return client.inParallel(calls, until);
    }

    public RemnantsResponse remnants(FindRemnants query) {
        return client.query(query, RemnantsResponse.class, Deadline.in(deadline));
    }

    public SharedPurgesResponse shared(FindSharedPurges query) {
        return client.query(query, SharedPurgesResponse.class, Deadline.in(deadline));
    }

    @Override
    public void close() {
        client.close();
    }
}
