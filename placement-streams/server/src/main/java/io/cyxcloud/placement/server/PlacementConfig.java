package io.cyxcloud.placement.server;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.store.BoundedRocksDb;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The configuration of a placement instance.
 *
 * @param name unique among instances and stable across restarts
 * @param stateDir the directory of the state stores, which are rebuilt from the log if it is empty
 * @param cacheBytes the off-heap memory of the stores; at least {@link #CACHE_BYTES_MIN}
 * @param cores the number of queries that compute at a time
 * @param retention how long a deleted row may stay in the stores' files
 * @param endpoint the address at which gateways reach the query server
 * @param listenHost the address to listen on; empty: that of the endpoint
 * @param tls a certificate with the placement role
 * @param group how partitions are shared with other instances
 * @param rules must be identical on all instances
 */
public record PlacementConfig(
        String name,
        Path stateDir,
        long cacheBytes,
        int cores,
        Duration retention,
        QueryEndpoint endpoint,
        String listenHost,
        TlsFiles tls,
        GroupConfig group,
        PlacementRules rules) {
    public static final long CACHE_BYTES_MIN = BoundedRocksDb.BUDGET_BYTES_MIN;

    public PlacementConfig {
        if (cacheBytes < CACHE_BYTES_MIN) {
            throw new IllegalArgumentException(
                    "cacheBytes: expected " + CACHE_BYTES_MIN + " or more");
        }
        if (name.isEmpty()) {
            throw new IllegalArgumentException("name: must not be empty");
        }
    }

    QueryEndpoint listenEndpoint() {
        return listenHost.isEmpty() ? endpoint : new QueryEndpoint(listenHost, endpoint.port());
    }
}
