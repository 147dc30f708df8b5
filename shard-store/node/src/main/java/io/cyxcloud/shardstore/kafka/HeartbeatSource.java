package io.cyxcloud.shardstore.kafka;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.DiskId;
import java.util.function.Consumer;

/** Lets a node observe the heartbeats published under its id. Thread-safe. */
public interface HeartbeatSource {
    /** A subscription that ends when it is closed. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Delivers heartbeats appended from now on, and possibly some from the last second.
     *
     * @param sink called on a single thread; must not block
     */
    Subscription subscribe(DiskId node, Consumer<Heartbeat> sink);
}
