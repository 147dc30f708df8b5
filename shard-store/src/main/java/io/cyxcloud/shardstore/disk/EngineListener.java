package io.cyxcloud.shardstore.disk;

import io.cyxcloud.events.value.ShardId;

/**
 * Receives shard events from an engine. Implementations must not block or throw.
 */
public interface EngineListener {
    /**
 * Called after a shard write or deletion is durable and before it is acknowledged. Calls are serialized in log order.
 */
    void durable(DurableChange change);

    /**
 * Called when the engine's background work finds a corrupt shard.
 */
    void corrupt(ShardId shard, String detail);

    /**
 * Called once when the disk has become unreadable. Its index may still be readable.
 */
    default void lost(String reason) {}

    /**
 * Returns a listener that ignores all events.
 */
    static EngineListener none() {
        return new EngineListener() {
            @Override
            public void durable(DurableChange change) {}

            @Override
            public void corrupt(ShardId shard, String detail) {}
        };
    }
}
