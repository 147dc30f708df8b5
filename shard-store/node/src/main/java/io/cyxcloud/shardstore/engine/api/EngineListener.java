package io.cyxcloud.shardstore.engine.api;

import io.cyxcloud.events.value.ShardId;

/** Receives shard events from an engine. Implementations must not block or throw. */
public interface EngineListener {
    /**
     * Called after a shard write or deletion is durable and before it is acknowledged. Calls are
     * serialized in commit order.
     */
    void onDurable(DurableChange change);

    /** Called when the engine's background work finds a corrupt shard. */
    void onCorrupt(ShardId shard, String detail);

    /** Called once when the disk has become unreadable. Its index may still be readable. */
    default void onDiskLost(String reason) {}

    /** Returns a listener that ignores all events. */
    static EngineListener none() {
        return new EngineListener() {
            @Override
            public void onDurable(DurableChange change) {}

            @Override
            public void onCorrupt(ShardId shard, String detail) {}
        };
    }
}
