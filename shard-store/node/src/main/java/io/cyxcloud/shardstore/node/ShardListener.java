package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.shardstore.protocol.ShardHandler;
import io.cyxcloud.shardstore.server.ServerStats;
import java.io.IOException;
import java.util.Optional;

/** The network front end of a storage node. */
interface ShardListener extends AutoCloseable {
    /**
     * Creates the listener for a handler. The listener accepts no requests before {@link #start}.
     */
    @FunctionalInterface
    interface Factory {
        ShardListener create(ShardHandler handler) throws IOException;
    }

    void start() throws IOException;

    /** Returns the address at which clients reach the node, or empty while it is unreachable. */
    Optional<DiskEndpoint> advertisedEndpoint();

    int requestsInFlight();

    /** Returns the server's counters since startup. */
    ServerStats stats();

    /** Stops accepting requests and waits a bounded time for those in flight. */
    @Override
    void close();
}
