package io.cyxcloud.shardstore.client;

/**
 * Limits of a {@link ShardClient}. A request larger than {@code bytesInFlightMax} is sent on its
 * own.
 *
 * @param threads number of event loops if the client creates its own, 1 to 64
 * @param connectionsPerDisk 1 to 8
 * @param disksMax maximum number of distinct disks
 * @param requestsInFlightMax maximum in-flight requests per connection
 * @param bytesInFlightMax maximum in-flight payload bytes per connection
 * @param requestsWaitingMax maximum queued requests per connection, of which each piece of an
 *     upload is one; further requests fail with BUSY
 * @param connectTimeoutMs applies to the TCP connect, and again to the TLS handshake with HELLO
 * @param requestTimeoutMs time from call to response, including queueing and connecting
 * @param backoffMsMin backoff after the first failed connect; requests fail immediately during a
 *     backoff
 * @param backoffMsMax upper bound of the exponential backoff
 * @param idleTimeoutMs idle time after which a connection is closed
 */
public record ShardClientConfig(
        int threads,
        int connectionsPerDisk,
        int disksMax,
        int requestsInFlightMax,
        int bytesInFlightMax,
        int requestsWaitingMax,
        int connectTimeoutMs,
        int requestTimeoutMs,
        int backoffMsMin,
        int backoffMsMax,
        int idleTimeoutMs) {

    public ShardClientConfig {
        inRange("threads", threads, 1, 64);
        inRange("connectionsPerDisk", connectionsPerDisk, 1, 8);
        inRange("disksMax", disksMax, 1, 100_000);
        inRange("requestsInFlightMax", requestsInFlightMax, 1, 100_000);
        inRange("bytesInFlightMax", bytesInFlightMax, 1, Integer.MAX_VALUE);
        inRange("requestsWaitingMax", requestsWaitingMax, 0, 100_000);
        inRange("connectTimeoutMs", connectTimeoutMs, 1, 600_000);
        inRange("requestTimeoutMs", requestTimeoutMs, 1, 600_000);
        inRange("backoffMsMin", backoffMsMin, 1, 600_000);
        inRange("backoffMsMax", backoffMsMax, backoffMsMin, 600_000);
        inRange("idleTimeoutMs", idleTimeoutMs, 1, 86_400_000);
    }

    public static ShardClientConfig standard() {
        return new ShardClientConfig(
                2, 1, 4_096, 128, 32 << 20, 4_096, 2_000, 15_000, 50, 1_000, 240_000);
    }

    /** Returns the maximum number of in-flight and queued requests per connection. */
    int requestsMax() {
        return requestsInFlightMax + requestsWaitingMax;
    }

    /** Returns the interval between checks, by which a timeout can be late. */
    int checkPeriodMs() {
        return Math.clamp(Math.min(requestTimeoutMs / 16, idleTimeoutMs), 1, 1_000);
    }

    private static void inRange(String name, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", expected " + min + ".." + max);
        }
    }
}
