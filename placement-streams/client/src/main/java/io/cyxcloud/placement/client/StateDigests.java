package io.cyxcloud.placement.client;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDigest;
import io.cyxcloud.placement.api.query.MetadataResponse.DigestResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.PartitionDigest;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.HttpRoute;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import java.time.Duration;
import java.util.List;

/**
 * Queries partition owners for digests of their state. Digesting a million rows takes seconds,
 * during which the partition keeps folding. Calls block. Thread-safe.
 */
public final class StateDigests implements AutoCloseable {
    private final RetryingQueryClient client;
    private final Duration deadline;

    StateDigests(MetadataRoute route, Duration deadline) {
        this.client = new RetryingQueryClient(route);
        this.deadline = deadline;
    }

    /**
     * Creates a client that connects on demand.
     *
     * @param instances addresses of placement instances; one reachable instance is enough
     * @param tls a certificate with a role that may query metadata, such as operator
     * @param deadline the timeout for one partition
     */
    public static StateDigests connect(
            List<QueryEndpoint> instances, TlsFiles tls, Duration deadline) {
        return new StateDigests(new HttpRoute(instances, tls), deadline);
    }

    /**
     * Returns a partition's digest and the log positions at which it was taken.
     *
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException if there is no response within
     *     the deadline
     */
    public PartitionDigest digest(MetadataTable table, int partition) {
        return client.query(
                        new FindDigest(table, partition),
                        DigestResponse.class,
                        Deadline.in(deadline))
                .digest();
    }

    @Override
    public void close() {
        client.close();
    }
}
