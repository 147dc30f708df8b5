package io.cyxcloud.shardstore.node;

import io.cyxcloud.shardstore.protocol.ShardFailure;
import org.jspecify.annotations.Nullable;

/**
 * Receives every admitted operation when it completes. Implementations must be thread-safe and must
 * not block or throw.
 */
@FunctionalInterface
public interface OperationListener {
    /**
     * Called when an operation completes.
     *
     * @param failure null on success
     * @param shardBytes shard bytes written or read
     * @param durationNs time from the last request byte to the response, excluding the network
     */
    void onCompleted(
            ShardOperation operation,
            @Nullable ShardFailure failure,
            long shardBytes,
            long durationNs);
}
