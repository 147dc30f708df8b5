package io.cyxcloud.placement;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.client.QueryEndpoint;
import io.cyxcloud.placement.streams.BoundedRocksDb;
import java.nio.file.Path;

/**
 * A placement instance.
 *
 * @param name distinct among instances, and the same after a restart
 * @param stateDir where its stores are; rebuilt from the log when it is empty
 * @param cacheBytes memory of its stores, outside of the heap; {@link #CACHE_BYTES_MIN} at least
 * @param endpoint where its query server listens, and gateways reach it
 * @param tls its certificate, of role placement
 * @param group how it shares the partitions with other instances
 * @param rules the same for all instances
 */
public record PlacementConfig(
        String name,
        Path stateDir,
        long cacheBytes,
        QueryEndpoint endpoint,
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
            throw new IllegalArgumentException("name: expected not to be empty");
        }
    }
}
