package io.cyxcloud.shardstore.relay;

/**
 * The limits of a relay. A joined connection uses two sockets and, while one end is not reading, up
 * to two 64 KiB buffers in each direction.
 *
 * @param connectionsMax maximum client connections that are joined to a node or waiting for one
 * @param connectionsPerNodeMax the same limit per node
 * @param pendingHandshakesMax maximum connections that are not yet routed; above it the oldest is
 *     evicted
 * @param handshakeTimeoutMs time allowed for a connection to be routed
 * @param idleTimeoutMs time without traffic after which a joined pair is closed
 * @param stallTimeoutMs time allowed for a peer to read one 64 KiB buffer
 * @param keepaliveTimeoutMs time without a keepalive after which a node is disconnected
 */
public record RelayLimits(
        int connectionsMax,
        int connectionsPerNodeMax,
        int pendingHandshakesMax,
        int handshakeTimeoutMs,
        int idleTimeoutMs,
        int stallTimeoutMs,
        int keepaliveTimeoutMs) {
    public RelayLimits {
        if (connectionsMax < 1
                || connectionsPerNodeMax < 1
                || pendingHandshakesMax < 1
                || handshakeTimeoutMs < 1
                || idleTimeoutMs < 1
                || stallTimeoutMs < 1
                || keepaliveTimeoutMs < 1) {
            throw new IllegalArgumentException("every relay limit must be at least 1");
        }
    }

    /**
     * Returns the defaults for a connection limit. One node may use an eighth of it, but at least
     * 64.
     */
    public static RelayLimits of(int connectionsMax) {
        int perNode = Math.min(connectionsMax, Math.max(64, connectionsMax / 8));
        // Clients close idle connections after a minute.
        return new RelayLimits(
                connectionsMax, perNode, connectionsMax, 5_000, 120_000, 10_000, 15_000);
    }
}
