package io.cyxcloud.shardstore.node;

import io.cyxcloud.shardstore.server.ServerLimits;
import java.time.Duration;

/**
 * The limits of a storage node, apart from those of its engine.
 *
 * @param server admission limits, above which requests get BUSY
 * @param readThreads maximum disk read threads for gateways, and as many for other roles
 * @param readQueueCountMax maximum queued reads; further reads get BUSY
 * @param unpublishedCountMax maximum stored shards not yet published to the event log; further puts
 *     get BUSY
 * @param heartbeatPeriod interval between heartbeats
 */
public record StorageNodeLimits(
        ServerLimits server,
        int readThreads,
        int readQueueCountMax,
        int unpublishedCountMax,
        Duration heartbeatPeriod) {
    private static final int MEBIBYTE = 1 << 20;

    public StorageNodeLimits {
        requirePositive("readThreads", readThreads);
        requirePositive("readQueueCountMax", readQueueCountMax);
        requirePositive("unpublishedCountMax", unpublishedCountMax);
        requirePositive("heartbeatPeriod in ms", heartbeatPeriod.toMillis());
    }

    /**
     * Returns the defaults: 2 read threads, 1,024 queued reads, 10,000 unpublished events and one
     * heartbeat per second.
     */
    public static StorageNodeLimits standard() {
        return new StorageNodeLimits(
                ServerLimits.standard(), 2, 1024, 10_000, Duration.ofSeconds(1));
    }

    /**
     * Returns limits for a node that shares its process with many others: 32 MiB in flight and 1
     * read thread.
     */
    public static StorageNodeLimits forSharedProcess() {
        ServerLimits server =
                new ServerLimits(
                        256, 128, 256, 16 * MEBIBYTE, 32 * MEBIBYTE, 5_000, 10_000, 300_000, 50);
        return new StorageNodeLimits(server, 1, 1024, 10_000, Duration.ofSeconds(1));
    }

    /** Multiplies the readers and the limits on requests, for a larger machine. */
    public StorageNodeLimits scaledBy(int factor) {
        ServerLimits scaled =
                new ServerLimits(
                        factor * server.connectionsMax(),
                        factor * server.requestsPerConnectionMax(),
                        factor * server.requestsPerNodeMax(),
                        server.bytesPerConnectionMax(),
                        factor * server.bytesPerDiskMax(),
                        server.handshakeTimeoutMs(),
                        server.stallTimeoutMs(),
                        server.idleTimeoutMs(),
                        server.retryAfterMs());
        return new StorageNodeLimits(
                scaled,
                factor * readThreads,
                factor * readQueueCountMax,
                factor * unpublishedCountMax,
                heartbeatPeriod);
    }

    public StorageNodeLimits withHeartbeatPeriod(Duration period) {
        return new StorageNodeLimits(
                server, readThreads, readQueueCountMax, unpublishedCountMax, period);
    }

    private static void requirePositive(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " " + value + ": expected at least 1");
        }
    }
}
