package io.cyxcloud.shardstore.relay;

import java.util.Map;

/**
 * A relay's gauges and its counters since startup.
 *
 * @param diskCount currently registered nodes
 * @param connectionCount client connections that are joined to a node or waiting for one
 * @param bytesToDisks bytes forwarded to nodes
 * @param bytesFromDisks bytes forwarded to clients
 * @param rejected rejected connections by reason
 */
public record RelayStats(
        int diskCount,
        int connectionCount,
        long bytesToDisks,
        long bytesFromDisks,
        Map<RelayRejection, Long> rejected) {
    public RelayStats {
        rejected = Map.copyOf(rejected);
    }

    /** Returns the number of connections rejected for the given reason. */
    public long rejected(RelayRejection reason) {
        return rejected.getOrDefault(reason, 0L);
    }
}
