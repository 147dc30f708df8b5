package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.ShardLimits;

/**
 * A server's admission limits and timeouts. A request larger than a byte limit is admitted when no
 * other payload is in flight, so a small limit slows large shards without rejecting them. Uploads
 * that have begun may continue up to twice the request and byte limits.
 *
 * @param connectionsMax maximum open connections; further ones are closed
 * @param requestsPerConnectionMax maximum in-flight requests per connection; further ones get BUSY
 * @param requestsPerNodeMax the same limit across all connections; four times as many uploads may
 *     be open, and three times as many on one connection
 * @param bytesPerConnectionMax maximum payload bytes being received, stored or sent per connection
 * @param bytesPerDiskMax the same limit across all connections
 * @param handshakeTimeoutMs time allowed for the TLS handshake and HELLO
 * @param stallTimeoutMs time without progress after which a put fails with TIMEOUT or a peer that
 *     is not reading is disconnected
 * @param idleTimeoutMs time without requests after which a connection is closed
 * @param retryAfterMs the retry delay suggested in BUSY responses
 */
public record ServerLimits(
        int connectionsMax,
        int requestsPerConnectionMax,
        int requestsPerNodeMax,
        int bytesPerConnectionMax,
        int bytesPerDiskMax,
        int handshakeTimeoutMs,
        int stallTimeoutMs,
        int idleTimeoutMs,
        int retryAfterMs) {
    private static final int MEBIBYTE = 1024 * 1024;

    public ServerLimits {
        requirePositive("connectionsMax", connectionsMax);
        requirePositive("requestsPerConnectionMax", requestsPerConnectionMax);
        requirePositive("requestsPerNodeMax", requestsPerNodeMax);
        requirePositive("bytesPerConnectionMax", bytesPerConnectionMax);
        requirePositive("bytesPerDiskMax", bytesPerDiskMax);
        requirePositive("handshakeTimeoutMs", handshakeTimeoutMs);
        requirePositive("stallTimeoutMs", stallTimeoutMs);
        requirePositive("idleTimeoutMs", idleTimeoutMs);
        requirePositive("retryAfterMs", retryAfterMs);
    }

    /** Returns the defaults for a node with its own process: 256 MiB in flight. */
    public static ServerLimits standard() {
        assert 2 * ShardLimits.SHARD_SIZE_BYTES_MAX <= 66 * MEBIBYTE;
        return new ServerLimits(
                1_024, 256, 1_024, 66 * MEBIBYTE, 256 * MEBIBYTE, 5_000, 10_000, 300_000, 50);
    }

    /** Returns the time without a piece after which an upload is discarded. */
    long uploadIdleTimeoutMs() {
        return 2L * idleTimeoutMs;
    }

    private static void requirePositive(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " is " + value + ", expected at least 1");
        }
    }
}
