package io.cyxcloud.shardstore.kafka;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.disk.Heartbeat;
import java.util.concurrent.CompletableFuture;

/**
 * The destination of a node's shard events and heartbeats. Thread-safe. A call may block for
 * seconds while the event log is unavailable. The future completes when the record is in the log
 * and fails if that cannot be confirmed.
 */
public interface ShardEventSink {
    CompletableFuture<?> publish(ShardEvent event);

    CompletableFuture<?> publish(Heartbeat heartbeat);

    /** Publishes a change that was just requested, so that its partition certainly exists. */
    default CompletableFuture<?> publishNew(ShardEvent event) {
        return publish(event);
    }
}
