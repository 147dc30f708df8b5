package io.cyxcloud.placement.api.query;

/**
 * A partition and the address of the instance that serves it.
 *
 * @param connected whether the instance is in contact with the brokers; if not, it may have lost
 *     the partition and serves only queries that allow stale results
 * @param appliedOffset last offset that the instance applied, or -1 if unknown; if two instances
 *     claim a partition, the higher offset wins
 */
public record OwnedPartition(
        int partition, String host, int port, boolean connected, long appliedOffset) {
    /** Creates an entry for an instance of which only the address is known. */
    public OwnedPartition(int partition, String host, int port) {
        this(partition, host, port, true, -1);
    }
}
